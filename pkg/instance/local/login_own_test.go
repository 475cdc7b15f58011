//go:build linux

package local

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// nextRun is a new process of sqlservr under a new run of the manager.
func nextRun(t *testing.T, s *loginServer, old *Server) *Server {
	t.Helper()
	m := newLoginBenchIn(t, s, old.Options.DataDir)
	s.dialed = nil

	return m
}

func mustCheck(t *testing.T, m *Server) {
	t.Helper()

	if err := m.checkLogin(context.Background(), "t"); err != nil {
		t.Fatal(err)
	}
}

func TestOwnLogin_NeedsSAAtTheFirstStartOnly(t *testing.T) {
	t.Parallel()
	s := firstStart()
	m := newLoginBench(t, s)
	mustCheck(t, m)

	password := s.passwords[ManagerLogin]
	if len(password) < 32 {
		t.Fatalf("%s has no long password", ManagerLogin)
	}

	if info, err := os.Stat(filepath.Join(m.Options.DataDir, volume.LoginFileName)); err != nil ||
		info.Mode().Perm() != 0o640 {
		t.Errorf("the file of the password: %v, %v", info, err)
	}

	s.rename(SALogin, "boss")
	s.disabled["boss"] = true
	s.passwords["boss"] = "what-a-person-has-set"
	mustCheck(t, nextRun(t, s, m))

	if slices.Contains(s.dialed, SALogin) || slices.Contains(s.dialed, "boss") {
		t.Errorf("it logged in as %q", s.dialed)
	}

	if s.passwords[ManagerLogin] != password || s.passwords["boss"] != "what-a-person-has-set" {
		t.Error("a password was changed")
	}
}

func TestOwnLogin_GivesSAThePasswordOfAChangedSecret(t *testing.T) {
	t.Parallel()

	for name, x := range map[string]struct {
		change func(t *testing.T, s *loginServer, m *Server)
		want   string
	}{
		"renamed and disabled, while the manager was away": {
			change: func(t *testing.T, _ *loginServer, m *Server) {
				write(t, m.Options.SAPasswordFile, "Sa-2-password")
			},
			want: "Sa-2-password",
		},
		"the resource was created again": {
			change: func(_ *testing.T, s *loginServer, m *Server) {
				s.passwords["boss"] = "other"
				m.Config.UID = "uid-2"
			},
			want: "Sa-1-password",
		},
		"set by a person already, with a history": {
			change: func(t *testing.T, s *loginServer, m *Server) {
				s.passwords["boss"] = "Sa-2-password"
				s.history = true
				write(t, m.Options.SAPasswordFile, "Sa-2-password")
			},
			want: "Sa-2-password",
		},
		"the same Secret": {
			change: func(_ *testing.T, s *loginServer, _ *Server) { s.passwords["boss"] = "of a person" },
			want:   "of a person",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := firstStart()
			m := newLoginBench(t, s)
			mustCheck(t, m)
			s.rename(SALogin, "boss")
			s.disabled["boss"] = true
			m = nextRun(t, s, m)
			x.change(t, s, m)
			mustCheck(t, m)

			if s.passwords["boss"] != x.want {
				t.Errorf("the password is %q, want %q", s.passwords["boss"], x.want)
			}

			s.dialed = nil
			mustCheck(t, m)

			if slices.Contains(s.dialed, "boss") {
				t.Error("it is tried again and again")
			}
		})
	}
}

// A rollout brings another Secret: the replicas restart first, and the primary's older password is copied to them. Who
// becomes the primary then has the new Secret, and sa gets its password.
func TestOwnLogin_OnlyThePrimaryFollowsTheSecretOfSA(t *testing.T) {
	t.Parallel()
	s := firstStart()
	m := newLoginBench(t, s)
	mustCheck(t, m)

	if err := m.Objects.Update(func(o *volume.Objects) {
		o.SetOwner(m.Config.UID)
		o.Logins.CopyingHasBegun = true
		o.Logins.Complete = true
	}); err != nil {
		t.Fatal(err)
	}

	write(t, m.Options.SAPasswordFile, "Sa-2-password")

	for _, role := range []ag.Role{ag.RoleResolving, ag.RoleSecondary, ag.RolePrimary} {
		m.View.Update(func(v *View) {
			v.LocalKnown = true
			v.Local.Role = role
		})
		mustCheck(t, m)

		want := "Sa-1-password"
		if role == ag.RolePrimary {
			want = "Sa-2-password"
		}

		if got := s.passwords[SALogin]; got != want {
			t.Errorf("%s: the password is %q, want %q", role, got, want)
		}
	}
}

func TestOwnLogin_ThatIsLostIsMadeAgain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := firstStart()
		m := newLoginBench(t, s)
		mustCheck(t, m)
		delete(s.passwords, ManagerLogin) // DROP LOGIN
		s.disabled[SALogin] = true
		time.Sleep(ownLoginInterval)
		mustCheck(t, m)

		if p := m.View.Snapshot().OwnLoginProblem; !strings.HasPrefix(p, "ManagerLoginFailed: ") ||
			strings.Contains(p, "Sa-1") {
			t.Fatalf("problem: %q", p)
		}

		s.disabled[SALogin] = false
		time.Sleep(ownLoginInterval)
		mustCheck(t, m)

		if p := m.View.Snapshot().OwnLoginProblem; s.passwords[ManagerLogin] == "" || p != "" {
			t.Errorf("problem: %q", p)
		}

		// A backup was written over the file.
		write(t, filepath.Join(m.Options.DataDir, volume.LoginFileName), "TAPE\x00\x00")

		if own, err := volume.OpenLogin(m.Options.DataDir); err == nil || own.Get().Password != "" {
			t.Errorf("a damaged file gave %v", err)
		}
	})
}
