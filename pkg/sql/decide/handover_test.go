package decide

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestAHandoverIsNotRepeatedAfterTwoAborts(t *testing.T) {
	t.Parallel()

	cases := map[string]struct {
		changeOlder  func(*ag.RoleChange)
		wantHandover bool
	}{
		"both were just aborted": {changeOlder: func(*ag.RoleChange) {}},
		"one succeeded": {
			changeOlder:  func(c *ag.RoleChange) { c.Result = ag.ChangeDone },
			wantHandover: true,
		},
		"one was long ago": {
			changeOlder:  func(c *ag.RoleChange) { c.CompletedAt = c.CompletedAt.Add(-time.Hour) },
			wantHandover: true,
		},
		"one was requested": {
			changeOlder:  func(c *ag.RoleChange) { c.RequestID = "request" },
			wantHandover: true,
		},
		"one was of another primary": {
			changeOlder:  func(c *ag.RoleChange) { c.From = "mssql-2" },
			wantHandover: true,
		},
	}

	for name, c := range cases {
		in := settledInput(t)
		in.Snapshot.Find("mssql-0").Pod.Terminating = true

		aborted := ag.RoleChange{Kind: ag.ChangePlanned, From: "mssql-0", Result: ag.ChangeAborted, CompletedAt: in.Now}
		in.Memory.History = []ag.RoleChange{aborted, aborted}
		c.changeOlder(&in.Memory.History[1])

		handsOver := false

		for _, action := range Decide(in).Actions {
			if _, ok := action.(ag.TakeOffline); ok {
				handsOver = true
			}
		}

		if handsOver != c.wantHandover {
			t.Errorf("%s: the primary is taken offline: %t, want %t", name, handsOver, c.wantHandover)
		}
	}
}
