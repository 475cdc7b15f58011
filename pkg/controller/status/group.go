package status

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/conditions"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/events"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

// fillGroupStatus writes the facts into the status. It does not change the fields that the engine writes: its memory and
// the history. Package requests writes the results of requests.
func fillGroupStatus(f GroupFacts, s *v1alpha1.SQLServerAvailabilityGroupStatus) {
	s.ObservedGeneration = f.Group.Generation
	s.ReplicaStatuses = replicaStatuses(f)
	s.ReadyReplicas = fmt.Sprintf("%d/%d", f.Scope.ReadyPods(), len(f.Group.Replicas()))
	fillImage(f.Scope, &s.Image)
	fillOutages(f, s)

	if f.Report != nil {
		fillAuthority(f, s)
	}

	s.PrimaryHealth = primaryHealth(f, s)

	s.Backup = f.Backups.Status.DeepCopy()
	primary := &ag.Replica{}
	if f.Report != nil {
		primary = cmp.Or(f.Report.Snapshot.Find(f.Holder()), primary)
	}

	s.Integrity = integrityStatus(s.Integrity, primary.Manager, s.RestoreTest, f.Now,
		expectedDatabases(primary.Local.UserDatabases, s.Restore, f.Now)...)
	if !f.Unchecked {
		s.Drain = drainStatus(f.Scope, s.Drain, f.Now, f.whyStaysOnNode)
		s.SharedNodes = f.Scope.SharedNodes
	}

	restoring := serverRestore{from: f.Group.Spec.RestoreFrom, status: s.Restore}
	setConditions(&s.Conditions, f.Group.Generation, f.Now,
		restoring.overrideVerdicts(withBackups(withDrain(groupConditions(f), s.Drain), f.Backups)))

	s.Phase, s.Reason = restoring.overridePhase(groupPhase(f, s.Conditions))
	if f.Report != nil {
		fillProgress(f, s)
	} else {
		withdrawSafeTargets(f, s)
	}
}

func fillAuthority(f GroupFacts, s *v1alpha1.SQLServerAvailabilityGroupStatus) {
	a := f.Report.Authority
	if outside, _, known := outsideDatabases(f); known {
		s.OutsideDatabases = outside[:min(len(outside), maxOutside)]
		undeclared := objectsync.NotDeclared(f.Report.Policy, f.Report.Snapshot.Find(f.Holder()))
		s.UndeclaredDatabases = undeclared[:min(len(undeclared), maxOutside)]
	}

	s.LoginNotices = events.LoginNotices(s.LoginNotices, f.Report.Snapshot, f.Now)
	switch w := f.Writes(); {
	case w.PrimaryUp():
		s.PrimaryReplica = f.Holder()
		if v := f.Report.Snapshot.Find(s.PrimaryReplica).Local.Version; v != "" {
			s.Version = v
		}
	case w.Down() && !f.commitsBlocked():
		s.PrimaryReplica = ""
	default:
		// One failed check proves nothing, so the status keeps its primary.
	}

	s.RunningJobs = events.RunningJobs(s.RunningJobs, f.Report.Snapshot, s.PrimaryReplica)
	s.TargetPrimary = ""
	if a.Operation != nil {
		s.TargetPrimary = a.Operation.Target
	}

	s.SafeTargets = strconv.Itoa(f.SafeTargets())
	if id := groupID(f.Report); id != "" {
		s.AGID = id
	}

	ruleBefore := s.CommitRule
	s.CommitRule = nil
	s.Authority = nil

	if !a.Exists {
		return
	}

	s.CommitRule = &v1alpha1.CommitRuleStatus{K: a.Rule.K, Set: a.Rule.Names(), Number: a.Rule.Number}
	if f.Group.Spec.ClusterType == v1alpha1.ClusterTypeNone {
		s.CommitRule = commitRuleOfPrimary(f, ruleBefore)
	}

	s.Authority = &v1alpha1.AuthorityStatus{
		Holder:    a.Holder.Replica,
		Epoch:     a.Epoch,
		Stale:     onlyCurrentReplicas(f, a.Stale),
		Operation: operationStatus(a.Operation),
	}
	if a.Notes != nil {
		s.Authority.MayHoldMore = slices.Clone(a.Notes.MayHoldMore)
	}

	for _, u := range a.Unfenced {
		if !slices.Contains(s.Authority.Unfenced, u.Run.Replica) {
			s.Authority.Unfenced = append(s.Authority.Unfenced, u.Run.Replica)
		}
	}
}

