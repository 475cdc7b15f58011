//go:build linux

package instance

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// serversWithoutFailover makes the fixture one of the servers whose kill starts no failover.
var serversWithoutFailover = map[string]func(*managerFixture){
	"an instance": func(b *managerFixture) { b.m.Config = config.ForInstance(&v1alpha1.SQLServerInstance{}, 0) },
	"a primary with clusterType NONE": func(b *managerFixture) {
		b.m.Config.IsClusterTypeExternal, b.m.Config.Lease = false, ""
	},
	"a secondary": func(b *managerFixture) { b.sql.role = ag.RoleSecondary },
}

// withHealthCheck runs those of the manager's loops that check the health and read the role, if the server has them.
func withHealthCheck(t *testing.T, prepare func(*managerFixture), scenario func(*testing.T, *managerFixture)) {
	t.Helper()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		b := newManagerFixture(t, dir)
		prepare(b)

		ctx, cancel := context.WithCancel(t.Context())

		var wg sync.WaitGroup
		defer wg.Wait()
		defer cancel()

		for _, each := range b.m.allLoops(b.m.Config.Group != "") {
			if each.enabled && (each.name == "health check" || each.name == "write lease") {
				wg.Go(func() { each.run(ctx) })
			}
		}

		b.run(time.Minute)
		scenario(t, b)
	})
}

func (b *managerFixture) silence() ag.Silence {
	if check := b.m.buildStatus().Diagnostics; check != nil {
		return check.Silence
	}

	return ""
}

func (b *managerFixture) freeze() { b.sql.with(func(s *fixtureServer) { s.frozen = true }) }

// expectKillAfterThreeMinutes fails unless the server is spared for that long, and killed soon after.
func (b *managerFixture) expectKillAfterThreeMinutes() {
	b.t.Helper()

	if b.run(3*time.Minute - time.Second); b.killed() != nil {
		b.t.Error("it was killed within three minutes")
	}

	b.run(45 * time.Second)

	if kill := b.killed(); kill == nil || kill.Code != exit.HealthKill {
		b.t.Errorf("killed: %v", kill)
	}
}

func TestHealth_AFrozenServerIsKilledAfterThreeMinutes(t *testing.T) {
	t.Parallel()

	for name, prepare := range serversWithoutFailover {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withHealthCheck(t, prepare, func(t *testing.T, b *managerFixture) {
				// An earlier freeze that has ended does not count.
				b.freeze()
				b.run(2 * time.Minute)

				if got := b.silence(); got != ag.SilenceFrozen {
					t.Errorf("the status says %q", got)
				}

				b.sql.with(func(s *fixtureServer) { s.frozen = false })
				b.run(time.Minute)
				b.freeze()
				b.expectKillAfterThreeMinutes()
			})
		})
	}
}

func TestHealth_AServerWithoutWorkersIsNamedAndSpared(t *testing.T) {
	t.Parallel()

	for name, prepare := range serversWithoutFailover {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withHealthCheck(t, prepare, func(t *testing.T, b *managerFixture) {
				for _, isTakenByPerson := range []bool{false, true} {
					b.sql.with(func(s *fixtureServer) { s.busy, s.admin = true, isTakenByPerson })
					b.run(10 * time.Minute)

					if kill, got := b.killed(), b.silence(); kill != nil || got != ag.SilenceNoWorkers {
						t.Errorf("a person has the connection: %t; killed: %v; %q", isTakenByPerson, kill, got)
					}
				}

				b.run(time.Millisecond)
				b.m.RecordLoginCheck(t.Context(), nil)

				if got := b.silence(); got != "" {
					t.Errorf("after a login the status says %q", got)
				}
			})
		})
	}
}

func TestHealth_ASevereErrorKillsOnlyAServerThatTakesWrites(t *testing.T) {
	t.Parallel()

	for name, prepare := range serversWithoutFailover {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withHealthCheck(t, prepare, func(t *testing.T, b *managerFixture) {
				b.sql.with(func(s *fixtureServer) { s.bad = true })

				if name != "a secondary" {
					b.expectKillAfterThreeMinutes()
				} else if b.run(10 * time.Minute); b.killed() != nil {
					t.Error("it was killed")
				}
			})
		})
	}
}

func TestHealth_AFrozenInstanceIsSpared(t *testing.T) {
	t.Parallel()

	for name, excuse := range map[string]func(*managerFixture){
		"during its start": func(b *managerFixture) { b.m.View.Reset(nil) },
		"during a recovery": func(b *managerFixture) {
			b.m.View.Update(func(v *local.View) {
				v.NotOnline = []ag.NotOnline{{Name: "orders", State: ag.DatabaseRecovering}}
			})
		},
		"during a pause": func(b *managerFixture) { b.m.Config.Paused = true },
		"with healthCheck Disabled": func(b *managerFixture) {
			instance := &v1alpha1.SQLServerInstance{}
			instance.Spec.HealthCheck = v1alpha1.HealthCheckDisabled
			b.m.Config = config.ForInstance(instance, 0)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withHealthCheck(t, func(b *managerFixture) {
				serversWithoutFailover["an instance"](b)
				excuse(b)
			}, func(t *testing.T, b *managerFixture) {
				b.freeze()
				b.run(10 * time.Minute)

				if kill := b.killed(); kill != nil {
					t.Errorf("killed: %v", kill)
				}
			})
		})
	}
}

// The primary of a group with clusterType EXTERNAL is killed by its leases, and needs no other replica for that.
func TestHealth_TheFrozenPrimaryOfOneReplicaIsKilled(t *testing.T) {
	t.Parallel()
	withPreparedManager(t, func(b *managerFixture) { b.m.Config.Replicas = b.m.Config.Replicas[:1] },
		func(t *testing.T, b *managerFixture) {
			b.run(20 * time.Second)
			b.freeze()

			if b.run(time.Minute); b.killed() == nil {
				t.Error("it was not killed")
			}
		})
}
