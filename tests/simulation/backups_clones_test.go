//go:build linux

package simulation

import (
	"maps"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// clone starts a copy of the cluster with its etcd and its volumes. It has the same store and archive,
// and other clients.
func (c *cluster) clone(p plan) *cluster {
	p.seed = p.seed + 1
	p.faults = nil
	o := newCluster(newWorld(p.seed, false), p, c.options)
	c.w.mu.Lock()
	defer c.w.mu.Unlock()

	o.api.lease, o.api.group, o.api.version = c.api.lease.DeepCopy(), c.api.group.DeepCopy(), c.api.version
	for i, n := range o.nodes {
		n.disk = c.nodes[i].disk.Clone()
		n.containers = 100
		n.boot = 100
		n.recall(c.nodes[i].remembered())
		o.api.nodes[n.name] = nodeObject(n.name, n.bootID())
	}

	for _, wr := range o.writers {
		wr.count = 500_000
	}

	o.check.tables = maps.Clone(c.check.tables)
	o.check.promotions = c.check.promotions
	l := c.backups.ledger
	o.backups.ledger.tableSince = maps.Clone(l.tableSince)
	o.backups.store = c.backups.store

	o.backups.ledger.order = slices.Clone(l.order)
	o.backups.ledger.terms = slices.Clone(l.terms)
	for v, w := range l.writes {
		o.backups.ledger.writes[v] = new(*w)
	}

	o.backups.from = c.backups.from

	return o
}

// leavesArchive plays the controller, which starts a new archive when the primary asks for one.
func (c *cluster) leavesArchive(limit time.Duration) bool {
	for end := time.Now().Add(limit); time.Now().Before(end); time.Sleep(time.Second) {
		c.w.mu.Lock()

		asks := c.primary().summary().NeedsNewArchive
		if asks {
			next := c.backups.plan.policy
			next.Archive = "ag1-exam02"
			c.backups.policy.Store(&next)
			c.backups.from = time.Now().Add(time.Minute)
			c.backups.claimsFrom = time.Now().Add(time.Minute)
			c.backups.conflicted = true
		}

		c.w.mu.Unlock()

		if asks {
			return true
		}
	}

	return false
}

// The clone's first promotion gives it the higher epoch, so it keeps the archive and the original leaves.
func TestSlow_TwoClonesInOneArchiveGetNoMixedChain(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, takesSeconds)

	const cloned = firstBackups + 20*time.Second
	failover := []fault{{at: cloned + 90*time.Second, what: "kill", who: "primary"}}
	for i, c := range []struct {
		name    string
		faults  []fault
		without []string
		within  time.Duration
	}{
		{name: "at the next promotion", faults: failover, without: nil, within: 2 * time.Minute},
		{name: "by the periodic search", faults: nil, without: nil, within: 10 * time.Minute},
		{name: "without B2", faults: failover, without: []string{ag.RuleOneWriterPerArchive}, within: 10 * time.Minute},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			sample(t, i, 3)
			p := backupsWith(2, c.faults...)
			o := passwords(t)
			p.without = c.without
			synctest.Test(t, func(t *testing.T) {
				original := newCluster(newWorld(p.seed, false), p, o)
				// until it notices the clone, what it claims is wrong
				original.backups.claimsFrom = time.Now().Add(time.Hour)
				original.w.wg.Go(original.w.run)
				time.Sleep(cloned)
				clone := original.clone(p)
				clone.w.wg.Go(clone.w.run)

				noticed := original.leavesArchive(c.within)
				if noticed != (c.without == nil) {
					t.Errorf("the conflict was noticed: %t", noticed)
				}

				time.Sleep(90 * time.Second)

				for _, x := range []*cluster{original, clone} {
					if noticed {
						x.backups.examineArchive()
					}

					x.w.mu.Lock()
					x.kill()
					x.w.mu.Unlock()
					x.w.stop()

					if t.Log(x.backups.results); noticed &&
						(len(x.check.violations) > 0 || x.backups.results.refused > 0) {
						t.Error(x.check.violations)
					}
				}
			})
		})
	}
}
