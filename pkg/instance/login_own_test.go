//go:build linux

package instance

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
func nextRun(t *testing.T, s *loginServer, old *ownServer) *ownServer {
	t.Helper()
	m := newLoginBenchIn(t, s, old.o.DataDir)
	s.dialed = nil
	return m
}

func mustCheck(t *testing.T, m *ownServer) {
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
	password := s.passwords[managerLogin]
	if len(password) < 32 {
		t.Fatalf("%s has no long password", managerLogin)
	}
	if info, err := os.Stat(filepath.Join(m.o.DataDir, volume.LoginFileName)); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the file of the password: %v, %v", info, err)
	}
	s.rename(saLogin, "boss")
	s.disabled["boss"] = true
	s.passwords["boss"] = "what-a-person-has-set"
	mustCheck(t, nextRun(t, s, m))
	if slices.Contains(s.dialed, saLogin) || slices.Contains(s.dialed, "boss") {
		t.Errorf("it logged in as %q", s.dialed)
	}
	if s.passwords[managerLogin] != password || s.passwords["boss"] != "what-a-person-has-set" {
		t.Error("a password was changed")
	}
}

func TestOwnLogin_GivesSAThePasswordOfAChangedSecret(t *testing.T) {
	t.Parallel()
	for name, x := range map[string]struct {
		change func(t *testing.T, s *loginServer, m *ownServer)
		want   string
	}{
		"renamed and disabled, while the manager was away": {func(t *testing.T, _ *loginServer, m *ownServer) { write(t, m.o.SAPasswordFile, "Sa-2-password") }, "Sa-2-password"},
		"the resource was created again": {func(_ *testing.T, s *loginServer, m *ownServer) {
			s.passwords["boss"], m.cfg.UID = "other", "uid-2"
		}, "Sa-1-password"},
		"set by a person already, with a history": {func(t *testing.T, s *loginServer, m *ownServer) {
			s.passwords["boss"], s.history = "Sa-2-password", true
			write(t, m.o.SAPasswordFile, "Sa-2-password")
		}, "Sa-2-password"},
		"the same Secret": {func(_ *testing.T, s *loginServer, _ *ownServer) { s.passwords["boss"] = "of a person" }, "of a person"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := firstStart()
			m := newLoginBench(t, s)
			mustCheck(t, m)
			s.rename(saLogin, "boss")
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

// A rollout brings another Secret: the replicas restart first, and the primary's older password is copied to them. Who becomes
// the primary then has the new Secret, and sa gets its password.
func TestOwnLogin_OnlyThePrimaryFollowsTheSecretOfSA(t *testing.T) {
	t.Parallel()
	s := firstStart()
	m := newLoginBench(t, s)
	mustCheck(t, m)
	if err := m.objects.Update(func(o *volume.Objects) {
		o.BelongTo(m.cfg.UID)
		o.Logins.Begun, o.Logins.Complete = true, true
	}); err != nil {
		t.Fatal(err)
	}
	write(t, m.o.SAPasswordFile, "Sa-2-password")
	for _, role := range []ag.Role{ag.RoleResolving, ag.RoleSecondary, ag.RolePrimary} {
		m.view.with(func(v *view) { v.localKnown, v.local.role = true, role })
		mustCheck(t, m)
		want := "Sa-1-password"
		if role == ag.RolePrimary {
			want = "Sa-2-password"
		}
		if got := s.passwords[saLogin]; got != want {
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
		delete(s.passwords, managerLogin) // DROP LOGIN
		s.disabled[saLogin] = true
		time.Sleep(ownLoginInterval)
		mustCheck(t, m)
		if p := m.view.snapshot().ownLoginProblem; !strings.HasPrefix(p, "ManagerLoginFailed: ") || strings.Contains(p, "Sa-1") {
			t.Fatalf("problem: %q", p)
		}
		s.disabled[saLogin] = false
		time.Sleep(ownLoginInterval)
		mustCheck(t, m)
		if p := m.view.snapshot().ownLoginProblem; s.passwords[managerLogin] == "" || p != "" {
			t.Errorf("problem: %q", p)
		}
		// A backup was written over the file.
		write(t, filepath.Join(m.o.DataDir, volume.LoginFileName), "TAPE\x00\x00")
		if own, err := volume.OpenLogin(m.o.DataDir); err == nil || own.Get().Password != "" {
			t.Errorf("a damaged file gave %v", err)
		}
	})
}
