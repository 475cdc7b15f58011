package resize

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/steps"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/rebuild"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/volumeflags"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// maxFillPercent is how much of a new PVC's size the data may take. A file system keeps up to 12% for itself, and the
// volume must not start at the 85% that raise StoragePressure.
const maxFillPercent = 70

// hintForInstance is the way to other volumes for a server that has no second replica.
const hintForInstance = "create a new instance as a standby with the new volumes, and cut over to it: " +
	"docs/tasks/storage.md#an-instance"

// refuseUnmovableServer refuses a server that has no replica to seed a new volume from, and flags that do not fit it.
func (o *Options) refuseUnmovableServer() error {
	switch {
	case o.Instance != nil:
		return exit.Errorf(exit.Refused, hintForInstance,
			"cannot give %s new volumes: it is a standalone instance, and no other replica has its data", o.Name)
	case change.DataReplicas(o.Group) == 1:
		return exit.Errorf(exit.Refused,
			"add a replica for the move: "+
				o.Command("scale", o.Name, "--replicas", fmt.Sprint(len(o.Group.Replicas())+1)),
			"cannot give %s new volumes: only one replica has its data", o.Name)
	case !o.Group.Status.InitializationComplete:
		return exit.Errorf(exit.Refused, o.Command("status", o.Name, "-w"), "%s is not initialized yet", o.Name)
	}

	if err := o.refuseMissingVolume(o.ServerSpec()); err != nil {
		return err
	}

	for _, volume := range o.resizedSpec(o.View).Storage.AllVolumes() {
		if err := volumeflags.CheckLimit(exit.Refused, volume); err != nil {
			return err
		}
	}

	return nil
}

// whyUnsettled returns why no replica may be rebuilt now, or "". It leaves out a replica whose rebuild has begun.
func (m *move) whyUnsettled(claims []replicaClaim) string {
	group := m.Group

	switch {
	case group.Status.ObservedGeneration != group.Generation:
		return "the operator has not seen the spec yet"
	case group.Status.PrimaryReplica == "":
		return "there is no primary"
	case change.Operation(group) != nil:
		return "the primary is changing"
	}

	begun := m.begunReplica(claims)
	for _, name := range group.ReplicaNames() {
		replica := cluster.StatusOf(group, name)
		switch {
		case name == begun:
		case !steps.CaughtUp(replica):
			return describeUnsynchronized(name, claims)
		case replica.Outdated:
			return name + " has yet to restart for another change"
		case group.Status.Authority != nil && slices.Contains(group.Status.Authority.Stale, name):
			return name + " may hold commits that no other replica has"
		}
	}

	return ""
}

// refuseFencedPrimary refuses to go on if the replica whose rebuild has begun has become the primary.
func (m *move) refuseFencedPrimary() error {
	primary := m.Group.Status.PrimaryReplica
	if primary == "" || rebuild.InProgress(m.Group) != primary {
		return nil
	}

	return exit.Errorf(exit.Refused, "unfence it: "+m.Command("fence off", m.Name, primary),
		"%s is fenced for a rebuild, but has become the primary", primary)
}

// refuseLossOnReplicas refuses to rebuild a replica that has anything which the others lack.
func (m *move) refuseLossOnReplicas(claims []replicaClaim) error {
	for _, replica := range m.replicasLeft(claims) {
		if authority := m.Group.Status.Authority; authority != nil && slices.Contains(authority.MayHoldMore, replica) {
			return exit.Errorf(exit.Refused, m.Command("status", m.Name)+" says how to save or give up those commits",
				"cannot rebuild %s: it may hold commits that no other replica has", replica)
		}

		// A rebuild that has begun checks this itself, and its error says how to unfence the replica.
		if why := change.WhyMayHaveOnlyIntactCopy(m.Group, replica); why != "" && m.begunReplica(claims) == "" {
			return exit.Errorf(exit.Refused, m.SuggestFailoverToIntactCopy(), "cannot rebuild %s: it %s", replica, why)
		}

		if outside := change.DatabasesOutsideGroupOn(m.Group, replica); len(outside) > 0 {
			return exit.Errorf(exit.Refused, "add them to the group, or back them up and drop them",
				"cannot rebuild %s: its databases outside the group would be lost: %s",
				replica, strings.Join(outside, ", "))
		}

		if err := m.series.CheckCertificates(replica); err != nil {
			return err
		}
	}

	return nil
}

// refuseOutages refuses a move that would stop writes for the time of a rebuild, or that needs a switchover which no
// replica can take. During a rebuild the status says little about later steps, so each of those is checked in its turn.
func (m *move) refuseOutages(claims []replicaClaim) error {
	if m.begunReplica(claims) != "" {
		return nil
	}

	replicas := m.replicasLeft(claims)
	primary := m.Group.Status.PrimaryReplica
	if slices.Contains(replicas, primary) && m.Group.SynchronousReplica(primary) == "" {
		return exit.Errorf(exit.Refused, "set availabilityMode: SynchronousCommit on a secondary for the move",
			"cannot rebuild %s: it is the primary, and no synchronous replica can take over", primary)
	}

	for _, replica := range replicas {
		if err := m.RefuseStopOfWrites("rebuild "+replica, change.EffectOfStopping(m.Group, replica)); err != nil {
			return err
		}
	}

	return nil
}

