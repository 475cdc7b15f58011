package images

import (
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// LastPrimary returns the replica that is the primary, or was last.
func LastPrimary(s *v1alpha1.SQLServerAvailabilityGroupStatus) string {
	if s.PrimaryReplica != "" {
		return s.PrimaryReplica
	}

	for _, h := range s.History {
		if h.Result == ag.ChangeDone {
			return h.To
		}
	}

	return ""
}

// VersionOf returns the version of a replica's server. If that does not respond, its instance manager may
// still know it.
func VersionOf(r *ag.Replica) string {
	if r.Local.Version == "" && r.Manager.Product != nil {
		return r.Manager.Product.Version
	}

	return r.Local.Version
}

// ForPrimary returns the image for a new pod of the last primary, or of an instance. A crash or an eviction must not
// take the step that waits for a person. restart is the restart request in progress for that pod, or nil.
func ForPrimary(s v1alpha1.ImageStatus, manual bool, restart *v1alpha1.Request) string {
	if s.Previous != "" && manual && (restart == nil || !restart.Upgrade) {
		return s.Previous
	}

	return s.Accepted
}

// AwaitsRestart says that a server without a replica to take over is upgraded only on request.
func AwaitsRestart(s v1alpha1.ImageStatus, namespace, name string) string {
	if s.Version == "" {
		return fmt.Sprintf("the version in image %s could not be checked, and an upgrade to a newer major version "+
			"cannot be undone. "+
			"To start that image: %s", s.Accepted, advice.For(namespace, name).Restart())
	}

	return fmt.Sprintf("the upgrade to %s cannot be undone. To start it: %s",
		ag.ProductName(s.Version), advice.For(namespace, name).Restart())
}

// Upgrade is what the versions in a group mean for its rollout.
type Upgrade struct {
	Group *v1alpha1.SQLServerAvailabilityGroup
	Image v1alpha1.ImageStatus
	// Images holds the image of each pod.
	Images   map[string]string
	Snapshot ag.Snapshot
	// Failing lists the replicas whose pods have a diagnosed fault.
	Failing []string
	// Operation is true while the primary changes. It needs the votes of all replicas.
	Operation bool
}

// Apply completes the facts of a rollout. outdated lists all outdated replicas, also those that wait for
// something else.
func (u Upgrade) Apply(f workload.RolloutFacts, outdated []string) workload.RolloutFacts {
	for i := range u.Snapshot.Replicas {
		if r := &u.Snapshot.Replicas[i]; r.Mode == ag.ModeAsynchronous {
			f.Asynchronous = append(f.Asynchronous, r.Name)
		}
	}

	if !u.Operation {
		f.Stranded = u.olderThanPrimary(outdated)
	}

	// A new replica starts with the primary's image, and is not ready until it is seeded.
	f.Broken = slices.DeleteFunc(slices.Clone(f.Broken), func(name string) bool {
		return u.Image.Previous != "" && u.Images[name] == u.Image.Previous && !slices.Contains(u.Failing, name)
	})
	f.Kept = u.awaitingPerson(f)

	return f
}

// olderThanPrimary returns those of the outdated replicas that run an older major version than the primary. They get no commits
// from it, so commits may be waiting for their upgrade.
func (u Upgrade) olderThanPrimary(outdated []string) []string {
	return slices.DeleteFunc(slices.Clone(outdated), func(name string) bool {
		r := u.Snapshot.Find(name)

		return r == nil || r.Mode == ag.ModeConfigurationOnly || r.Pod.Terminating || r.Local.Role == ag.RolePrimary ||
			u.Images[name] == u.Image.Accepted || !ag.NewerMajor(u.Group.Status.Version, r.Local.Version)
	})
}

// awaitingPerson returns the outdated replicas whose pods wait for a person, each with the reason and the command.
func (u Upgrade) awaitingPerson(f workload.RolloutFacts) map[string]string {
	g := u.Group
	kept := map[string]string{}
	for _, name := range f.Outdated {
		if r := u.Snapshot.Find(name); r != nil &&
			name != f.Holder &&
			u.Images[name] != u.Image.Accepted &&
			ag.NewerMajor(VersionOf(r), u.Image.Version) {
			kept[name] = fmt.Sprintf(
				"the volume of %s was upgraded to %s, and %s cannot open it. To rebuild the replica: %s",
				name, ag.ProductName(VersionOf(r)), ag.ProductName(u.Image.Version),
				advice.For(g.Namespace, g.Name).Reinit(name),
			)
		}
	}

	if !g.ManualMajorVersion() || !slices.Contains(f.Outdated, f.Holder) {
		return kept
	}

	switch next := u.Snapshot.Find(f.Successor); {
	case next.Upgrades(u.Snapshot.Find(f.Holder)):
		kept[f.Holder] = fmt.Sprintf(
			"the switchover to %s cannot be undone, and spec.rollout.majorVersion is Manual. To switch over: %s",
			ag.ProductName(next.Local.Version), advice.For(g.Namespace, g.Name).Failover(),
		)
	case f.Alone && u.Image.Previous != "" && !f.Allowed:
		kept[f.Holder] = AwaitsRestart(u.Image, g.Namespace, g.Name)
	}

	return kept
}
