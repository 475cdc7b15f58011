//go:build linux

package monitor

import (
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

func TestProbes_EachStateOfAServer(t *testing.T) {
	t.Parallel()
	const now = time.Hour
	running := local.Facts{
		Phase:            local.PhaseRunning,
		Alive:            true,
		HasAcceptedLogin: true,
		AcceptedAt:       now - time.Second,
		LocalKnown:       true,
	}
	running.Local.AskedAt = now - time.Second
	with := func(change func(*local.Facts)) local.Facts {
		v := running
		change(&v)

		return v
	}

	tests := []struct {
		name                 string
		v                    local.Facts
		startup, live, ready string // part of the refusal; empty for yes
	}{
		{name: "a running server", v: running, startup: "", live: "", ready: ""},
		{
			name:    "a server before its first start",
			v:       local.Facts{Phase: local.PhasePreparing},
			startup: "preparing",
			live:    "",
			ready:   "preparing",
		},
		{
			name:    "a starting server",
			v:       local.Facts{Phase: local.PhaseStarting, Alive: true, LoginProblem: "still recovering"},
			startup: "",
			live:    "",
			ready:   "starting",
		},
		{
			name:    "a secondary",
			v:       with(func(v *local.Facts) { v.Local.Role = ag.RoleSecondary }),
			startup: "",
			live:    "",
			ready:   "",
		},
		{
			name:    "a resolving replica",
			v:       with(func(v *local.Facts) { v.Local.Role = ag.RoleResolving }),
			startup: "",
			live:    "",
			ready:   "",
		},
		{
			name: "a primary with a suspect database",
			v: with(func(v *local.Facts) {
				v.Local.Role = ag.RolePrimary
				v.Local.Sick = []string{"db: SUSPECT"}
			}),
			startup: "",
			live:    "",
			ready:   "db: SUSPECT",
		},
		{
			name: "a primary with a suspect database and a healthy one",
			v: with(func(v *local.Facts) {
				v.Local.Role = ag.RolePrimary
				v.Local.Sick = []string{"db: SUSPECT"}
				v.Local.LocalDatabaseCount = 2
			}),
			startup: "",
			live:    "",
			ready:   "",
		},
		{
			name: "a primary that still starts its databases",
			v: with(func(v *local.Facts) {
				v.Local.Role = ag.RolePrimary
				v.Local.Starting = []string{"db: RECOVERY_PENDING"}
				v.PrimaryKnown = true
				v.PrimaryAt = now - time.Minute
			}),
			startup: "",
			live:    "",
			ready:   "",
		},
		{
			name: "a primary whose databases do not start",
			v: with(func(v *local.Facts) {
				v.Local.Role = ag.RolePrimary
				v.Local.Starting = []string{"db: RECOVERY_PENDING"}
				v.PrimaryKnown = true
				v.PrimaryAt = now - startTimeout
			}),
			startup: "",
			live:    "",
			ready:   "db: RECOVERY_PENDING",
		},
		{
			name: "a secondary with a suspect database",
			v: with(func(v *local.Facts) {
				v.Local.Role = ag.RoleSecondary
				v.Local.Sick = []string{"db: SUSPECT"}
			}),
			startup: "",
			live:    "",
			ready:   "",
		},
		{
			name: "a primary whose database was suspect long ago",
			v: with(func(v *local.Facts) {
				v.Local.Role = ag.RolePrimary
				v.Local.Sick = []string{"db: SUSPECT"}
				v.Local.AskedAt = now - local.MaxDatabasesAge - 1
			}),
			startup: "",
			live:    "",
			ready:   "",
		},
		{
			name: "one missed login",
			v: with(func(v *local.Facts) {
				v.AcceptedAt = now - local.LoginInterval - local.LoginTimeout
				v.LoginProblem = "time-out"
			}),
			startup: "",
			live:    "",
			ready:   "",
		},
		{
			name: "a logon trigger that refuses only the manager",
			v: with(func(v *local.Facts) {
				v.AcceptedAt = now - time.Minute
				v.ShutOutAt = now - time.Second
			}),
			startup: "",
			live:    "",
			ready:   "",
		},
		{
			name:    "logins that do not work any more",
			v:       with(func(v *local.Facts) { v.AcceptedAt = now - time.Minute; v.LoginProblem = "time-out" }),
			startup: "",
			live:    "",
			ready:   "no login has succeeded for 1m0s: time-out",
		},
		{
			name:    "a primary that hands over",
			v:       with(func(v *local.Facts) { v.Phase = local.PhaseHandover }),
			startup: "",
			live:    "",
			ready:   "",
		},
		{
			name:    "a stopping server",
			v:       with(func(v *local.Facts) { v.Phase = local.PhaseStopping }),
			startup: "",
			live:    "",
			ready:   "stopping",
		},
		{
			name: "a server that is gone",
			v: with(func(v *local.Facts) {
				v.Phase = local.PhaseStopped
				v.Alive = false
			}),
			startup: "stopped",
			live:    "not running",
			ready:   "stopped",
		},
		{
			name:    "a fenced replica",
			v:       local.Facts{Phase: local.PhaseFenced, LoginProblem: "this replica is fenced"},
			startup: "",
			live:    "",
			ready:   "fenced",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()

			for probe, got := range map[string]struct {
				err  error
				want string
			}{
				"/startup": {err: checkStartup(tt.v), want: tt.startup},
				"/live":    {err: checkLiveness(tt.v), want: tt.live},
				"/ready":   {err: Ready(tt.v, now), want: tt.ready},
			} {
				switch {
				case got.want == "" && got.err != nil:
					t.Errorf("%s: got %v, want yes", probe, got.err)
				case got.want != "" && (got.err == nil || !strings.Contains(got.err.Error(), got.want)):
					t.Errorf("%s: got %v, want a refusal with %q", probe, got.err, got.want)
				}
			}
		})
	}
}

func TestReleased_ASuspectDatabase(t *testing.T) {
	t.Parallel()
	released.Check(t, "probes", func(_ *testing.T, r *released.Release) {
		v := local.Facts{
			Phase:            local.PhaseRunning,
			Alive:            true,
			HasAcceptedLogin: true,
			AcceptedAt:       time.Hour,
			LocalKnown:       true,
		}
		v.Local.AskedAt = time.Hour
		v.Local.Role = ag.RolePrimary

		v.Local.Sick = []string{"db: SUSPECT"}
		v.Local.LocalDatabaseCount = 2
		if Ready(v, time.Hour) == nil {
			r.Broken("one SUSPECT database makes the primary not ready", "it stays ready")
		}

		if n, _ := countUnusableDatabases(local.Facts{
			NotOnline: []ag.NotOnline{{State: ag.DatabaseSuspect}},
		}, nil); n > 0 {
			r.Broken("mssql_databases_unusable counts only databases of a group", "it counts all")
		}
	})
}