// refuseMissingClasses refuses a new PVC whose StorageClass does not exist, or cannot be read.
func (m *move) refuseMissingClasses(ctx context.Context) error {
	missing, err := m.FindMissingClass(ctx, m.storage.AllVolumes()...)
	if missing == "" {
		return err
	}

	return exit.Errorf(exit.Refused, m.Factory.Program().Kubectl("get storageclass"),
		"cannot resize: StorageClass %s does not exist", missing)
}

// checkDataFits refuses a new volume that is too small for what the primary has on its volume of that kind, since
// every replica can become the primary. It returns a phrase for each kind of volume that it has checked.
func (m *move) checkDataFits(ctx context.Context, claims []replicaClaim) (findings []string, err error) {
	replaced := slices.DeleteFunc(replacedClaims(claims), func(claim replicaClaim) bool {
		return m.isProvenByPrimary(claim, claims)
	})
	if len(replaced) == 0 {
		return nil, nil
	}

	managers, err := backups.Managers(&m.Call)
	if err != nil {
		return nil, err
	}

	primary := m.Group.Status.PrimaryReplica
	answer := cluster.AskManagers(ctx, managers, m.Namespace, []string{primary})[primary]
	if answer.Err != nil {
		return nil, exit.Errorf(exit.Refused, m.Command("check", m.Name),
			"cannot check that the data fits: %s does not report its volumes: %s",
			primary, status.ShortError(answer.Err))
	}

	for _, claim := range replaced {
		kind := claim.wanted.Kind

		i := slices.IndexFunc(answer.Report.Volumes, func(use ag.VolumeUse) bool { return use.Kind == string(kind) })
		if i < 0 {
			return nil, exit.Errorf(exit.Refused, m.Command("status", m.Name),
				"cannot check that the data fits: %s has not measured its %s volume", primary, kind)
		}

		use := answer.Report.Volumes[i]
		size := m.newSize(claim, claims)
		if use.UsedBytes*100 > size.Value()*maxFillPercent {
			return nil, m.explainMisfit(use, size, claims)
		}

		finding := fmt.Sprintf("%s of %s in %s", humanize.Size(use.UsedBytes), kind, &size)
		if !slices.Contains(findings, finding) {
			findings = append(findings, finding)
		}
	}

	return findings, nil
}

// isProvenByPrimary reports whether the primary already runs on a PVC as requested, and no larger than the one that
// replaces old. Its measurement could then only mislead, as it does on a shared file system.
func (m *move) isProvenByPrimary(old replicaClaim, claims []replicaClaim) bool {
	name := old.wanted.Kind.ClaimName(m.Group.Status.PrimaryReplica)
	newSize := m.newSize(old, claims)

	return slices.ContainsFunc(claims, func(claim replicaClaim) bool {
		return claim.Name == name && !claim.isOutdated() && newSize.Cmp(claim.size()) >= 0
	})
}

// explainMisfit returns the refusal for a volume of the primary that holds too much for a new volume of this size.
func (m *move) explainMisfit(use ag.VolumeUse, size resource.Quantity, claims []replicaClaim) error {
	primary := m.Group.Status.PrimaryReplica
	kind := v1alpha1.VolumeKind(use.Kind)

	const gib = 1 << 30
	neededGiB := (use.UsedBytes*100/maxFillPercent + gib) / gib

	// A provisioner such as local-path hands out a directory, so the measurement is that of the node's whole disk.
	sharesFileSystem := slices.ContainsFunc(claims, func(claim replicaClaim) bool {
		claimBytes := max(claim.Spec.Resources.Requests.Storage().Value(), claim.Status.Capacity.Storage().Value())

		return claim.Name == kind.ClaimName(primary) && use.TotalBytes > claimBytes+claimBytes/10
	})
	if sharesFileSystem {
		return exit.Errorf(exit.Refused,
			fmt.Sprintf("use at least --%s %dGi, which holds all of that; or check the sizes yourself, and rebuild "+
				"one replica at a time: docs/tasks/storage.md#from-a-nodes-directory", kind.SizeFlag(), neededGiB),
			"cannot check that the data fits: the %s volume of %s shares a file system, of which %s are used",
			kind, primary, humanize.Size(use.UsedBytes))
	}

	return exit.Errorf(exit.Refused,
		fmt.Sprintf("use at least --%s %dGi, or release free space with DBCC SHRINKFILE", kind.SizeFlag(), neededGiB),
		"the data does not fit: the %s volume of %s holds %s, which is over %d%% of %s",
		kind, primary, humanize.Size(use.UsedBytes), maxFillPercent, &size)
}
