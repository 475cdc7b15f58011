//go:build linux

package local

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/mssqltest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// loginServer knows passwords and names.
type loginServer struct {
	down      bool
	passwords map[string]string
	name      string
	// registered is the name for the next start.
	registered string
	groups     int64
	// history: passwords that were in use are refused.
	history bool
	// sa is the present name of the login with the SID 1; disabled logins are refused.
	sa       string
	disabled map[string]bool
	sent     []string
	dialed   []string
}

// rename is ALTER LOGIN … WITH NAME, by a person.
func (s *loginServer) rename(old, name string) {
	s.passwords[name] = s.passwords[old]
	s.sa = name
	delete(s.passwords, old)
}

var ownPassword = regexp.MustCompile(`CREATE LOGIN \[kubectl_mssql_manager\] WITH PASSWORD = N'([^']+)'`)

func (s *loginServer) dial(_ context.Context, user, password string) (mssql.Conn, error) {
	if s.down {
		return nil, &ag.Error{Kind: ag.ErrUnreachable, Message: "connection refused"}
	}

	s.dialed = append(s.dialed, user)
	if want, ok := s.passwords[user]; !ok || want != password {
		return nil, &ag.Error{Kind: ag.ErrLogin, Number: 18456, Message: "Login failed for user '" + user + "'."}
	}

	if s.disabled[user] {
		return nil, &ag.Error{
			Kind:    ag.ErrLogin,
			Number:  18470,
			Message: "Login failed for user '" + user + "'. Reason: The account is disabled.",
		}
	}

	return &loginConn{s: s}, nil
}

type loginConn struct{ s *loginServer }

func (c *loginConn) Close() error { return nil }

func (c *loginConn) Exec(ctx context.Context, batch string) error {
	_, err := c.Query(ctx, batch)
	return err
}

func (c *loginConn) Query(_ context.Context, batch string) ([]mssql.Result, error) {
	s := c.s
	s.sent = append(s.sent, batch)
	if m := ownPassword.FindStringSubmatch(batch); m != nil {
		s.passwords[ManagerLogin] = m[1]
	}

	for _, user := range []string{OperatorLogin, SALogin, "boss"} {
		for _, password := range []string{"Op-1-password", "Op-2-password", "Sa-1-password", "Sa-2-password"} {
			if batch == tsql.SetLoginPassword(user, password).Text() {
				if s.history && s.passwords[user] == password {
					return nil, &ag.Error{
						Kind:    ag.ErrMsg,
						Number:  15115,
						Message: "Password validation failed. The password cannot be used at this time.",
					}
				}

				s.passwords[user] = password
			}
		}
	}

	switch {
	case batch == tsql.SAName():
		return []mssql.Result{mssqltest.Table([]string{tsql.SANameColumn}, []any{s.sa})}, nil
	case batch == tsql.ServerNames():
		return []mssql.Result{
			mssqltest.Table(
				[]string{"server_name", "registered_name", "group_count"}, []any{s.name, s.registered, s.groups},
			),
		}, nil
	case strings.Contains(batch, "sp_addserver"):
		s.registered = "ag1-0"
	case strings.HasSuffix(batch, " AS token;"):
		token := strings.TrimSuffix(strings.TrimPrefix(tsql.WithoutName(batch), "SELECT N'"), "' AS token;")
		return []mssql.Result{mssqltest.Table([]string{"token"}, []any{token})}, nil
	}

	return nil, nil
}

func newLoginBench(t *testing.T, s *loginServer) *Server {
	t.Helper()
	return newLoginBenchIn(t, s, t.TempDir())
}