func groupID(r *agops.Report) string {
	if r.Authority.GroupID != "" {
		return r.Authority.GroupID
	}

	for _, x := range r.Snapshot.Replicas {
		if x.Local.GroupID != "" {
			return x.Local.GroupID
		}
	}

	return ""
}

func operationStatus(op *ag.Operation) *v1alpha1.OperationStatus {
	if op == nil {
		return nil
	}

	out := &v1alpha1.OperationStatus{
		ID:        op.ID,
		Kind:      string(op.Kind),
		Phase:     string(op.Phase),
		From:      op.From,
		Target:    op.Target,
		StartedAt: metav1.NewTime(op.StartedAt),
		Deadline:  metav1.NewTime(op.Deadline),
	}
	for _, s := range op.Steps {
		out.Steps = append(out.Steps, v1alpha1.TimelineEntry{At: metav1.NewTime(s.At), What: s.What})
	}

	return out
}

// groupPhase derives the phase and its explanation from the conditions.
func groupPhase(f GroupFacts, conditions []metav1.Condition) (v1alpha1.Phase, string) {
	condition := func(t string) metav1.Condition { return FindCondition(conditions, t) }
	configured := condition(v1alpha1.ConditionConfigured)

	if f.Scope.Paused {
		return v1alpha1.PhasePaused, "the annotation " + v1alpha1.AnnotationPaused +
			" stops all changes; the servers keep running"
	}

	if !f.Initialized() {
		return startingPhase(f, condition(v1alpha1.ConditionBootstrapFailed), configured)
	}

	if f.Report == nil {
		// The servers were not checked in this pass.
		if f.Group.Status.Phase == v1alpha1.PhaseHealthy &&
			condition(v1alpha1.ConditionHealthy).Reason == v1alpha1.ReasonNotChecked {
			return v1alpha1.PhaseDegraded, notCheckedText(f.Err)
		}

		return cmp.Or(f.Group.Status.Phase, v1alpha1.PhaseDegraded), notCheckedText(f.Err)
	}

	if op := f.Operation(); op != nil &&
		condition(v1alpha1.ConditionFailoverBlocked).Reason != ag.ReasonPromotionRefused {
		text := fmt.Sprintf("%s to %s: %s", OperationName(op.Kind), cmp.Or(op.Target, "unknown"), op.Phase)
		switch op.Kind {
		case ag.OperationSwitchover, ag.OperationHandover:
			return v1alpha1.PhaseSwitchingOver, text
		case ag.OperationFailover, ag.OperationForced:
			return v1alpha1.PhaseFailingOver, text
		case ag.OperationBootstrap:
		}
	}

	if b := condition(v1alpha1.ConditionFailoverBlocked); b.Status == metav1.ConditionTrue {
		return v1alpha1.PhaseBlocked, b.Message
	}

	w := f.Writes()
	switch healthy := condition(v1alpha1.ConditionHealthy); {
	case healthy.Status == metav1.ConditionTrue:
		return v1alpha1.PhaseHealthy, healthy.Message
	case w.State != ag.WritesNoPrimary:
		return v1alpha1.PhaseDegraded, healthy.Message
	}

	for _, x := range f.Report.Decision.Findings {
		if x.Replica == f.Holder() && x.Replica != "" {
			return v1alpha1.PhaseFailingOver, x.Replica + ": " + x.Message
		}
	}

	return v1alpha1.PhaseFailingOver, w.Why
}

func startingPhase(f GroupFacts, failed, configured metav1.Condition) (v1alpha1.Phase, string) {
	total := len(f.Group.Replicas())
	switch {
	case failed.Status == metav1.ConditionTrue:
		return v1alpha1.PhaseFailed, failed.Message
	case configured.Status == metav1.ConditionFalse && configured.Reason == v1alpha1.ReasonServerDoesNotStart:
		return v1alpha1.PhaseFailed, configured.Message
	case configured.Status == metav1.ConditionFalse:
		return v1alpha1.PhasePending, configured.Message
	case f.Scope.ReadyPods() < total:
		return v1alpha1.PhaseStarting, fmt.Sprintf("%d of %d servers accept logins", f.Scope.ReadyPods(), total) +
			awaitedText(f)
	case len(f.setupBlocks()) > 0:
		return v1alpha1.PhasePending, cannotCreate + strings.Join(f.setupBlocks(), "; ")
	}

	return v1alpha1.PhaseBootstrapping, "creating the availability group" + setupText(f)
}

