package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/ignoredsettings"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// commitPendingLimit is how long a configuration commit may wait for its quorum before a condition reports it.
const commitPendingLimit = time.Minute

// Verdict is the status, reason and message of a condition, without its type, time and generation.
type Verdict struct {
	status  metav1.ConditionStatus
	reason  string
	message string
}

func trueVerdict(reason, message string) Verdict {
	return Verdict{status: metav1.ConditionTrue, reason: reason, message: message}
}

func falseVerdict(reason, message string) Verdict {
	return Verdict{status: metav1.ConditionFalse, reason: reason, message: message}
}

func unknownVerdict(reason, message string) Verdict {
	return Verdict{status: metav1.ConditionUnknown, reason: reason, message: message}
}

// groupConditions returns the verdicts for a group, by condition type. A condition without a verdict keeps its previous
// value, except that withdrawUnchecked turns some from True to Unknown.
func groupConditions(f GroupFacts) map[string]Verdict {
	out := map[string]Verdict{
		v1alpha1.ConditionConfigured:      judgeConfigured(f.Scope, f.Err),
		v1alpha1.ConditionStorageResizing: judgeStorageResizing(f.Scope),
		v1alpha1.ConditionRollingChange:   judgeRollingChange(f),
	}
	addImage(out, f.Scope, f.Group.Status.Conditions)

	if v, told := judgeDefinitionOutdated(f.Scope, f.Group.Status.Conditions); told {
		out[v1alpha1.ConditionDefinitionOutdated] = v
	}

	if v, told := judgeSettingsIgnored(append(
		ignoredsettings.OfGroup(f.Group, f.Scope.Running()), healthCheckStaysOn(f)...,
	)); told {
		out[v1alpha1.ConditionSettingsIgnored] = v
	}

	if f.Report == nil {
		if f.Initialized() {
			if meta.IsStatusConditionTrue(f.Group.Status.Conditions, v1alpha1.ConditionAvailable) {
				out[v1alpha1.ConditionAvailable] = judgeAvailable(f) // Available must not stay True without a check
			}

			if f.fencesUnreadable() {
				out[v1alpha1.ConditionHealthy] = unknownVerdict(v1alpha1.ReasonNotChecked, notCheckedText(f.Err))
				out[v1alpha1.ConditionFailoverReady] = falseVerdict(v1alpha1.ReasonInvalidAnnotation,
					"no replica is promoted until the annotation "+v1alpha1.AnnotationFenced+" is readable")
			}

			withdrawUnchecked(out, f.Group.Status.Conditions, f.Now, "the servers could not be checked",
				append(primaryConditions(), v1alpha1.ConditionHealthy, v1alpha1.ConditionFailoverReady,
					v1alpha1.ConditionEncryptionKeysInSync)...)

			return out
		}

		for _, t := range []string{
			v1alpha1.ConditionAvailable, v1alpha1.ConditionHealthy, v1alpha1.ConditionFailoverReady,
		} {
			out[t] = falseVerdict(v1alpha1.ReasonNotInitialized, "the availability group does not exist yet")
		}

		for _, t := range []string{
			v1alpha1.ConditionFailoverBlocked, v1alpha1.ConditionRecoveryBlocked, v1alpha1.ConditionBootstrapFailed,
			v1alpha1.ConditionPrimaryCutOff, v1alpha1.ConditionConfigurationCommitPending,
		} {
			out[t] = falseVerdict(v1alpha1.ReasonNotInitialized, "the availability group does not exist yet")
		}

		out[v1alpha1.ConditionDatabasesReady] = judgeDatabasesReady(f)

		return out
	}

	out[v1alpha1.ConditionBootstrapFailed] = judgeBootstrapFailed(f)
	out[v1alpha1.ConditionAvailable] = judgeAvailable(f)
	out[v1alpha1.ConditionHealthy] = withLagging(f, judgeHealthy(f))
	out[v1alpha1.ConditionFailoverReady] = judgeFailoverReady(f)
	out[v1alpha1.ConditionFailoverBlocked] = withMissingCopies(f, judgeFailoverBlocked(f))
	out[v1alpha1.ConditionRecoveryBlocked] = withVolumes(f, judgeRecoveryBlocked(f))

	out[v1alpha1.ConditionPrimaryCutOff] = judgePrimaryCutOff(f)
	out[v1alpha1.ConditionConfigurationCommitPending] = judgeCommitPending(f)
	if v, known := judgeDatabasesReadyIfKnown(f); known {
		out[v1alpha1.ConditionDatabasesReady] = v
	}

	if v, known := judgeDatabasesJoined(f); known {
		out[v1alpha1.ConditionDatabasesJoined] = v
	}

	if v, known := judgeLogsBackedUp(f); known {
		out[v1alpha1.ConditionLogsBackedUp] = v
	}

	if v, known := judgeDatabasesBackedUp(f); known {
		out[v1alpha1.ConditionDatabasesBackedUp] = v
	}

	if v, known := judgeUsersHaveLogins(f); known {
		out[v1alpha1.ConditionUsersHaveLogins] = v
	}

	if v, told := judgeEncryptionKeysInSync(f); told {
		out[v1alpha1.ConditionEncryptionKeysInSync] = v
	}

	if v, known := judgeServerObjectsInSync(f); known && f.Initialized() && !mustKeepDifference(f, v, out) {
		out[v1alpha1.ConditionServerObjectsInSync] = v
	}

	withdrawUnchecked(out, f.Group.Status.Conditions, f.Now, notReportedText(f.Holder()), primaryConditions()...)

	return out
}