func newLoginBenchIn(t *testing.T, s *loginServer, dir string) *Server {
	t.Helper()
	cfg := config.Config{Name: "ag1", Namespace: "prod", UID: "uid-1", Group: "ag1"}
	log := slog.New(slog.DiscardHandler)

	files, err := volume.Open(dir, cfg.UID, log)
	if err != nil {
		t.Fatal(err)
	}

	o := config.Options{DataDir: dir, OperatorPasswordFile: dir + "/operator", SAPasswordFile: dir + "/sa"}
	m := NewServer(o, cfg, config.Identity{Pod: "ag1-0"}, files, log)
	m.Clock = testClock{time.Now()}
	m.Dial = s.dial
	m.BeginStart(nil, "")
	write(t, o.OperatorPasswordFile, "Op-1-password")
	write(t, o.SAPasswordFile, "Sa-1-password")

	return m
}

func firstStart() *loginServer {
	return &loginServer{
		passwords:  map[string]string{SALogin: "Sa-1-password"},
		sa:         SALogin,
		disabled:   map[string]bool{},
		name:       "AG1-0",
		registered: "AG1-0",
	}
}

func TestLogin_IsMadeAtTheFirstStartAndFollowsItsSecret(t *testing.T) {
	t.Parallel()
	s := firstStart()

	m := newLoginBench(t, s)
	ctx := context.Background()
	if err := m.checkLogin(ctx, "t1"); err != nil {
		t.Fatal(err)
	}

	if s.passwords[OperatorLogin] != "Op-1-password" {
		t.Errorf("passwords %v", s.passwords)
	}

	made := len(s.sent)

	if err := m.checkLogin(ctx, "t2"); err != nil {
		t.Fatal(err)
	}

	if got := s.sent[made:]; len(got) != 1 || got[0] != tsql.Ping("t2") {
		t.Errorf("a later check sent %q", got)
	}

	write(t, m.Options.OperatorPasswordFile, "Op-2-password")

	if err := m.checkLogin(ctx, "t3"); err != nil {
		t.Fatal(err)
	}

	if s.passwords[OperatorLogin] != "Op-2-password" {
		t.Errorf("passwords %v", s.passwords)
	}

	write(t, m.Options.SAPasswordFile, "Sa-2-password")

	if err := m.checkLogin(ctx, "t4"); err != nil {
		t.Fatal(err)
	}

	if s.passwords[SALogin] != "Sa-2-password" {
		t.Errorf("passwords %v", s.passwords)
	}
}

// A policy may keep a history of passwords: one that works is not set again at each start.
func TestLogin_LeavesAPasswordThatWorks(t *testing.T) {
	t.Parallel()
	s := firstStart()

	s.passwords[OperatorLogin] = "Op-1-password"
	s.history = true
	if err := newLoginBench(t, s).checkLogin(context.Background(), "t"); err != nil {
		t.Error(err)
	}
}

// A server that has just started refuses every login for moments: no advice to change passwords then.
func TestLogin_GivesAdviceOnlyWhenRefusalsLast(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := firstStart()
		s.passwords = map[string]string{}

		m := newLoginBench(t, s)
		for _, tt := range []struct {
			after  time.Duration
			advice bool
		}{
			{after: 0, advice: false},
			{after: 50 * time.Second, advice: false},
			{after: 11 * time.Second, advice: true},
		} {
			time.Sleep(tt.after)

			err := m.checkLogin(context.Background(), "t")
			if err == nil || strings.Contains(err.Error(), "ALTER LOGIN") != tt.advice {
				t.Errorf("%s later: %v", tt.after, err)
			}
		}
	})
}

func TestServerName_ThatIsNotToldYetIsNotCorrected(t *testing.T) {
	t.Parallel()
	s := firstStart()
	s.name = ""

	m := newLoginBench(t, s)
	if err := m.checkLogin(context.Background(), "t"); err == nil ||
		errors.Is(err, errRestarting) ||
		len(m.restartRequests) != 0 {
		t.Errorf("got %v and %d restarts", err, len(m.restartRequests))
	}
}

func TestLogin_WorksWithoutSAWhenItIsThereAlready(t *testing.T) {
	t.Parallel()
	s := firstStart()
	s.passwords = map[string]string{OperatorLogin: "Op-1-password"} // sa is disabled

	m := newLoginBench(t, s)
	if err := m.checkLogin(context.Background(), "t"); err != nil {
		t.Error(err)
	}
}

