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

// describeDamage describes the databases of a secondary that are SUSPECT or have damaged pages, or
// returns "". replica may be nil.
func describeDamage(f GroupFacts, replica *ag.Replica) string {
	if replica == nil || replica.Local.Role != ag.RoleSecondary || !f.Writes().PrimaryUp() {
		return ""
	}

	var found []string
	for _, db := range replica.Local.Databases {
		hasDamagedPages := slices.ContainsFunc(replica.Manager.DamagedDatabases, func(x ag.DamagedDatabase) bool {
			return strings.EqualFold(x.Name, db.Name)
		})
		switch {
		case len(found) == maxDamaged: // the message names no more
		case db.State == ag.DatabaseSuspect:
			found = append(found, "database "+db.Name+" is SUSPECT")
		case hasDamagedPages:
			found = append(found, "database "+db.Name+" has damaged pages (msdb.dbo.suspect_pages)")
		}
	}

	if len(found) == 0 {
		return ""
	}

	return fmt.Sprintf(
		"%s. Check the disk, and that the primary's copy is intact. Then rebuild the replica on a new volume: %s",
		strings.Join(found, ", "), advice.For(f.Group.Namespace, f.Group.Name).Reinit(replica.Name),
	)
}

// maxDamaged is the number of damaged databases that a message names for one replica.
const maxDamaged = 3

// withVolumes puts the lost and damaged volumes that need a person before the other causes of RecoveryBlocked.
func withVolumes(f GroupFacts, others Verdict) Verdict {
	var lost, damaged []scope.Problem
	for _, name := range f.Scope.Server.Replicas {
		loss := f.Scope.Lost[name]
		text := volumeMessage(f, name)

		switch {
		case loss != nil && loss.Blocked:
			lost = append(lost, scope.Problem{Reason: v1alpha1.ReasonVolumeLost, Replica: name, Message: text})
		case loss == nil && text != "":
			damaged = append(damaged, scope.Problem{Reason: v1alpha1.ReasonVolumeDamaged, Replica: name, Message: text})
		}
	}

	problems := slices.Concat(lost, damaged)
	if len(problems) == 0 {
		// Nothing is known about lost volumes until this process has run the phases, so the stored verdict stays.
		stored := FindCondition(f.Group.Status.Conditions, v1alpha1.ConditionRecoveryBlocked)
		if f.Unchecked && stored.Reason == v1alpha1.ReasonVolumeLost {
			return trueVerdict(stored.Reason, stored.Message)
		}

		return others
	}

	if others.reason != v1alpha1.ReasonNotBlocked {
		problems = append(problems, scope.Problem{Message: others.message})
	}

	return trueVerdict(problems[0].Reason, scope.ProblemText(problems))
}

// withMissingCopies corrects the verdict for FailoverBlocked of a group without a primary whose replicas
// have lost their volumes.
func withMissingCopies(f GroupFacts, verdict Verdict) Verdict {
	if !f.Initialized() || f.Writes().PrimaryUp() {
		return verdict
	}

	var missing []string
	replicasWithData := 0
	for i := range f.Report.Snapshot.Replicas {
		switch replica := &f.Report.Snapshot.Replicas[i]; {
		case replica.Mode == ag.ModeConfigurationOnly: // a witness never has databases
		case !hasNoDatabases(replica):
			replicasWithData++
		case f.Report.Authority.CommitRule.Has(replica.Name):
			missing = append(missing, replica.Name)
		}
	}

	switch {
	case replicasWithData == 0:
		return trueVerdict(v1alpha1.ReasonVolumeLost, fmt.Sprintf(
			"no copy of %s is left: every replica has lost its volume. %s",
			f.Group.Name, scope.RestoreAdvice(f.Scope.Server),
		))
	case len(missing) > 0 && verdict.reason == v1alpha1.ReasonNotEnoughAnswers:
		verdict.message = fmt.Sprintf("the volume of %s is missing and may hold newer commits; %s",
			humanize.Names(missing), verdict.message)
	}

	return verdict
}

// hasNoDatabases reports whether a replica is known to have no databases: its server is blank, or its volume
// is gone and no server responds.
func hasNoDatabases(replica *ag.Replica) bool {
	if agops.IsBlank(replica) {
		return true
	}

	// A PVC that is being deleted stays as long as a pod on a node holds it.
	stillMounted := replica.Pod.VolumeLoss == ag.VolumeDeleting && replica.Pod.Node != "" && !replica.Pod.Terminating
	volumeGone := replica.Pod.VolumeLoss != ag.VolumePresent && !stillMounted

	return volumeGone && replica.Local.Reach != ag.ReachOK
}

// lossText returns the words that follow the name of a replica with a lost volume in a message.
func lossText(l *scope.LostVolume) string {
	if l.Loss() == ag.VolumeDeleting {
		return "has a volume that is being deleted"
	}

	return "has lost its volume"
}