// longStart is the age of a starting group after which its status says what it is waiting for. Earlier, that text would
// change too often to be useful.
const longStart = 2 * time.Minute

// awaitedText returns what the creation of a group is waiting for, once it has taken longer than longStart. The typical
// case is a group that was recreated on its old volumes and has a replica that does not start.
func awaitedText(f GroupFacts) string {
	if f.Report == nil || len(f.Report.Setup.Waiting) == 0 || f.Now.Sub(f.Group.CreationTimestamp.Time) < longStart {
		return ""
	}

	return "; waiting because " + strings.Join(f.Report.Setup.Waiting, "; ")
}

// setupBlocks returns the messages of everything that blocks creating the group, or joining a replica,
// until a person acts.
func (f GroupFacts) setupBlocks() []string {
	if f.Report == nil {
		return nil
	}

	var messages []string
	for _, b := range f.Report.Setup.Blocks {
		messages = append(messages, b.Message)
	}

	return messages
}

func setupText(f GroupFacts) string {
	if f.Report == nil {
		return ""
	}

	for _, s := range f.Report.Memory.Setup {
		_, text := ag.PersonNeeded(s.LastError)
		switch {
		case text == "":
		case s.Attempts == 0: // the step is waiting and has not failed
			return fmt.Sprintf(": %s: %s", s.Step, text)
		default:
			return fmt.Sprintf(": %s, attempt %d: %s", s.Step, s.Attempts, text)
		}
	}

	return ""
}

func firstLine(s string) string {
	line, _, _ := strings.Cut(s, "\n")
	return line
}

// Fill updates s from the facts. s must hold the previous status, because transition times and unchecked
// values carry over.
func (f GroupFacts) Fill(s *v1alpha1.SQLServerAvailabilityGroupStatus) {
	before := s.DeepCopy()

	if f.CutOff != nil {
		if closed := closedVerdict(f.Group, f.CutOff.Verdict); closed != nil {
			f.CutOff = &CutOff{Verdict: *closed}
		}
	}

	fillGroupStatus(f, s)
	f.fillStorage(before, s)

	if f.Unchecked {
		keepUnchecked(before, s)
	}

	if f.CutOff != nil {
		f.CutOff.overrideStatus(f, before, s)
	}

	s.UnavailableDatabases = unavailableDatabases(
		f.Scope, s.PrimaryReplica, f.managerOf(s.PrimaryReplica), s.UnavailableDatabases,
	)
	conditions.Group(s, before.Conditions, f.Now)
}

// keepUnchecked restores the previous values of the conditions and fields that depend on the findings of the phases.
func keepUnchecked(before, s *v1alpha1.SQLServerAvailabilityGroupStatus) {
	for _, kind := range []string{
		v1alpha1.ConditionConfigured, v1alpha1.ConditionStorageResizing, v1alpha1.ConditionRollingChange,
		v1alpha1.ConditionSettingsIgnored,
	} {
		restoreCondition(before.Conditions, &s.Conditions, kind)
	}

	for i := range min(len(before.ReplicaStatuses), len(s.ReplicaStatuses)) {
		s.ReplicaStatuses[i].Outdated, s.ReplicaStatuses[i].Volume = before.ReplicaStatuses[i].Outdated,
			before.ReplicaStatuses[i].Volume
	}
}

// restoreCondition resets a condition to its previous value, including its transition time.
func restoreCondition(before []metav1.Condition, list *[]metav1.Condition, kind string) {
	switch was, is := meta.FindStatusCondition(before, kind), meta.FindStatusCondition(*list, kind); {
	case was == nil:
		meta.RemoveStatusCondition(list, kind)
	case is == nil:
		*list = append(*list, *was)
	default:
		*is = *was
	}
}

// OperationName returns the name of a kind of operation as messages show it.
func OperationName(k ag.OperationKind) string {
	switch k {
	case ag.OperationHandover:
		return string(ag.OperationSwitchover)
	case ag.OperationForced:
		return "forced failover"
	case ag.OperationBootstrap, ag.OperationSwitchover, ag.OperationFailover:
	}

	return string(k)
}
