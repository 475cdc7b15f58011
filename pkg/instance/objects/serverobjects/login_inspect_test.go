//go:build linux

package serverobjects

import (
	"context"
	"errors"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// brokenSession is a session in which every query fails with err.
type brokenSession struct {
	mssql.Conn
	err error
}

func (s brokenSession) Query(context.Context, string) ([]mssql.Result, error) { return nil, s.err }

// A login that is missing under its name may have been renamed. Only the lookup of its SID tells.
func TestInspectLogin_DoesNotCallALoginDroppedIfItsSIDCannotBeLookedUp(t *testing.T) {
	t.Parallel()

	replica := newTestReplica(t)
	replica.Config.Group = ""

	timeout := errors.New("the query timed out")
	work := applicationLogin{
		copier: replica.Copier,
		conn:   brokenSession{err: timeout},
		task:   ag.LoginTask{Name: "web", SID: "0A0B"},
	}

	found, err := work.inspectLogin(t.Context(), serverLogin{})
	if found.Dropped {
		t.Error("the login counts as dropped")
	}

	if !errors.Is(err, timeout) {
		t.Errorf("got the error %v, want %v", err, timeout)
	}
}
