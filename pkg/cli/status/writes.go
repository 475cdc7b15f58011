package status

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// setWritesFromCondition sets the availability of writes from the condition Available. Only the operator can confirm that writes work,
// because a server reports the role PRIMARY even while no commit succeeds.
func (d *Document) setWritesFromCondition(in Input) {
	st := &in.Group.Status

	c := meta.FindStatusCondition(st.Conditions, v1alpha1.ConditionAvailable)
	if c == nil {
		return
	}

	d.Writable = c.Status == metav1.ConditionTrue
	if c.Status == metav1.ConditionUnknown {
		d.setWritesFromReports(in)
	}

	if d.Writable || !d.WritesKnown || !st.InitializationComplete {
		return
	}

	since := c.LastTransitionTime.Time // an earlier operator records no outages
	if o := st.OngoingOutage(); o != nil {
		since = o.StartedAt.Time
	}

	down := max(0, in.Now.Sub(since).Seconds())
	d.WritesDownSeconds = &down
}

// setWritesFromReports sets the availability of writes without the operator's confirmation. The servers' reports can prove that
// writes are down, but not that they work.
func (d *Document) setWritesFromReports(in Input) {
	p := primaryReport(in.Reports)
	d.primaryUp = p != nil && p.Problem == "" && len(p.Unusable) == 0 && commitFacts(p).Refusal() == ""
	// List does not ask the managers
	d.Writable = false
	d.WritesKnown = in.Reports != nil && !d.primaryUp
}

// commitFacts extracts from a primary's report what decides whether commits succeed. A copy whose state is unknown
// counts as synchronized.
func commitFacts(p *managerapi.Report) ag.CommitFacts {
	own := p.CopiesOf(p.Replica)
	f := ag.CommitFacts{
		Databases:    len(own),
		LeaseExpired: p.LeaseRemainingSeconds != nil && *p.LeaseRemainingSeconds <= 0,
		Synchronized: len(p.Copies),
	}
	if p.RequiredToCommit != nil {
		f.Required = int(*p.RequiredToCommit)
	}

	for _, db := range own {
		synchronized := 0
		for _, c := range p.Copies {
			if c.Replica != p.Replica &&
				c.Database == db.Database &&
				(c.Sync == ag.SyncSynchronized || c.Sync == ag.SyncUnknown) {
				synchronized++
			}
		}

		f.Synchronized = min(f.Synchronized, synchronized)
	}

	return f
}
