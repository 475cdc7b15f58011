//go:build linux

package authority

import (
	"errors"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/mssqltest"
)

func TestHealthCheck_OnlyAnObjectionToTheStatementIsNoSickness(t *testing.T) {
	t.Parallel()

	_, unreadable := parseDiagnostics(nil)

	for err, isSickness := range map[error]bool{
		unreadable:                                                false,
		mssqltest.Msg(2812, "no such procedure"):                  false,
		mssqltest.Msg(297, "no permission"):                       false,
		mssqltest.Msg(8134, "an error that nobody has listed"):    false,
		&ag.Error{Kind: ag.ErrMsg, Number: 8630, Severity: 17}:    true,
		errors.Join(errNoSession, mssqltest.Msg(17142, "paused")): true,
		mssqltest.Msg(701, "insufficient memory"):                 true,
		&ag.Error{Kind: ag.ErrTimeout, Message: "no answer"}:      true,
		&ag.Error{Kind: ag.ErrUnreachable, Message: "refused"}:    true,
	} {
		if got := whyHealthCheckIsUnusable(err) == nil; got != isSickness {
			t.Errorf("%v counts as sickness: %t", err, got)
		}
	}
}
