//go:build linux

package local

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// cuttable is a session that fails once the test has cut it.
type cuttable struct {
	mssql.Conn
	cut bool
}

func (c *cuttable) Query(ctx context.Context, batch string) ([]mssql.Result, error) {
	if c.cut {
		return nil, &ag.Error{Kind: ag.ErrTimeout, Message: "connection lost"}
	}

	return c.Conn.Query(ctx, batch)
}

// checkedServer is a server of some version whose login check runs in virtual time.
type checkedServer struct {
	*Server
	t      *testing.T
	sql    *loginServer
	newest *cuttable
}

func withChecks(t *testing.T, version string, test func(*testing.T, *checkedServer)) {
	t.Helper()
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		s := &checkedServer{t: t, sql: firstStart()}
		s.sql.passwords[OperatorLogin] = "Op-1-password"
		s.Server = newLoginBenchIn(t, s.sql, dir)
		s.Dial = func(ctx context.Context, user, password string) (mssql.Conn, error) {
			c, err := s.sql.dial(ctx, user, password)
			if err != nil {
				return nil, err
			}

			s.newest = &cuttable{Conn: c}

			return s.newest, nil
		}
		s.View.Update(func(v *View) {
			v.Product = &ag.Product{Version: version}
			v.LocalKnown = true
		})
		s.logins(LoginInterval)
		test(t, s)
	})
}

// logins runs the check for d, and returns who has logged in meanwhile.
func (s *checkedServer) logins(d time.Duration) []string {
	s.sql.dialed = nil
	for end := time.Now().Add(d); time.Now().Before(end); {
		time.Sleep(s.runLoginRound(s.t.Context(), "token"))
	}

	return s.sql.dialed
}

func loginsOf(logins []string, user string) int {
	return len(slices.DeleteFunc(slices.Clone(logins), func(l string) bool { return l != user }))
}

func TestLoginCheck_LogsInOnceAMinuteOn2025(t *testing.T) {
	for version, want := range map[string][2]int{"16.0.4165.4": {60, 10}, "17.0.1000.7": {10, 1}} {
		t.Run(version, func(t *testing.T) {
			withChecks(t, version, func(t *testing.T, s *checkedServer) {
				logins := s.logins(10 * time.Minute)
				if got := [2]int{loginsOf(logins, OperatorLogin), loginsOf(logins, ManagerLogin)}; got != want {
					t.Errorf("logins of the operator and the manager in ten minutes: %v, want %v", got, want)
				}

				s.logins(3 * LoginInterval)

				if age := s.Clock.Now().Mono - s.View.Snapshot().CheckedAt(); age != LoginInterval {
					t.Errorf("the last check is %s old", age)
				}
			})
		})
	}
}

func TestLoginCheck_LogsInAtOnceAfterTrouble(t *testing.T) {
	for name, trouble := range map[string]func(*checkedServer){
		"its own session fails":    func(s *checkedServer) { s.newest.cut = true },
		"another session fails":    func(s *checkedServer) { s.View.RecordNoResponse("timeout") },
		"bad diagnostics":          func(s *checkedServer) { s.View.Diagnostics.Failures = 1 },
		"diagnostics are shut out": func(s *checkedServer) { s.View.Diagnostics.Error = "logon trigger" },
		"administrator connection": func(s *checkedServer) { s.View.DACRespondedAt = s.Clock.Now().Mono },
		"a restart":                func(s *checkedServer) { s.BeginStart(nil, ""); s.View.LocalKnown = true },
		"a new password": func(s *checkedServer) {
			write(s.t, s.Options.OperatorPasswordFile, "Op-2-password")
		},
	} {
		t.Run(name, func(t *testing.T) {
			withChecks(t, "17.0.1000.7", func(t *testing.T, s *checkedServer) {
				if logins := s.logins(LoginInterval); len(logins) > 0 {
					t.Fatalf("logins without trouble: %v", logins)
				}

				trouble(s)

				if loginsOf(s.logins(time.Millisecond), OperatorLogin) == 0 {
					t.Error("no new login was tried")
				}
			})
		})
	}
}

func TestLoginCheck_AKeptSessionHidesRefusedLoginsForAMinuteAtMost(t *testing.T) {
	withChecks(t, "17.0.1000.7", func(t *testing.T, s *checkedServer) {
		s.sql.down = true
		s.logins(costlyLoginInterval + MaxReadyAge - LoginInterval)

		if v := s.View.Snapshot(); s.Clock.Now().Mono-v.CheckedAt() <= MaxReadyAge || v.LoginProblem == "" {
			t.Errorf("the last check is %s old, and the problem is %q",
				s.Clock.Now().Mono-v.CheckedAt(), v.LoginProblem)
		}
	})
}

func TestLoginCheck_RecreatesARefusedOwnLoginOn2025(t *testing.T) {
	withChecks(t, "17.0.1000.7", func(t *testing.T, s *checkedServer) {
		delete(s.sql.passwords, ManagerLogin)

		if _, err := s.DialOwnLogin(t.Context()); err == nil {
			t.Fatal("a dropped login works")
		}

		if s.logins(costlyLoginInterval); s.sql.passwords[ManagerLogin] == "" {
			t.Error("the login was not recreated within a minute")
		}
	})
}