// judgeDatabasesReadyIfKnown returns the verdict for DatabasesReady, and whether it is known. A True condition does not turn
// False while a replica is unreachable, because its databases cannot be checked.
func judgeDatabasesReadyIfKnown(f GroupFacts) (Verdict, bool) {
	v := judgeDatabasesReady(f)
	was := FindCondition(f.Group.Status.Conditions, v1alpha1.ConditionDatabasesReady).Status
	if v.status == metav1.ConditionTrue || was != metav1.ConditionTrue {
		return v, true
	}

	for _, r := range f.Report.Snapshot.Replicas {
		if r.Local.Reach != ag.ReachOK {
			return v, false
		}
	}

	return v, true
}

// judgeSettingsIgnored returns the verdict that lists the settings without effect. If there are none it returns false, and
// the resource does not have the condition.
func judgeSettingsIgnored(settings []string) (Verdict, bool) {
	return trueVerdict(v1alpha1.ReasonSettingsIgnored, strings.Join(settings, "; ")), len(settings) > 0
}

func judgeConfigured(sc *scope.Scope, err error) Verdict {
	if len(sc.Problems) > 0 {
		problems := sc.Problems
		if err != nil {
			problems = append(slices.Clone(problems), scope.Problem{Message: err.Error()})
		}

		return falseVerdict(problems[0].Reason, scope.ProblemText(problems))
	}

	if err != nil {
		return falseVerdict(v1alpha1.ReasonControllerError, scope.ProblemText([]scope.Problem{{Message: err.Error()}}))
	}

	if sc.SAPasswordFlaw != "" {
		return trueVerdict(v1alpha1.ReasonInvisibleCharacter, sc.SAPasswordFlaw)
	}

	return trueVerdict(v1alpha1.ReasonAsExpected, "all objects and settings in the spec are available")
}

func judgeStorageResizing(sc *scope.Scope) Verdict {
	switch {
	case len(sc.CannotGrow) > 0 && sc.CannotGrow[0].Reason == v1alpha1.ReasonExpansionUnsupported:
		return falseVerdict(v1alpha1.ReasonExpansionUnsupported, scope.ProblemText(sc.CannotGrow))
	case len(sc.Remount) > 0 && sc.Window.Scheduled != "":
		return trueVerdict(v1alpha1.ReasonRestartScheduled, sc.Window.Scheduled)
	case len(sc.Growing) > 0:
		message := "volumes are growing: " + strings.Join(sc.Growing, ", ")
		if len(sc.CannotGrow) > 0 {
			message += "; " + scope.ProblemText(sc.CannotGrow)
		}

		return trueVerdict(v1alpha1.ReasonResizeInProgress, message)
	}

	return falseVerdict(v1alpha1.ReasonResizeComplete,
		cmp.Or(strings.Join(sc.VolumeRemarks, "; "), "every volume has the size in the spec"))
}

