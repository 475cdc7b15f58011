//go:build linux

package instance

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

func TestStatus_TellsVersionLevelBootAndTiming(t *testing.T) {
	t.Parallel()
	withManager(t, func(t *testing.T, b *managerFixture) {
		b.run(time.Second)

		s := b.m.buildStatus()
		if s.Version != version.Get().Version || s.Level != ag.ManagerLevel || s.BootID != "boot-0" {
			t.Errorf("got version %q, level %d, boot ID %q", s.Version, s.Level, s.BootID)
		}

		if want := b.m.Config.Timing.AG(); s.Timing != want || want.WriteLease == 0 {
			t.Errorf("got timing %+v, runs with %+v", s.Timing, want)
		}

		if r := askReport(t, b); r.Version != s.Version || r.Level != s.Level {
			t.Errorf("the report says version %q, level %d", r.Version, r.Level)
		}
	})
}

func TestStatus_ReportsThatTheManagerHasNoLogin(t *testing.T) {
	t.Parallel()

	m := newManagerFixture(t, t.TempDir()).m
	if o := m.buildStatus().Objects; o != nil {
		t.Errorf("without a problem: %+v", o)
	}

	const problem = "ManagerLoginFailed: sa is disabled"
	m.View.Update(func(v *local.View) { v.OwnLoginProblem = problem })

	if o := m.buildStatus().Objects; o == nil || o.Problem != problem {
		t.Errorf("got %+v", o)
	}
}
