// Package running says what runs on a group or an instance now, and what that means for a new change. The operator and
// the plugin both use it. It does no I/O. Begin reading at [Now] and [Guard].
package running

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Work is one thing that has begun and not ended.
type Work struct {
	Kind Kind `json:"kind"`
	// ID is the argument for the cancel command, if that can cancel the work.
	ID string `json:"id,omitempty"`
	// Replica is empty if the work is not bound to one.
	Replica string `json:"replica,omitempty"`
	// Message is a clause without counters or ages, so that a status can hold it.
	Message string `json:"message"`
	// Idle work is blocked, or has no end of its own. Nothing waits for it, because the change may be what it needs.
	Idle bool `json:"-"`
	// Request is true if the work needs the server's request annotation, which holds one request.
	Request bool `json:"-"`
	// Replaces is the database that it replaces, and that accepts no writes near the end.
	Replaces string `json:"-"`
}

// Facts is what the caller knows. Only Server is required.
type Facts struct {
	Server server.View
	// Databases may include those of other servers in the namespace.
	Databases []v1alpha1.SQLServerDatabase
	// Backups holds what the instance managers report, by replica.
	Backups map[string]*backup.Summary
	// Uploading is true for a replica that receives files for an import that has no object yet.
	Uploading map[string]bool
	// Upgrading lists replicas that run upgrade scripts, in addition to those of a group's status.
	Upgrading []string
	// Recovering names a replica that recovers databases.
	Recovering string
	// WasSeenRunning is true if work was seen before on a server that is still up. A missing response then does not
	// count as the end of that work.
	WasSeenRunning bool
	// Unreachable names a replica whose instance manager has not responded.
	Unreachable string
}

// Now returns all work that is in progress on a server and its databases, such as rollouts, backups and restores. The
// order is stable, and the pending request comes first.
func Now(facts Facts) []Work {
	all := slices.Concat(workOfRequest(facts.Server), workOfServer(facts.Server), workOfReplicas(facts))

	primary, _ := facts.Server.PrimaryAndEpoch()
	var databases []Work
	for i := range facts.Databases {
		if database := &facts.Databases[i]; database.Spec.ServerRef.Name == facts.Server.Meta().Name {
			databases = append(databases, workOfDatabase(database, primary, facts.WasSeenRunning)...)
		}
	}

	slices.SortFunc(databases, func(a, b Work) int { return cmp.Compare(a.Message, b.Message) })

	return append(all, databases...)
}

// workOfRequest returns the server's pending request as work, or nil if there is none.
func workOfRequest(view server.View) []Work {
	request := view.PendingRequest()
	if request == nil {
		return nil
	}

	// A request that the operator has not begun counts as idle, so that nothing waits for it.
	work := Work{Kind: OtherRequest, ID: request.ID, Request: true, Idle: view.Answer(request.ID) == nil}

	noun := string(request.Kind)
	target := "of " + cmp.Or(request.Target, "all replicas")
	switch request.Kind {
	case v1alpha1.RequestFailover:
		work.Kind = Switchover
		target = "to " + cmp.Or(request.Target, "the best candidate")
	case v1alpha1.RequestRestart:
		work.Kind = Restart
	case v1alpha1.RequestCutover:
		work.Kind = Cutover
		work.Idle = false
		work.Message = fmt.Sprintf("a cutover requested by %s has not finished (%s)",
			cmp.Or(request.By, "an unknown user"), request.ID)

		return []Work{work}
	case v1alpha1.RequestRotatePassword:
		work.Kind = Rotation
		noun = "rotation"
		target = "of the operator's password"
	case v1alpha1.RequestRotateCertificates: // it continues without its request, and may be waiting for the next one
		work.Kind = Rotation
		work.Request = false
		noun = "rotation"
		target = "of the certificates"
	case v1alpha1.RequestBackup, v1alpha1.RequestNamedBackup, v1alpha1.RequestReleaseBackup:
		work.Kind = Backup
		target = "of " + cmp.Or(request.Target, "all databases")
		work.Replica, _ = view.PrimaryAndEpoch()
		work.Idle = work.Idle || meta.IsStatusConditionFalse(view.Status().Conditions, v1alpha1.ConditionBackupsHealthy)
	default:
	}

	work.Message = fmt.Sprintf("a %s %s requested by %s is still in progress (%s)",
		noun, target, cmp.Or(request.By, "an unknown user"), request.ID)

	return []Work{work}
}