// judgeRollingChange returns the verdict for RollingChange. A rollout lasts until all pods are updated and the group
// is healthy again.
func judgeRollingChange(f GroupFacts) Verdict {
	if v, scaling := judgeScaling(f); scaling {
		return v
	}

	if len(f.Scope.Outdated) == 0 {
		if v1alpha1.RollingOut(FindCondition(f.Group.Status.Conditions, v1alpha1.ConditionRollingChange)) &&
			f.Report != nil {
			if v := judgeHealthy(f); v.reason != v1alpha1.ReasonAllGood {
				return trueVerdict(v1alpha1.ReasonRolloutInProgress, "all pods are updated; waiting because "+v.message)
			}
		}

		return falseVerdict(v1alpha1.ReasonRolloutComplete, "every pod is up to date with the spec")
	}

	message := fmt.Sprintf("%d of %d pods updated; remaining: %s", len(f.Scope.Server.Replicas)-len(f.Scope.Outdated),
		len(f.Scope.Server.Replicas), strings.Join(f.Scope.Outdated, ", ")) + blockedWritesWarning(f.Group)
	switch {
	case f.Scope.Paused:
		return trueVerdict(v1alpha1.ReasonRolloutWaits, message+"; the group is paused")
	case f.Scope.PauseAsked:
		return trueVerdict(v1alpha1.ReasonRolloutInProgress, message+"; the pause begins when the stopped replica is back")
	case f.Scope.Next != "":
		return trueVerdict(v1alpha1.ReasonRolloutInProgress, message+"; "+f.Scope.Next+" is being replaced")
	case f.Scope.Waits != "":
		return trueVerdict(v1alpha1.ReasonRolloutWaits, message+"; waiting because "+f.Scope.Waits)
	}

	return trueVerdict(v1alpha1.ReasonRolloutInProgress, message)
}

func judgeBootstrapFailed(f GroupFacts) Verdict {
	if s := f.bootstrapFailure(); s != nil {
		return trueVerdict(v1alpha1.ReasonBootstrapAttemptsUsedUp, fmt.Sprintf(
			"%s failed %d times, the last time with: %s. Remove the cause, then start again: %s",
			s.Step, s.Attempts, s.LastError,
			advice.On(f.Group.Namespace, "sqlag", f.Group.Name).Request(
				v1alpha1.AnnotationRequest, "again-1", string(v1alpha1.RequestRebootstrap),
			)))
	}

	if v, failed := judgeFailedJoins(f); failed {
		return v
	}

	return falseVerdict(v1alpha1.ReasonAsExpected, "creating the availability group has not failed")
}

// creationVerdict returns the verdict for a group that is not initialized yet. It names anything that blocks the
// creation until a person acts.
func creationVerdict(f GroupFacts) Verdict {
	if blocks := f.setupBlocks(); len(blocks) > 0 && f.bootstrapFailure() == nil {
		return falseVerdict(
			cmp.Or(f.Report.Setup.Blocks[0].Reason, v1alpha1.ReasonInitializing),
			cannotCreate+strings.Join(blocks, "; "),
		)
	}

	return falseVerdict(v1alpha1.ReasonInitializing, "creating the availability group")
}

// cannotCreate is the prefix of messages about a creation that is blocked until a person acts.
const cannotCreate = "the availability group cannot be created: "