func TestLogin_SaysWhatDoesNotWork(t *testing.T) {
	t.Parallel()

	tests := []struct {
		name   string
		change func(s *loginServer)
		want   string
	}{
		{
			name:   "a server that is not up yet",
			change: func(s *loginServer) { s.down = true },
			want:   "connection refused",
		},
		{
			name:   "neither password is the server's",
			change: func(s *loginServer) { s.passwords = map[string]string{} },
			want:   "neither sa nor kubectl_mssql can log in",
		},
		{
			name: "a volume of another replica",
			change: func(s *loginServer) {
				s.name = "ag1-2"
				s.registered = "ag1-2"
				s.groups = 1
			},
			want: "belongs to another replica",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			s := firstStart()
			tt.change(s)

			err := newLoginBench(t, s).checkLogin(context.Background(), "t")
			if err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("got %v, want an error with %q", err, tt.want)
			}

			if err != nil && strings.Contains(err.Error(), "-password") {
				t.Errorf("the error tells a password: %v", err)
			}
		})
	}
}

func TestServerName_IsCorrectedByOneRestart(t *testing.T) {
	t.Parallel()
	s := firstStart()
	s.name = "old-host"
	s.registered = "old-host"

	m := newLoginBench(t, s)
	ctx := context.Background()
	for range 3 { // it asks once, and waits
		if err := m.checkLogin(ctx, "t"); !errors.Is(err, errRestarting) {
			t.Fatalf("got %v", err)
		}
	}

	if n := count(s.sent, "sp_addserver"); n != 1 {
		t.Errorf("renamed %d times", n)
	}

	if len(m.restartRequests) != 1 {
		t.Error("no restart was asked for")
	}

	m.Starts.Add(1)
	s.name = s.registered

	if err := m.checkLogin(ctx, "t"); err != nil {
		t.Error(err)
	}

	// A server that keeps its old name is not restarted for ever.
	s.name = "old-host"
	m.Starts.Add(1)
	m.setupDone.Store(false)

	select {
	case <-m.restartRequests:
	default:
	}

	if err := m.checkLogin(ctx, "t"); err == nil || !strings.Contains(err.Error(), "although it was renamed") {
		t.Errorf("got %v", err)
	}

	if len(m.restartRequests) != 0 {
		t.Error("it restarts again")
	}
}

func count(batches []string, part string) int {
	n := 0
	for _, b := range batches {
		if strings.Contains(b, part) {
			n++
		}
	}

	return n
}

func TestCheckPolicy_RefusesWhatTheServerWould(t *testing.T) {
	t.Parallel()

	for password, ok := range map[string]bool{
		"Abcdef12":                true,
		"abcdefg!1":               true,
		"ABCDEFGH1!":              true,
		"Abcd12!":                 false,
		"abcdefgh1":               false,
		"abcdefgh":                false,
		strings.Repeat("aB1", 43): false,
	} {
		if got := CheckPasswordPolicy(password) == nil; got != ok {
			t.Errorf("%q: accepted %t, want %t", password, got, ok)
		}
	}
}

func TestLogin_OfAFirstStartGivesNoWrongAdvice(t *testing.T) {
	t.Parallel()
	s := firstStart()
	s.passwords = map[string]string{}

	m := newLoginBench(t, s)
	if err := os.MkdirAll(m.Options.StateDir(), 0o770); err != nil {
		t.Fatal(err)
	}

	write(t, filepath.Join(m.Options.StateDir(), volume.FirstStartFileName), "")

	err := m.checkLogin(context.Background(), "t")
	if err == nil ||
		!strings.Contains(err.Error(), "first start of the server is not complete") ||
		strings.Contains(err.Error(), "ALTER LOGIN") {
		t.Errorf("got %v", err)
	}
}

// testClock follows the virtual time of a test, which the system's clock does not.
type testClock struct{ start time.Time }

func (c testClock) Now() lease.Instant {
	return lease.Instant{Mono: time.Hour + time.Since(c.start), Wall: time.Now().Round(0)}
}
