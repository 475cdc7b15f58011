package agops_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

func TestSecondaryConnections_FollowTheSpec(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := startSimulatedGroup(t, 2)
		e := b.engine()
		for _, want := range []struct{ readable, intent bool }{
			{readable: true, intent: true},
			{readable: true, intent: false},
			{readable: true, intent: true},
			{readable: false, intent: true},
		} {
			b.mu.Lock()
			b.policy.Replicas = slices.Clone(b.policy.Replicas)
			b.policy.IntentOnly, b.policy.Replicas[0].Readable, b.policy.Replicas[1].Readable = want.intent,
				want.readable, want.readable
			b.mu.Unlock()
			b.until("the connections of the spec", e, 90*time.Second, func(r agops.Report) bool {
				configured := r.Snapshot.Replicas[0].Local.ConfiguredReplicas

				return r.Setup.Done &&
					len(configured) == 2 &&
					!slices.ContainsFunc(configured, func(c ag.ConfiguredReplica) bool {
						return c.Readable != want.readable || c.IntentOnly != (want.readable && want.intent)
					})
			})
		}
	})
}
