package decide

import (
	"slices"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestWithoutALeaseAPersonChoosesBetweenAPrimaryAndItsSuccessor(t *testing.T) {
	t.Parallel()

	for _, isExternal := range []bool{true, false} {
		for _, successorMode := range []ag.Mode{ag.ModeSynchronous, ag.ModeAsynchronous} {
			v := viewWithoutLease(t, [3]resolving{{term: 1, log: "5"}, {term: 1, log: "5"}, {term: 2, log: "6"}})
			v.policy.IsClusterTypeExternal = isExternal
			v.snapshot.Find("mssql-0").Local.Role = ag.RolePrimary
			v.snapshot.Find("mssql-2").Mode = successorMode

			in := settledInput(t)
			in.Policy, in.Snapshot, in.Authority = v.policy, v.snapshot, v.authority

			offersBoth := func(block ag.Block) bool {
				return block.Reason == ag.ReasonTwoPrimaries &&
					strings.Contains(block.Message, "--to mssql-2") && strings.Contains(block.Message, "--to mssql-0")
			}
			if blocks := Decide(in).Blocks; !slices.ContainsFunc(blocks, offersBoth) {
				t.Errorf("EXTERNAL is %t, the successor is %s: no choice in %+v", isExternal, successorMode, blocks)
			}
		}
	}
}