func judgeAvailable(f GroupFacts) Verdict {
	if !f.Initialized() {
		return creationVerdict(f)
	}

	switch w := f.Writes(); {
	case w.State == ag.WritesOK:
		return trueVerdict(v1alpha1.ReasonAsExpected, w.Why+"; clients connect through Service "+f.Group.ListenerName())
	case w.Down():
		return falseVerdict(writesReason(w), w.Why)
	default:
		return unknownVerdict(writesReason(w), w.Why)
	}
}

func judgeHealthy(f GroupFacts) Verdict {
	if !f.Initialized() {
		return creationVerdict(f)
	}

	if w := f.Writes(); w.State != ag.WritesOK {
		return falseVerdict(writesReason(w), w.Why)
	}

	var missing, behind []string
	for i := range f.Report.Snapshot.Replicas {
		r := &f.Report.Snapshot.Replicas[i]
		ok, why := isReplicaCaughtUp(f, r)
		switch {
		case ok:
		case f.Scope.Pods[r.Name] == nil || r.Local.Reach != ag.ReachOK:
			missing = append(missing, r.Name+" "+why)
		default:
			behind = append(behind, r.Name+" "+why)
		}
	}

	switch {
	case len(missing) > 0:
		return falseVerdict(v1alpha1.ReasonReplicasMissing, strings.Join(slices.Concat(missing, behind, f.setupBlocks()), "; "))
	case len(behind) > 0:
		return falseVerdict(v1alpha1.ReasonReplicasBehind, strings.Join(append(behind, f.setupBlocks()...), "; "))
	}

	if v, known := judgeDatabasesReadyIfKnown(f); known && v.status != metav1.ConditionTrue {
		return falseVerdict(v.reason, v.message)
	}

	if fr := judgeFailoverReady(f); wantsFailoverReady(f.Group) && fr.status != metav1.ConditionTrue {
		return falseVerdict(fr.reason, "all replicas are synchronized, but "+fr.message)
	}

	return trueVerdict(v1alpha1.ReasonAllGood,
		fmt.Sprintf("%s is the primary, all %d replicas are synchronized", f.Holder(), len(f.Group.Replicas())))
}

// wantsFailoverReady reports whether the group counts as healthy only while a replica can take over. That is not
// required if automatic failover is off, if fewer than two replicas are candidates for it, or if the spec sets the
// required secondaries to 0.
func wantsFailoverReady(g *v1alpha1.SQLServerAvailabilityGroup) bool {
	if k := g.Spec.RequiredSynchronizedSecondariesToCommit; k != nil && *k == 0 {
		return false
	}

	candidates := 0
	for _, r := range g.Replicas() {
		if r.AvailabilityMode == v1alpha1.SynchronousCommit && r.FailoverMode != v1alpha1.FailoverManual {
			candidates++
		}
	}

	return g.AutomaticFailoverEnabled() && candidates > 1
}

func judgeFailoverReady(f GroupFacts) Verdict {
	if !f.Initialized() {
		return creationVerdict(f)
	}

	var ready []string
	var refused refusals
	for _, r := range f.Report.Decision.Readiness {
		if r.Ready {
			ready = append(ready, r.Replica)
		} else if r.Replica != f.Holder() {
			refused.addRefusal(r.Replica, r.Rule, r.Message)
		}
	}

	if len(ready) > 0 && !f.Group.AutomaticFailoverEnabled() {
		return falseVerdict(v1alpha1.ReasonAutomaticFailoverOff,
			advice.AutomaticFailoverOff+"; on request, these replicas can be promoted without data loss: "+
				strings.Join(ready, ", "))
	}

	return safeTargetsVerdict(ready, refused)
}

func judgeFailoverBlocked(f GroupFacts) Verdict {
	if !f.Initialized() ||
		(f.Writes().State != ag.WritesNoPrimary && !f.commitsBlocked()) ||
		len(f.Report.Decision.Blocks) == 0 {
		return falseVerdict(v1alpha1.ReasonNotBlocked, "no failover is blocked")
	}

	b := f.Report.Decision.Blocks

	return trueVerdict(cmp.Or(b[0].Reason, v1alpha1.ReasonNoSafeCandidate), blocksText(b))
}