// workOfServer returns the work that the server's own status and annotations show, such as a role change, a rollout or
// a rotation.
func workOfServer(view server.View) (all []Work) {
	status := view.Status()
	if group := view.Group; group != nil && group.Status.Authority != nil && group.Status.Authority.Operation != nil {
		operation := group.Status.Authority.Operation
		all = append(all, Work{
			Kind: RoleChange,
			Message: fmt.Sprintf("a %s from %s to %s is in progress (%s)",
				ag.OperationKind(operation.Kind).DisplayName(),
				cmp.Or(operation.From, "none"), cmp.Or(operation.Target, "none"), operation.ID),
		})
	}

	all = append(all, workOfRollout(view)...)

	if name := view.ReplicaBeingReplaced(); name != "" {
		all = append(all, Work{
			Kind:    PodReplacement,
			Replica: name,
			Message: "the rollout is waiting for " + name + " to be back in a new pod",
		})
	}

	if status.PasswordRotation != nil {
		all = append(all, Work{Kind: Rotation, Message: "the operator's password is being rotated"})
	}

	if conditionOrZero(status.Conditions,
		v1alpha1.ConditionCertificatesCurrent).Reason == v1alpha1.ReasonRotatingCertificates {
		all = append(all, Work{Kind: Rotation, Message: "certificates are being rotated"})
	}

	if restore := status.Restore; restore != nil &&
		restore.Phase == v1alpha1.ServerRestoreRunning &&
		restore.Reason == v1alpha1.ReasonRestoringServer {
		all = append(all, Work{Kind: Restore, Message: "the server is being restored"})
	}

	if isCuttingOver(view) {
		all = append(all, Work{Kind: Cutover, Message: "the server is closed for a cutover"})
	}

	return append(all, workOfHibernation(view)...)
}

// isCuttingOver reports whether the server is closed or can still close, and its standby has not taken over yet.
func isCuttingOver(view server.View) bool {
	closure := v1alpha1.Closed(view.Meta().Annotations)
	if closure == nil {
		return false
	}

	answer := view.Status().Backup.AnswerTo(closure)
	isRefused := closure.Stage == v1alpha1.ClosureBegun && answer != nil && answer.Refusal != ""

	return !isRefused && closure.Stage != v1alpha1.ClosureHandedOver
}

// workOfRollout returns the rollout or the scaling that the condition RollingChange shows, or nil.
func workOfRollout(view server.View) []Work {
	switch rollingChange := conditionOrZero(view.Status().Conditions, v1alpha1.ConditionRollingChange); {
	case !v1alpha1.RollingOut(rollingChange), IsRolloutHeldByImage(view):
		return nil
	case rollingChange.Reason == v1alpha1.ReasonRestartScheduled:
		return []Work{{Kind: Rollout, Message: rollingChange.Message, Idle: true}}
	case rollingChange.Reason == v1alpha1.ReasonScalingInProgress, rollingChange.Reason == v1alpha1.ReasonScalingWaits:
		return []Work{{Kind: Scaling, Message: "replicas are being added or removed"}}
	}

	return []Work{{Kind: Rollout, Message: "a rollout is in progress"}}
}

// IsRolloutHeldByImage reports whether the condition RollingChange is True although no rollout runs, because spec.image
// is not accepted. Pods are still restarted on request.
func IsRolloutHeldByImage(view server.View) bool {
	image := conditionOrZero(view.Status().Conditions, v1alpha1.ConditionImageReady)
	rollout := conditionOrZero(view.Status().Conditions, v1alpha1.ConditionRollingChange)

	if image.Status != metav1.ConditionFalse || rollout.Reason != v1alpha1.ReasonRolloutWaits {
		return false
	}

	if view.Group == nil { // The rollout of an instance has one step, so none is half done.
		return true
	}

	isOutdated := func(replica v1alpha1.ReplicaStatus) bool { return replica.Outdated }

	return !slices.ContainsFunc(view.Group.Status.ReplicaStatuses, isOutdated)
}

// workOfReplicas returns the work that runs on single replicas, such as an upgrade, seeding or a backup.
func workOfReplicas(facts Facts) (all []Work) {
	states := map[string]string{}
	if group := facts.Server.Group; group != nil {
		for _, r := range group.Status.ReplicaStatuses {
			states[r.Name] = r.State
		}
	}

	for _, name := range facts.Server.ReplicaNames() {
		all = append(all, workOfReplica(facts, name, states[name])...)
	}

	return all
}

