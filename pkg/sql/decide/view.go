package decide

import (
	"sort"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// view is the input in a fixed order with what is often asked of it.
type view struct {
	input     Input
	now       time.Time
	snapshot  ag.Snapshot
	authority ag.Authority
	policy    ag.Policy
	// timing is the longest timing of all that may hold a write lease, timings those of managers
	// that run with a longer one than the policy's.
	timing         ag.Timing
	managerTimings []ag.RunTiming
	watch          ag.Watch
}

// newView copies the input and orders it, so that the order in which replicas were
// observed changes nothing.
func newView(in Input) *view {
	v := &view{input: in, now: in.Now, authority: in.Authority.Clone(), policy: in.Policy}
	v.snapshot = in.Snapshot
	v.snapshot.Replicas = append([]ag.Replica(nil), in.Snapshot.Replicas...)
	sort.SliceStable(v.snapshot.Replicas, func(i, j int) bool {
		a := v.snapshot.Replicas[i]
		b := v.snapshot.Replicas[j]
		if a.Ordinal != b.Ordinal {
			return a.Ordinal < b.Ordinal
		}

		return a.Name < b.Name
	})

	for i := range v.snapshot.Replicas {
		v.snapshot.Replicas[i].Local.Databases = sortedDatabases(v.snapshot.Replicas[i].Local.Databases)
		if r := v.snapshot.Replicas[i].Remote; r != nil {
			c := *r
			c.Databases = sortedDatabases(r.Databases)
			v.snapshot.Replicas[i].Remote = &c
		}
	}

	v.policy.Replicas = append([]ag.ReplicaPolicy(nil), in.Policy.Replicas...)
	sort.SliceStable(v.policy.Replicas, func(i, j int) bool {
		return v.policy.Replicas[i].Ordinal < v.policy.Replicas[j].Ordinal
	})
	v.managerTimings = v.longerTimings()
	v.timing = v.longestTiming()
	v.watch = v.updateWatch()
	v.trackSeals()
	v.trackPromotion()

	return v
}

// omits tells whether a rule is left out, as it is in proofs that it is needed.
func (v *view) omits(rule string) bool { return v.input.Omit.Has(rule) }

func sortedDatabases(in []ag.Database) []ag.Database {
	out := append([]ag.Database(nil), in...)
	sort.SliceStable(out, func(i, j int) bool { return out[i].Name < out[j].Name })

	return out
}
