//go:build linux

package instance

import (
	"encoding/json"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/monitor"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func askReport(t *testing.T, b *managerFixture) managerapi.Report {
	t.Helper()
	w := httptest.NewRecorder()
	b.m.monitor.ServeReport(w, httptest.NewRequestWithContext(t.Context(), "GET", managerapi.PathReport, nil))

	var r managerapi.Report
	if err := json.Unmarshal(w.Body.Bytes(), &r); err != nil {
		t.Fatal(err)
	}

	return r
}

func TestReport_OfAPrimaryIsFreshAndNeverInventsANumber(t *testing.T) {
	t.Parallel()
	withManager(t, func(t *testing.T, b *managerFixture) {
		b.run(10 * time.Second) // no reading of the loop's own yet

		r := askReport(t, b)
		if r.MeasuredAgoSeconds == nil || *r.MeasuredAgoSeconds > monitor.CopiesReuseAge.Seconds() {
			t.Fatalf("the reading is not fresh: %+v", r)
		}

		if r.Role != ag.RolePrimary {
			t.Errorf("the role is not primary: %+v", r)
		}

		if !r.Holder {
			t.Errorf("the replica is not the holder: %+v", r)
		}

		if r.Epoch != 5 {
			t.Errorf("epoch %d, want 5", r.Epoch)
		}

		if r.RequiredToCommit == nil {
			t.Fatalf("the number of required secondaries is missing: %+v", r)
		}

		if *r.RequiredToCommit != 1 {
			t.Errorf("%d secondaries are required, want 1", *r.RequiredToCommit)
		}

		if lag, known := r.Lag("ag1-1"); known {
			t.Errorf("lag of ag1-1: %d s, though one of its copies is suspended", lag)
		}

		if _, known := r.Lag("ag1-2"); known {
			t.Error("a lag that the server did not tell is known")
		}

		three := int64(3 << 10)
		two := int64(2 << 10)
		seven := int64(7)
		none := int64(0)

		want := []managerapi.Copy{{
			Replica:       "ag1-1",
			Database:      "db",
			Sync:          ag.SyncSynchronizing,
			Suspended:     true,
			SuspendReason: "SUSPEND_FROM_USER",
			SendQueue:     &three,
			RedoQueue:     &two,
			LogReuse:      "AVAILABILITY_REPLICA",
		}, {
			Replica:    "ag1-1",
			Database:   "logs",
			Sync:       ag.SyncSynchronizing,
			SendQueue:  &none,
			RedoQueue:  &none,
			LagSeconds: &seven,
			LogReuse:   "NOTHING",
		}}
		if diff := cmp.Diff(want, r.CopiesOf("ag1-1")); diff != "" {
			t.Error(diff)
		}

		if c := r.CopiesOf("ag1-2")[0]; c.SendQueue != nil || c.RedoQueue != nil || c.LagSeconds != nil {
			t.Errorf("a value that was not measured has a number: %+v", c)
		}

		if len(r.Seeding) != 1 {
			t.Fatalf("want one seeding: %+v", r.Seeding)
		}

		if r.Seeding[0].Attempts != 2 {
			t.Errorf("want 2 attempts: %+v", r.Seeding)
		}

		if r.Seeding[0].TransferredBytes == nil {
			t.Fatalf("the transferred bytes are missing: %+v", r.Seeding)
		}

		if *r.Seeding[0].TransferredBytes != 610 {
			t.Errorf("%d bytes were transferred, want 610", *r.Seeding[0].TransferredBytes)
		}
	})
}

func TestReport_SaysWhyItHasNoNumbers(t *testing.T) {
	t.Parallel()
	withManager(t, func(t *testing.T, b *managerFixture) {
		b.run(10 * time.Second)
		b.m.View.Update(func(v *local.View) {
			v.HasAcceptedLogin = false
			v.LoginProblem = "still recovering"
		})

		r := askReport(t, b)
		if r.MeasuredAgoSeconds != nil || r.MeasureProblem != "still recovering" || len(r.Copies) != 0 {
			t.Errorf("got %+v", r)
		}
	})
}

func TestBacklog_AFailedReadingDoesNotEndARecovery(t *testing.T) {
	t.Parallel()
	withManager(t, func(t *testing.T, b *managerFixture) {
		b.run(20 * time.Second)
		b.sql.with(func(s *fixtureServer) { s.backlogErr = &ag.Error{Kind: ag.ErrTimeout} })
		b.m.View.Update(func(v *local.View) {
			v.Backlog = &ag.Backlog{Open: &ag.OpenTransactions{}, Work: []ag.Work{{Advancing: true}}}
		})
		b.run(monitor.CopiesInterval)

		if got := b.m.buildStatus().Backlog; !got.Advancing() || got.Open != nil {
			t.Errorf("after one failure: %+v", got)
		}

		if b.run(ag.WorkGracePeriod); b.m.buildStatus().Backlog != nil {
			t.Error("the last reading does not expire")
		}
	})
}