// workOfReplica returns the upgrade, recovery, seeding, upload or backup that runs on the named replica. state is the
// replica's state in the group's status, or "" for an instance.
//
// A seeding whose repair is blocked, and a backup that waits for a retry, are marked Idle, so that nothing waits for
// them.
func workOfReplica(facts Facts, name, state string) (all []Work) {
	if state == "upgrading" || slices.Contains(facts.Upgrading, name) {
		all = append(all, Work{
			Kind:    Upgrade,
			Replica: name,
			Message: "SQL Server on " + name + " is running its upgrade scripts",
		})
	}

	if name == facts.Recovering {
		all = append(all, Work{
			Kind:    Recovery,
			Replica: name,
			Message: "SQL Server on " + name + " is recovering a database or rolling back a transaction",
		})
	}

	if state == "seeding" {
		all = append(all, Work{
			Kind:    Seeding,
			Replica: name,
			Message: name + " is being seeded",
			Idle:    isSeedingBlocked(facts.Server.Group, name),
		})
	}

	// Work that was seen earlier does not count as ended only because its instance manager stops responding.
	if facts.WasSeenRunning && name == facts.Unreachable {
		all = append(all, Work{
			Kind:    Backup,
			Replica: name,
			Message: "the instance manager of " + name + " does not respond, and its work may still be in progress",
		})
	}

	if facts.Uploading[name] {
		all = append(all, Work{
			Kind:    Import,
			Replica: name,
			Message: "files for an import are being sent to " + name,
		})
	}

	if backups := facts.Backups[name]; backups != nil && backups.Running != nil {
		all = append(all, Work{
			Kind:    Backup,
			Replica: name,
			Message: "a backup of database " + backups.Running.Database + " is in progress on " + name,
			Idle:    !backups.NextTry.IsZero(),
		})
	}

	return all
}

// isSeedingBlocked reports whether the seeding of a replica cannot be expected to end without a person.
func isSeedingBlocked(group *v1alpha1.SQLServerAvailabilityGroup, replica string) bool {
	blocked := conditionOrZero(group.Status.Conditions, v1alpha1.ConditionRecoveryBlocked)
	if blocked.Status != metav1.ConditionTrue {
		return false
	}

	// A suspended copy holds up no other replica.
	if blocked.Reason != ag.ReasonCopySuspended {
		return true
	}

	return slices.ContainsFunc(group.Status.Blocks, func(block v1alpha1.CurrentBlock) bool {
		return block.Replica == replica && block.WaitsFor == v1alpha1.WaitsForUser
	})
}

// workOfDatabase returns the replacement, import, restore or run of init scripts that is in progress for one
// SQLServerDatabase. If wasSeenRunning is true, the work counts as active even while its server does not respond.
func workOfDatabase(database *v1alpha1.SQLServerDatabase, primary string, wasSeenRunning bool) []Work {
	status := &database.Status
	reason := conditionOrZero(status.Conditions, v1alpha1.ConditionReady).Reason

	serverUnreachable := wasSeenRunning && reason == v1alpha1.ReasonServerUnavailable
	// The work counts as idle unless the reason of the condition Ready is one of activeReasons.
	newWork := func(kind Kind, noun, id, replica string, activeReasons ...string) []Work {
		text := fmt.Sprintf("%s of database %s is in progress on %s",
			noun, database.DatabaseName(), cmp.Or(replica, "the primary"))
		if id != "" {
			text += " (" + id + ")"
		}

		// A stalled restore can be in the middle of its next attempt.
		isActive := slices.Contains(activeReasons, reason) || reason == v1alpha1.ReasonRestoreStalled

		return []Work{{Kind: kind, ID: id, Replica: replica, Message: text, Idle: !serverUnreachable && !isActive}}
	}
	initRunning := status.Init != nil && status.Init.Phase == v1alpha1.InitRunning

	switch {
	case database.Replacing():
		replacement := newWork(Restore, "a replacement", status.Replacement.ID, primary, v1alpha1.ReasonReplacing)
		replacement[0].Replaces = database.DatabaseName()

		return replacement
	case database.Restoring() && database.Import() != nil:
		return newWork(Import, "an import", status.Restore.ID, status.Restore.Replica, v1alpha1.ReasonImporting,
			v1alpha1.ReasonWaitingForUpload, v1alpha1.ReasonWaitingForLastBackup)
	case database.Restoring():
		return newWork(Restore, "a restore", status.Restore.ID, status.Restore.Replica, v1alpha1.ReasonRestoring)
	case initRunning && (serverUnreachable || reason == v1alpha1.ReasonInitializing):
		return newWork(InitScript, "a run of the init scripts", "", status.Init.Replica, reason)
	}

	return nil
}

func conditionOrZero(all []metav1.Condition, kind string) metav1.Condition {
	if found := meta.FindStatusCondition(all, kind); found != nil {
		return *found
	}

	return metav1.Condition{}
}
