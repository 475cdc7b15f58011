package status

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// volumeMessage returns what is wrong with a replica's volume, or "".
func volumeMessage(f GroupFacts, replica string) string {
	if lost := f.Scope.Lost[replica]; lost != nil {
		return lost.Message()
	}

	if f.Report == nil {
		return ""
	}

	return describeDamage(f, f.Report.Snapshot.Find(replica))
}

// describeDamage describes the databases of a secondary that are SUSPECT or have damaged pages, or returns "". r may be nil.
func describeDamage(f GroupFacts, r *ag.Replica) string {
	if r == nil || r.Local.Role != ag.RoleSecondary || !f.Writes().PrimaryUp() {
		return ""
	}

	var found []string
	for _, d := range r.Local.Databases {
		i := slices.IndexFunc(r.Manager.Damaged, func(x ag.DamagedDatabase) bool {
			return strings.EqualFold(x.Name, d.Name)
		})
		switch {
		case len(found) == maxDamaged:
		case d.State == ag.DatabaseSuspect:
			found = append(found, "database "+d.Name+" is SUSPECT")
		case i >= 0:
			found = append(found, "database "+d.Name+" has damaged pages (msdb.dbo.suspect_pages)")
		}
	}

	if len(found) == 0 {
		return ""
	}

	return fmt.Sprintf(
		"%s. Check the disk, and that the primary's copy is intact. Then rebuild the replica on a new volume: %s",
		strings.Join(found, ", "), advice.For(f.Group.Namespace, f.Group.Name).Reinit(r.Name),
	)
}

// maxDamaged is the number of damaged databases that a message names for one replica.
const maxDamaged = 3

// withVolumes puts the lost and damaged volumes that need a person before the other causes of RecoveryBlocked.
func withVolumes(f GroupFacts, others Verdict) Verdict {
	var lost, damaged []scope.Problem
	for _, name := range f.Scope.Server.Replicas {
		switch l, text := f.Scope.Lost[name], volumeMessage(f, name); {
		case l != nil && l.Blocked:
			lost = append(lost, scope.Problem{Reason: v1alpha1.ReasonVolumeLost, Replica: name, Message: text})
		case l == nil && text != "":
			damaged = append(damaged, scope.Problem{Reason: v1alpha1.ReasonVolumeDamaged, Replica: name, Message: text})
		}
	}

	all := slices.Concat(lost, damaged)
	if len(all) == 0 {
		// Until the first upkeep of this process nothing is known about lost volumes.
		if was := FindCondition(f.Group.Status.Conditions, v1alpha1.ConditionRecoveryBlocked); f.Unchecked &&
			was.Reason == v1alpha1.ReasonVolumeLost {
			return trueVerdict(was.Reason, was.Message)
		}

		return others
	}

	if others.reason != v1alpha1.ReasonNotBlocked {
		all = append(all, scope.Problem{Message: others.message})
	}

	return trueVerdict(all[0].Reason, scope.ProblemText(all))
}

// withMissingCopies corrects the verdict for FailoverBlocked of a group without a primary whose replicas
// have lost their volumes.
func withMissingCopies(f GroupFacts, v Verdict) Verdict {
	if !f.Initialized() || f.Writes().PrimaryUp() {
		return v
	}

	var missing []string
	copies := 0
	for i := range f.Report.Snapshot.Replicas {
		switch r := &f.Report.Snapshot.Replicas[i]; {
		case r.Mode == ag.ModeConfigurationOnly:
		case !hasNoDatabases(r):
			copies++
		case f.Report.Authority.Rule.Has(r.Name):
			missing = append(missing, r.Name)
		}
	}

	switch {
	case copies == 0:
		return trueVerdict(v1alpha1.ReasonVolumeLost, fmt.Sprintf(
			"no copy of %s is left: every replica has lost its volume. %s",
			f.Group.Name, scope.RestoreAdvice(f.Scope.Server),
		))
	case len(missing) > 0 && v.reason == v1alpha1.ReasonNotEnoughAnswers:
		v.message = fmt.Sprintf("the volume of %s is missing and may hold newer commits; %s",
			humanize.Names(missing), v.message)
	}

	return v
}

// hasNoDatabases reports whether a replica is known to have no databases: its server is blank, or its volume
// is gone and no server responds.
func hasNoDatabases(r *ag.Replica) bool {
	held := r.Pod.VolumeLoss == ag.VolumeDeleting && r.Pod.Node != "" && !r.Pod.Terminating
	return agops.Blank(r) || (r.Pod.VolumeLoss != ag.VolumePresent && r.Local.Reach != ag.ReachOK && !held)
}

// lossText is the predicate of a sentence about a replica with a lost volume.
func lossText(l *scope.LostVolume) string {
	if l.Loss() == ag.VolumeDeleting {
		return "has a volume that is being deleted"
	}

	return "has lost its volume"
}
