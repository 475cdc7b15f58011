//go:build linux

package serverrestore

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestRecovery_SaysThatARestoreIsStalled(t *testing.T) {
	t.Parallel()

	stalled := &backup.RestoreReport{Stall: &backup.Stall{Message: "the store denies access"}}
	r := &Recoverer{lastAnswers: map[int]*ag.TaskAnswer{0: {State: ag.TaskRunning, Restore: stalled}}}
	r.record.Store(&record{
		Stage:   backup.RecoveryRestoring,
		Plan:    serverplan.Plan{Databases: []serverplan.Database{{Name: "orders"}}},
		Results: make([]databaseResult, 1),
	})

	if step := r.buildReport().Step; !strings.Contains(step, stalled.Stall.Message) {
		t.Errorf("the step is %q", step)
	}
}

func TestStandby_ReportsWhatItLacksFirstAlsoAfterItsCutover(t *testing.T) {
	t.Parallel()

	const ofPoll, ofPlan = "orders lacks commits", "older logins are restored"

	r := &Recoverer{
		Server: &local.Server{Log: slog.New(slog.DiscardHandler)},
		deps:   Deps{Site: &spool.Site{Ports: spool.Ports{Disk: spool.Directory(t.TempDir())}}},
	}
	r.follower.cutover.request = &backup.Cutover{AllowDataLoss: true}
	r.record.Store(&record{
		From:    backup.Recovery{Follow: true},
		Stage:   backup.RecoveryRestoring,
		Notes:   []string{"a login was refused"},
		Results: make([]databaseResult, 1),
		Plan: serverplan.Plan{
			Databases: []serverplan.Database{{Name: "orders"}},
			Lacks:     []string{ofPlan},
			Notes:     []string{ofPlan},
		},
	})
	r.follower.statuses = map[string]restore.FollowStatus{"orders": {Usable: true, Lack: ofPoll}}

	want := []string{ofPoll, ofPlan, "a login was refused"}
	if got := r.buildReport().Notes; !slices.Equal(got, want) {
		t.Errorf("before the cutover: %q", got)
	}

	if err := r.openIfReady(); err != nil || !r.record.Load().Standby.Opened {
		t.Fatalf("the standby has not opened: %v", err)
	}

	clear(r.follower.statuses)

	if got := r.buildReport().Notes; !slices.Equal(got, want) {
		t.Errorf("after the cutover: %q", got)
	}
}

func TestStandby_CountsAsSyncedWhileItsSourceMayBeIdle(t *testing.T) {
	t.Parallel()

	now := time.Date(2026, 12, 17, 14, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		age   time.Duration
		model string
		newer time.Time
		want  backup.StandbyState
		// lacks adds a database that the archive cannot restore.
		lacks bool
	}{
		"idle":               {age: 65 * time.Minute, want: backup.StandbyFollowing},
		"without a database": {age: time.Minute, want: backup.StandbyFollowing, lacks: true},
		"silent":             {age: 75 * time.Minute, want: backup.StandbySilent},
		"SIMPLE recovery":    {age: 20 * time.Hour, model: chain.Simple, want: backup.StandbyFollowing},
		"a gap":              {age: time.Minute, newer: now, want: backup.StandbyBehind},
	} {
		last := chain.Set{Kind: chain.Log, End: now.Add(-c.age), RecoveryModel: c.model}

		r := &Recoverer{
			lastAnswers: map[int]*ag.TaskAnswer{0: {State: ag.TaskRunning}},
			follower: follower{
				listedAt: now,
				statuses: map[string]restore.FollowStatus{
					"orders": {Usable: true, Last: last, PolledAt: now, Newer: c.newer},
				},
			},
		}
		databases := []serverplan.Database{{Name: "orders"}}
		if c.lacks {
			databases = append(databases, serverplan.Database{Name: "new", Failure: "it has no backup"})
		}

		r.record.Store(&record{
			From:    backup.Recovery{Follow: true},
			Standby: standby{Source: "data/demo", LogIntervalSeconds: 300},
			Plan:    serverplan.Plan{Databases: databases},
			Results: make([]databaseResult, len(databases)),
		})

		if p := r.buildReport().Standby.Problem; strings.HasSuffix(p,
			"backup create demo -n data --database orders") == c.newer.IsZero() {
			t.Errorf("%s: %q", name, p)
		}

		state, registry := r.buildReport().Standby.State, prometheus.NewPedanticRegistry()
		registry.MustRegister(r.Collector())

		metrics, err := registry.Gather()
		if err != nil || len(metrics) != 2 {
			t.Fatal(metrics, err)
		}

		restored := metrics[0].GetMetric()[0].GetGauge().GetValue()
		synced := metrics[1].GetMetric()[0].GetGauge().GetValue()

		if state != c.want {
			t.Errorf("%s: the state is %s, want %s", name, state, c.want)
		}

		if restored != float64(last.End.Unix()) {
			t.Errorf("%s: restored to %.0f, want %d", name, restored, last.End.Unix())
		}

		wantSyncedNow := c.want == backup.StandbyFollowing && !c.lacks
		if isSyncedNow := synced == float64(now.Unix()); isSyncedNow != wantSyncedNow {
			t.Errorf("%s: synced at %.0f, want synced now = %t", name, synced, wantSyncedNow)
		}
	}
}

func TestRecovery_ReportsANoteOnce(t *testing.T) {
	t.Parallel()

	notes := []string{"a forced failover may have lost commits"}
	r := &Recoverer{}
	r.record.Store(&record{
		Plan:    serverplan.Plan{Databases: []serverplan.Database{{Name: "orders"}}, Notes: notes},
		Results: []databaseResult{{Notes: notes}},
	})

	if reported := r.buildReport().Notes; len(reported) != 1 {
		t.Errorf("the notes are %q", reported)
	}
}

func TestRecovery_KeepsOtherNotesIfManyDatabasesEndWithAFullBackup(t *testing.T) {
	t.Parallel()

	const loss = "a forced failover may have lost commits"

	var notes []string
	for i := range maxNotes {
		notes = append(notes, fmt.Sprintf("db%d can lack commits, which were made while its last backup ran", i))
	}

	r := &Recoverer{}
	r.record.Store(&record{Plan: serverplan.Plan{Notes: append(notes, loss)}})

	if reported := r.buildReport().Notes; reported[0] != loss {
		t.Errorf("the notes are %q", reported)
	}
}