func blocksText(blocks []ag.Block) string {
	var problems []scope.Problem
	for _, b := range blocks {
		m := b.Message
		if b.Rule != "" {
			m += " (" + string(b.Rule) + ")"
		}

		problems = append(problems, scope.Problem{Replica: b.Replica, Message: m})
	}

	return scope.ProblemText(problems)
}

func judgeRecoveryBlocked(f GroupFacts) Verdict {
	var stuck []string
	for _, r := range f.Report.Memory.Recoveries {
		if r.Rung == ag.RungBlocked {
			why := fmt.Sprintf("%s after %d attempts", r.Symptom, r.Attempts)
			for _, b := range f.Report.Decision.Blocks {
				if b.Replica == r.Replica && b.Reason == ag.ReasonAttemptsUsedUp {
					why = b.Message
				}
			}

			stuck = append(stuck, fmt.Sprintf("the operator cannot bring %s back (%s)", r.Replica, why))
		}
	}

	if len(stuck) > 0 {
		return trueVerdict(v1alpha1.ReasonAttemptsUsedUp, strings.Join(stuck, "; "))
	}

	if v, blocked := judgeRetainedCopies(f); blocked {
		return v
	}

	return falseVerdict(v1alpha1.ReasonNotBlocked, "no replica needs to be repaired")
}

// judgePrimaryCutOff returns the verdict for PrimaryCutOff, from the engine's block with that reason.
func judgePrimaryCutOff(f GroupFacts) Verdict {
	for _, b := range f.Report.Decision.Blocks {
		if b.Reason == v1alpha1.ConditionPrimaryCutOff {
			return trueVerdict(v1alpha1.ConditionPrimaryCutOff, b.Message)
		}
	}

	return falseVerdict(v1alpha1.ReasonAsExpected, "no primary is known to be cut off from the API server")
}

func judgeCommitPending(f GroupFacts) Verdict {
	for _, b := range f.Report.Decision.Blocks {
		if b.Reason == v1alpha1.ConditionConfigurationCommitPending {
			return trueVerdict(b.Reason, b.Replica+": "+b.Message)
		}
	}

	for _, r := range f.Report.Snapshot.Replicas {
		if r.Local.Role == ag.RolePrimary && r.Local.CommitPendingFor > commitPendingLimit {
			return trueVerdict(v1alpha1.ConditionConfigurationCommitPending, fmt.Sprintf(
				"commits on primary %s are blocked: a configuration change is waiting for enough "+
					"synchronous secondaries", r.Name))
		}
	}

	return falseVerdict(v1alpha1.ReasonAsExpected, "no configuration change is waiting for a quorum")
}

func judgeDatabasesReady(f GroupFacts) Verdict {
	if len(f.Group.Spec.Databases) == 0 {
		return trueVerdict(v1alpha1.ReasonAsExpected, "the spec lists no databases")
	}

	if f.Report == nil || !f.Initialized() {
		return creationVerdict(f)
	}

	var missing []string
	for _, d := range f.Group.Spec.Databases {
		if objectsync.HasObject(f.Report.Policy, d.Name) {
			continue // its SQLServerDatabase object reports on it
		}

		for i := range f.Report.Snapshot.Replicas {
			r := &f.Report.Snapshot.Replicas[i]
			if r.Mode == ag.ModeConfigurationOnly {
				continue
			}

			has := slices.ContainsFunc(databaseViews(r), func(x ag.Database) bool {
				return strings.EqualFold(x.Name, d.Name) && x.Sync != ag.SyncUnknown && x.Sync != ag.SyncInitializing
			})
			if !has {
				missing = append(missing, fmt.Sprintf("%s on %s", d.Name, r.Name))
			}
		}
	}

	if len(missing) == 0 {
		there := []string{"every database in the spec is in the group on every replica"}
		return trueVerdict(v1alpha1.ReasonAsExpected, strings.Join(append(there, agops.KeptBackups(f.Report.Memory)...), "; "))
	}

	message := "databases not yet in the group: " + strings.Join(missing, ", ")
	reason := v1alpha1.ReasonDatabasesMissing
	for _, r := range f.Report.Snapshot.Replicas {
		for _, x := range r.Manager.Rebuilds {
			if x.Failure != "" {
				message += fmt.Sprintf("; %s cannot restore %s from the backup store: %s",
					r.Name, x.Database, x.Failure)
			}
		}

		if r.Remote != nil && len(r.Remote.SeedingFailed) > 0 && !r.Rebuilding() {
			reason = v1alpha1.ReasonSeedingFailed
			message += fmt.Sprintf("; seeding to %s failed: %s", r.Name, strings.Join(r.Remote.SeedingFailed, ", "))
		}
	}

	for _, s := range f.Report.Memory.Setup {
		if s.LastError == "" {
			continue
		}

		person, text := ag.PersonNeeded(s.LastError)
		if person != "" { // a person must act, so this reason takes precedence
			reason = person
		}

		message += "; " + s.Step + ": " + text
	}

	return falseVerdict(reason, scope.ProblemText([]scope.Problem{{Message: message}}))
}

