//go:build linux

package authority

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/instancetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// What others may rely on is on the disk first, and holds up no renewal either.
func TestAuthority_ASealIsAnsweredOnceItIsStored(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		server, _ := instancetest.NewServer(t, dir)
		files, err := volume.OpenInMemory(nil, func(string, []byte) error {
			time.Sleep(10 * time.Second)
			return nil
		}, server.Config.UID)
		if err != nil {
			t.Fatal(err)
		}

		first := lease.NewState(
			server.Run, server.Config.UID, server.Timing(), server.Clock.Now(), files.State.Get().Authority,
		)
		g := NewGuard(server, nil, first, files.State, func(e *exit.Error) { t.Errorf("killed: %v", e) })
		answered := make(chan time.Time, 1)
		asked := time.Now()
		go func() {
			a, err := g.Seal(managerapi.SealRequest{AGUID: g.Config.UID, Epoch: 6, Version: "7"})
			if err != nil || !a.OK {
				t.Errorf("answered %+v, %v", a, err)
			}

			answered <- time.Now()
		}()
		time.Sleep(time.Second)
		synctest.Wait()

		if g.State().Persisted.Seal != nil {
			t.Error("the seal counts before it is on the disk")
		}

		g.updateState(func(s lease.State) lease.State { s.JumpedAt = 1; return s })

		if time.Since(asked) != time.Second {
			t.Errorf("another change waited %s for the disk", time.Since(asked)-time.Second)
		}

		if took := (<-answered).Sub(asked); took != 10*time.Second {
			t.Errorf("answered after %s", took)
		}

		if s := g.State(); s.Persisted.Seal == nil || s.JumpedAt != 1 || files.State.Get().Authority.Seal == nil {
			t.Errorf("afterwards: seal %v, other change %s", s.Persisted.Seal, s.JumpedAt)
		}
	})
}

func TestParseDiagnostics_NeedsItsThreeComponents(t *testing.T) {
	t.Parallel()
	full := instancetest.DiagnosticsResult(true)

	d, err := parseDiagnostics([]mssql.Result{full})
	if err != nil {
		t.Fatalf("parse the diagnostics: %v", err)
	}

	if d.System != 3 {
		t.Errorf("system has state %d, want 3", d.System)
	}

	if d.Resource != 3 {
		t.Errorf("resource has state %d, want 3", d.Resource)
	}

	if d.QueryProcessing != 3 {
		t.Errorf("query_processing has state %d, want 3", d.QueryProcessing)
	}

	for _, row := range full.Rows {
		row[diagnosticsComponent] = strings.ToUpper(row[diagnosticsComponent].(string))
	}

	full.Rows = append(full.Rows, []any{time.Now(), "Always On:AvailabilityGroup", "system", int64(1), "clean", "<x/>"})
	if d, err := parseDiagnostics([]mssql.Result{full}); err != nil || d.System != 3 {
		t.Errorf("with capitals, and a group called system: %+v, %v", d, err)
	}

	short := full
	short.Rows = full.Rows[:2]
	if _, err := parseDiagnostics([]mssql.Result{short}); err == nil {
		t.Error("a missing component was accepted")
	}

	if _, err := parseDiagnostics([]mssql.Result{{Columns: []string{"x"}, Rows: [][]any{{"y"}}}}); err == nil {
		t.Error("another result was accepted")
	}

	if got := fmt.Sprintf(
		"%d %d %s", columnInt(int32(3)), columnInt([]byte("3")), columnText([]byte("a")),
	); got != "3 0 a" {
		t.Errorf("got %s", got)
	}
}
