//go:build linux

package instance

import (
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestProbes_EachStateOfAServer(t *testing.T) {
	t.Parallel()
	const now = time.Hour
	running := viewCopy{phase: phaseRunning, alive: true, accepted: true, acceptedAt: now - time.Second, localKnown: true}
	running.local.askedAt = now - time.Second
	with := func(change func(*viewCopy)) viewCopy {
		v := running
		change(&v)
		return v
	}
	tests := []struct {
		name                 string
		v                    viewCopy
		startup, live, ready string // part of the refusal; empty for yes
	}{
		{"a running server", running, "", "", ""},
		{"a server before its first start", viewCopy{phase: phasePreparing}, "preparing", "", "preparing"},
		{"a starting server", viewCopy{phase: phaseStarting, alive: true, loginProblem: "still recovering"}, "", "", "starting"},
		{"a secondary", with(func(v *viewCopy) { v.local.role = ag.RoleSecondary }), "", "", ""},
		{"a resolving replica", with(func(v *viewCopy) { v.local.role = ag.RoleResolving }), "", "", ""},
		{"a primary with a suspect database", with(func(v *viewCopy) {
			v.local.role, v.local.sick = ag.RolePrimary, []string{"db: SUSPECT"}
		}), "", "", "db: SUSPECT"},
		{"a primary that still starts its databases", with(func(v *viewCopy) {
			v.local.role, v.local.starting = ag.RolePrimary, []string{"db: RECOVERY_PENDING"}
			v.primaryKnown, v.primaryAt = true, now-time.Minute
		}), "", "", ""},
		{"a primary whose databases do not start", with(func(v *viewCopy) {
			v.local.role, v.local.starting = ag.RolePrimary, []string{"db: RECOVERY_PENDING"}
			v.primaryKnown, v.primaryAt = true, now-startPatience
		}), "", "", "db: RECOVERY_PENDING"},
		{"a secondary with a suspect database", with(func(v *viewCopy) {
			v.local.role, v.local.sick = ag.RoleSecondary, []string{"db: SUSPECT"}
		}), "", "", ""},
		{"a primary whose database was suspect long ago", with(func(v *viewCopy) {
			v.local.role, v.local.sick, v.local.askedAt = ag.RolePrimary, []string{"db: SUSPECT"}, now-databasesAge-1
		}), "", "", ""},
		{"one missed login", with(func(v *viewCopy) { v.acceptedAt = now - loginInterval - loginTimeout; v.loginProblem = "time-out" }), "", "", ""},
		{"a logon trigger that refuses only the manager", with(func(v *viewCopy) { v.acceptedAt, v.shutOutAt = now-time.Minute, now-time.Second }), "", "", ""},
		{"logins that do not work any more", with(func(v *viewCopy) { v.acceptedAt = now - time.Minute; v.loginProblem = "time-out" }), "", "", "no login has succeeded for 1m0s: time-out"},
		{"a primary that hands over", with(func(v *viewCopy) { v.phase = phaseHandover }), "", "", ""},
		{"a stopping server", with(func(v *viewCopy) { v.phase = phaseStopping }), "", "", "stopping"},
		{"a server that is gone", with(func(v *viewCopy) { v.phase, v.alive = phaseStopped, false }), "stopped", "not running", "stopped"},
		{"a fenced replica", viewCopy{phase: phaseFenced, loginProblem: "this replica is fenced"}, "", "", "fenced"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			for probe, got := range map[string]struct {
				err  error
				want string
			}{
				"/startup": {startupState(tt.v), tt.startup},
				"/live":    {liveState(tt.v), tt.live},
				"/ready":   {readyState(tt.v, now), tt.ready},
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