// setConditions merges verdicts into a list of conditions. A transition time changes only with the status.
// SettingsIgnored is removed unless it has a verdict. Ready is a copy of Available, because kubectl wait and GitOps
// tools expect that name.
func setConditions(list *[]metav1.Condition, generation int64, now time.Time, verdicts map[string]Verdict) {
	types := make([]string, 0, len(verdicts))
	for t := range verdicts {
		types = append(types, t)
	}

	slices.Sort(types)

	for _, t := range types {
		v := verdicts[t]
		meta.SetStatusCondition(list, metav1.Condition{
			Type:               t,
			Status:             v.status,
			Reason:             v.reason,
			Message:            truncateMessage(v.message),
			ObservedGeneration: generation,
			LastTransitionTime: metav1.NewTime(now),
		})
	}

	if _, ignored := verdicts[v1alpha1.ConditionSettingsIgnored]; !ignored {
		meta.RemoveStatusCondition(list, v1alpha1.ConditionSettingsIgnored)
	}

	_, own := verdicts[v1alpha1.ConditionReady]
	if available := meta.FindStatusCondition(*list, v1alpha1.ConditionAvailable); available != nil && !own {
		ready := *available
		ready.Type = v1alpha1.ConditionReady
		meta.SetStatusCondition(list, ready)
	}
}

// truncateMessage truncates a message to fit the API server's limit of 32768 bytes. A longer one, such as a list of
// hundreds of databases, would make the whole status update fail.
func truncateMessage(message string) string { return humanize.Shorten(message, 30000) }

// FindCondition returns the condition of type t. If the list has none, the result has the status Unknown and no reason.
func FindCondition(list []metav1.Condition, t string) metav1.Condition {
	if c := meta.FindStatusCondition(list, t); c != nil {
		return *c
	}

	return metav1.Condition{Type: t, Status: metav1.ConditionUnknown}
}

// judgeDefinitionOutdated returns the verdict for DefinitionOutdated, and whether to set it. A resource whose CRD was never
// outdated does not get the condition, which saves a write.
func judgeDefinitionOutdated(sc *scope.Scope, before []metav1.Condition) (Verdict, bool) {
	switch {
	case !sc.DefinitionKnown:
		return Verdict{}, false
	case len(sc.MissingFields) > 0:
		return trueVerdict(v1alpha1.ReasonDefinitionOutdated,
			"the CRD is older than the operator; the API server drops these fields: "+
				humanize.Some(sc.MissingFields, maxFields)), true
	}

	return falseVerdict(v1alpha1.ReasonAsExpected, "the CRD has every field that the operator uses"),
		FindCondition(before, v1alpha1.ConditionDefinitionOutdated).Status != metav1.ConditionUnknown
}

// maxFields is the number of missing fields that the condition DefinitionOutdated names.
const maxFields = 5
