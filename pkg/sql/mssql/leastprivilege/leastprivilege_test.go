package leastprivilege_test

import (
	"context"
	"slices"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/leastprivilege"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/mssqltest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

func TestExec_SendsNothingUntilTheSessionIsConfined(t *testing.T) {
	t.Parallel()
	entered := func(values ...any) mssqltest.Answer {
		return mssqltest.Answer{
			Results: []mssql.Result{
				mssqltest.Table([]string{
					tsql.EnteredUserDatabase, tsql.EnteredTrustworthy, tsql.EnteredTrigger,
				}, values),
			},
		}
	}

	change := tsql.ChangeUser(tsql.CreateUser("web"))
	all := []string{tsql.EnterDatabase("orders"), tsql.BecomeOwner(), change.ConfinedText()}
	for name, x := range map[string]struct {
		enter mssqltest.Answer
		owner error
		sent  int
	}{
		"with a trigger":              {enter: entered(true, false, "audit"), sent: 3},
		"TRUSTWORTHY":                 {enter: entered(true, true, nil), sent: 3},
		"TRUSTWORTHY with a trigger":  {enter: entered(true, true, "audit"), sent: 1},
		"a system database":           {enter: entered(false, false, nil), sent: 1},
		"no answer to the question":   {sent: 1},
		"a database that is not open": {enter: mssqltest.Answer{Err: mssqltest.Msg(927, "restoring")}, sent: 1},
		"an unknown owner": {
			enter: entered(true, false, nil),
			owner: mssqltest.Msg(15517, "no dbo"),
			sent:  2,
		},
		"another error": {enter: entered(true, false, nil), owner: mssqltest.Msg(1222, "lock"), sent: 2},
	} {
		c := mssqltest.New(mssqltest.Rule{Contains: all[0], Answer: x.enter}, mssqltest.Rule{
			Contains: all[1],
			Answer:   mssqltest.Answer{Err: x.owner},
		})
		err := leastprivilege.Exec(t.Context(), func(context.Context) (mssql.Conn, error) {
			return c, nil
		}, "orders", change)
		if !slices.Equal(c.Sent(), all[:x.sent]) || (err == nil) != (x.sent == len(all)) || !c.Closed() {
			t.Errorf("%s: sent %q, closed %t: %v", name, c.Sent(), c.Closed(), err)
		}
	}
}
