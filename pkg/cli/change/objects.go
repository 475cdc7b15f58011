package change

import (
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// AddLeftBehind adds to a plan what a switchover leaves behind: databases, logins and jobs that the next primary lacks,
// and running jobs that are interrupted.
func (c *Call) AddLeftBehind(p *Plan) {
	g := c.Group
	if left := LeftBehind(g); left != "" {
		p.Add("missing", "%s; add them first: %s", left, c.Command("database add", g.Name, "DATABASE"))
	}

	if left := ObjectsBehind(g); left != "" {
		p.Add("differs", "%s", left)
	}

	if c := meta.FindStatusCondition(g.Status.Conditions, v1alpha1.ConditionEncryptionKeysInSync); c != nil &&
		c.Status == metav1.ConditionFalse {
		p.Add("keys", "%s", c.Message)
	}

	if jobs := CutOff(g); jobs != "" {
		p.Add("jobs", "%s", jobs)
	}
}

// AddMove adds what a rollout does to writes and, if it moves the primary, what stays behind. named is true if the user
// has named the primary, which then moves at once.
func (c *Call) AddMove(ctx context.Context, p *Plan, named bool) {
	p.Add("effect", "%s", c.MoveEffect())

	primary := c.Group.Status.PrimaryReplica
	if c.Group.RestartsInPlace(primary) != "" {
		return
	}

	if targets := Judge(c.Group, primary).Successors; named {
		c.AddOutage(ctx, p, targets...)
	} else {
		c.addRolloutOutage(ctx, p, targets)
	}

	c.AddLeftBehind(p)
}

// LeftBehind names the databases that are on the primary only, so that the next one does not have them.
func LeftBehind(g *v1alpha1.SQLServerAvailabilityGroup) string {
	var names []string
	for _, d := range g.Status.OutsideDatabases {
		if !slices.Contains([]string{
			v1alpha1.ReasonJoining, v1alpha1.ReasonInitFailed, v1alpha1.ReasonStranded, v1alpha1.ReasonDropped,
			v1alpha1.ReasonHistoryUnknown,
		}, d.Reason) {
			names = append(names, d.Name)
		}
	}

	if len(names) == 0 {
		return ""
	}

	primary := g.Status.PrimaryReplica
	if primary == "" {
		primary = "the last primary"
	}

	return "databases that stay on " + primary + ": " + strings.Join(names, ", ")
}

// OutsideOn names the databases that a replica has outside the group.
func OutsideOn(g *v1alpha1.SQLServerAvailabilityGroup, replica string) []string {
	var names []string
	for _, d := range g.Status.OutsideDatabases {
		if slices.Contains(d.Replicas, replica) {
			names = append(names, d.Name)
		}
	}

	return names
}

// RestoredOn names the databases that were restored on one replica to be looked at. The group's status leaves them out.
func (c *Call) RestoredOn(ctx context.Context, replica string) (names []string) {
	var all v1alpha1.SQLServerDatabaseList
	if ListObjects(ctx, c.Client, c.Namespace, "databases", &all) != nil {
		return []string{"any that were restored there, which cannot be listed"}
	}

	for i := range all.Items {
		d := &all.Items[i]
		r := all.Items[i].Status.Restore
		if d.Spec.ServerRef.Name == c.Name &&
			r != nil &&
			r.Beside &&
			r.Replica == replica &&
			d.Spec.JoinMode == v1alpha1.JoinManual {
			names = append(names, d.DatabaseName())
		}
	}

	return names
}

// CutOff names the jobs that a switchover interrupts.
func CutOff(g *v1alpha1.SQLServerAvailabilityGroup) string {
	if g.Status.RunningJobs == nil {
		return ""
	}

	return "running on " + g.Status.RunningJobs.Replica + ", and interrupted if they use its databases: " +
		strings.Join(g.Status.RunningJobs.Names, ", ")
}

// ObjectsBehind describes the logins and jobs that differ between replicas, which the next primary may
// lack. It returns "" if none is known.
func ObjectsBehind(g *v1alpha1.SQLServerAvailabilityGroup) string {
	switch c := Condition(g, v1alpha1.ConditionServerObjectsInSync); {
	case c.Status == metav1.ConditionFalse:
		return c.Message
	case c.Reason == v1alpha1.ReasonManagerOutdated && g.Status.PrimaryReplica != "":
		return c.Message + ": a login that exists only on " + g.Status.PrimaryReplica +
			" fails after the switchover (Msg 18456). " +
			"First create such logins on the other replicas, with the same SID and password, or switch back to " +
			g.Status.PrimaryReplica +
			" after its restart, which copies them"
	}

	return ""
}
