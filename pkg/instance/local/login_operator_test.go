//go:build linux

package local

import (
	"context"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// The session that renews the write lease may have to log in at any moment.
func TestOperatorLogin_WorksAtEveryStepOfARotation(t *testing.T) {
	t.Parallel()

	s := firstStart()
	m := newLoginBench(t, s)
	for _, step := range []struct {
		what string
		do   func() error
		has  string
	}{
		{what: "first start", do: func() error { return m.checkLogin(t.Context(), "t") }, has: "Op-1-password"},
		{
			what: "the file has changed",
			do:   func() error { write(t, m.Options.OperatorPasswordFile, "Op-2-password"); return nil },
			has:  "Op-1-password",
		},
		{
			what: "no sysadmin can set it",
			do: func() error {
				s.disabled = map[string]bool{SALogin: true, ManagerLogin: true}
				defer clear(s.disabled)

				return m.checkLogin(t.Context(), "t")
			},
			has: "Op-1-password",
		},
		{
			what: "it is set, but not tested yet",
			do:   func() error { return m.repairOperatorLogin(t.Context(), false) },
			has:  "Op-2-password",
		},
		{what: "it is tested", do: func() error { return m.checkLogin(t.Context(), "t") }, has: "Op-2-password"},
	} {
		if err := step.do(); err != nil {
			t.Errorf("%s: the server is not ready: %v", step.what, err)
		}

		if _, err := m.NewSession().Open(t.Context()); err != nil || s.passwords[OperatorLogin] != step.has {
			t.Errorf("%s: the server has %s; %v", step.what, s.passwords[OperatorLogin], err)
		}
	}
}

// strictConn is a session of a server whose password policy refuses a change, or has locked the operator's login.
type strictConn struct {
	mssql.Conn
	s       *loginServer
	refusal *int32
}

func (c strictConn) Exec(ctx context.Context, batch string) error {
	switch batch {
	case tsql.ResetLoginPassword(OperatorLogin, "Op-2-password").Text():
		c.s.passwords[OperatorLogin], *c.refusal = "Op-2-password", 0
	case tsql.SetLoginPassword(OperatorLogin, "Op-2-password").Text():
		if *c.refusal != 18486 {
			return &ag.Error{Kind: ag.ErrMsg, Number: *c.refusal}
		}
	}

	return c.Conn.Exec(ctx, batch)
}

func TestOperatorLogin_APasswordPolicyDoesNotKeepItOut(t *testing.T) {
	t.Parallel()

	for _, refusal := range []int32{15114, 15115, 18486} {
		s := firstStart()

		m := newLoginBench(t, s)
		if err := m.checkLogin(t.Context(), "t"); err != nil {
			t.Fatal(err)
		}

		m.Dial = func(ctx context.Context, user, password string) (mssql.Conn, error) {
			if user == OperatorLogin && refusal == 18486 {
				return nil, &ag.Error{Kind: ag.ErrLogin, Number: refusal}
			}

			c, err := s.dial(ctx, user, password)

			return strictConn{Conn: c, s: s, refusal: &refusal}, err
		}
		write(t, m.Options.OperatorPasswordFile, "Op-2-password")

		if err := m.checkLogin(t.Context(), "t"); err != nil || refusal != 0 {
			t.Errorf("Msg %d: %v", refusal, err)
		}
	}
}
