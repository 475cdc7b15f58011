//go:build linux

package instance

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/monitor"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// withOwnLogin runs a primary whose manager has the login that the administrator connection needs.
func withOwnLogin(t *testing.T, scenario func(t *testing.T, b *managerFixture)) {
	t.Helper()
	withPreparedManager(t, func(b *managerFixture) {
		if err := b.m.Login.Put(volume.Login{Password: "Own-1234"}); err != nil {
			t.Fatal(err)
		}
	}, func(t *testing.T, b *managerFixture) {
		b.run(10 * time.Second)
		scenario(t, b)
	})
}

// Sessions that wait for one transaction can take all worker threads, for as long as it is open.
func TestAdmin_APrimaryWithoutFreeWorkerThreadsKeepsItsRole(t *testing.T) {
	t.Parallel()
	withOwnLogin(t, func(t *testing.T, b *managerFixture) {
		b.sql.with(func(s *fixtureServer) {
			if s.admins != 0 {
				t.Error("the administrator connection is taken although the port answers")
			}

			s.busy = true
		})
		b.run(5 * time.Minute)

		if k := b.killed(); k != nil {
			t.Fatalf("killed: %v", k)
		}

		b.sql.with(func(s *fixtureServer) {
			if gap := longestGap(s.renewals, time.Now()); gap > 5*time.Second {
				t.Errorf("longest gap between renewals of the write lease %s", gap)
			}

			if s.admin {
				t.Error("the administrator connection is kept: people need it now")
			}

			s.admin = true // one of them takes it
		})
		b.run(8 * time.Second)
		b.sql.with(func(s *fixtureServer) { s.admin = false })
		b.run(time.Minute)

		if k := b.killed(); k != nil {
			t.Fatalf("killed after a person had used the administrator connection: %v", k)
		}

		b.sql.with(func(s *fixtureServer) { s.busy = false })
		b.m.RecordLoginCheck(t.Context(), nil) // the login check gets through again
		b.run(5 * time.Second)
		used := 0
		b.sql.with(func(s *fixtureServer) {
			used = s.admins
			s.renewals = nil
		})
		b.run(time.Minute)
		b.sql.with(func(s *fixtureServer) {
			if s.admins != used {
				t.Error("the administrator connection is used although the port answers")
			}

			if gap := longestGap(s.renewals, time.Now()); gap > 5*time.Second {
				t.Errorf("longest gap between renewals of the write lease %s", gap)
			}
		})
	})
}

// What does not help against load must not keep a server alive either.
func TestAdmin_APrimaryThatCannotBeKeptIsKilled(t *testing.T) {
	t.Parallel()

	for name, harm := range map[string]func(s *fixtureServer){
		"it answers nowhere": func(s *fixtureServer) { s.frozen = true },
		"its write lease cannot be renewed over the administrator connection": func(s *fixtureServer) {
			s.busy = true
			s.adminRenewal = &ag.Error{
				Kind:    ag.ErrMsg,
				Number:  3637,
				All:     []int32{3637},
				Message: "not over this connection",
			}
		},
		"the renewal is not answered there": func(s *fixtureServer) {
			s.busy = true
			s.adminRenewal = &ag.Error{Kind: ag.ErrTimeout, Message: "no answer in time"}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withOwnLogin(t, func(t *testing.T, b *managerFixture) {
				b.sql.with(harm)

				began := time.Now()
				for b.killed() == nil {
					if b.run(time.Second); time.Since(began) > 40*time.Second {
						t.Fatal("it was not killed")
					}
				}
			})
		})
	}
}

func TestAdmin_ASecondaryLeavesTheConnectionToPeople(t *testing.T) {
	t.Parallel()
	withOwnLogin(t, func(t *testing.T, b *managerFixture) {
		b.api.change(func(a *ag.Authority) {
			a.Epoch = 6
			a.Holder = ag.Run{Replica: "ag1-1", PodUID: "pod-1", Nonce: "n"}
		})
		b.sql.with(func(s *fixtureServer) { s.role = ag.RoleSecondary })
		b.run(10 * time.Second)
		b.sql.with(func(s *fixtureServer) { s.busy = true })
		b.run(time.Minute)
		b.sql.with(func(s *fixtureServer) {
			if s.admin || s.admins > 3 {
				t.Errorf("the administrator connection is open: %t, and was opened %d times", s.admin, s.admins)
			}
		})
	})
}

// A logon trigger, or a limit of connections, refuses new logins on a server that works for everybody who is in.
func TestAdmin_APrimaryThatRefusesOnlyTheManagerIsNotKilled(t *testing.T) {
	t.Parallel()

	for name, refusal := range map[string]*ag.Error{
		"a logon trigger": {
			Kind:    ag.ErrMsg,
			Number:  17892,
			All:     []int32{17892},
			Message: "Logon failed due to trigger execution",
		},
		"no free user connections": {
			Kind:    ag.ErrMsg,
			Number:  17809,
			All:     []int32{17809},
			Message: "the maximum number has been reached",
		},
		"another password": {Kind: ag.ErrLogin, Number: 18456, All: []int32{18456}, Message: "Login failed"},
	} {
		refuse := func(b *managerFixture) { b.sql.with(func(s *fixtureServer) { s.refuses = refusal }) }
		survives := func(t *testing.T, b *managerFixture) {
			t.Helper()
			b.run(5 * time.Minute)

			if k := b.killed(); k != nil {
				t.Errorf("killed: %v", k)
			}

			b.sql.with(func(s *fixtureServer) {
				if gap := longestGap(s.renewals, time.Now()); len(s.renewals) == 0 || gap > 5*time.Second {
					t.Errorf("%d renewals of the write lease, longest gap %s", len(s.renewals), gap)
				}
			})
		}
		t.Run(name+" while the health check has lost its session", func(t *testing.T) {
			t.Parallel()
			withOwnLogin(t, func(t *testing.T, b *managerFixture) {
				refuse(b)
				b.sql.with(func(s *fixtureServer) { s.cut = true })
				survives(t, b)
			})
		})
		t.Run(name+" since before the manager has started", func(t *testing.T) {
			t.Parallel()
			withPreparedManager(t, func(b *managerFixture) {
				if err := b.m.Login.Put(volume.Login{Password: "Own-1234"}); err != nil {
					t.Fatal(err)
				}

				refuse(b)
			}, survives)
		})
	}
}

// Applications get in where a logon trigger refuses only this program: their Services keep the server.
func TestReady_AServerThatRefusesOnlyTheManager(t *testing.T) {
	t.Parallel()
	withManager(t, func(t *testing.T, b *managerFixture) {
		b.m.RecordLoginCheck(t.Context(), nil)
		b.run(time.Minute)

		for _, tt := range []struct {
			err   error
			ready bool
		}{
			{err: &ag.Error{Kind: ag.ErrTimeout, Message: "no answer"}, ready: false},
			{
				err: &ag.Error{
					Kind:    ag.ErrMsg,
					Number:  local.MsgLogonTrigger,
					All:     []int32{local.MsgLogonTrigger},
					Message: "Logon failed due to trigger execution",
				},
				ready: true,
			},
		} {
			b.m.RecordLoginCheck(t.Context(), tt.err)

			if err := monitor.Ready(b.m.View.Snapshot(), b.clock.Now().Mono); (err == nil) != tt.ready {
				t.Errorf("after %v: ready says %v", tt.err, err)
			}
		}
	})
}
