package decide

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ServedDatabases returns the databases of the holder that have as many synchronized secondaries as their commits need.
// Like Writes, the result is only reported.
func (p Pass) ServedDatabases() []string {
	primary := p.Snapshot.Find(p.Holder())
	if primary == nil {
		return nil
	}

	facts, _ := p.commitFactsOf(primary)

	var served []string
	for _, db := range primary.Local.Databases {
		if p.countSynchronized(db.Name)-p.countAbsentCopies(db.Name) >= facts.Required {
			served = append(served, db.Name)
		}
	}

	return served
}

// countAbsentCopies counts the connected synchronous secondaries that are known to have no copy of the database.
func (p Pass) countAbsentCopies(database string) int {
	count := 0
	for i := range p.Snapshot.Replicas {
		replica := &p.Snapshot.Replicas[i]
		if replica.Mode != ag.ModeSynchronous || !isConnectedToPrimary(replica) || !isReachable(replica) {
			continue
		}

		isShown := findDatabase(replica.SeenByPrimary.Databases, database) != nil
		if !isShown && findDatabase(replica.Local.Databases, database) == nil {
			count++
		}
	}

	return count
}

// WritesTo is like Writes, but ignores whether databases other than the given ones have their secondaries.
func (p Pass) WritesTo(databases []string) ag.Writes {
	p.Snapshot.Replicas = slices.Clone(p.Snapshot.Replicas)

	primary := p.Snapshot.Find(p.Holder())
	isIgnored := func(db ag.Database) bool { return !db.NotOnline() && !slices.Contains(databases, db.Name) }

	if primary != nil && slices.ContainsFunc(primary.Local.Databases, isIgnored) {
		primary.Local.Databases = slices.DeleteFunc(slices.Clone(primary.Local.Databases), isIgnored)
		p.Decision.Blocks = WithoutCommitWaits(p.Decision.Blocks)
	}

	return p.Writes()
}

// WithoutCommitWaits returns a copy of the blocks without those that say that some database lacks its secondaries.
func WithoutCommitWaits(blocks []ag.Block) []ag.Block {
	isCommitWait := func(block ag.Block) bool { return block.Reason == ag.ReasonCommitsWait }

	return slices.DeleteFunc(slices.Clone(blocks), isCommitWait)
}
