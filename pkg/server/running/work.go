// Package running says what runs on a group or an instance now, and what that means for a new change. The operator and
// the plugin both ask it. It makes no calls.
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
)

// Work is one thing that has begun and not ended.
type Work struct {
	Kind Kind `json:"kind"`
	// ID is what the verb cancel takes, if it can cancel the work.
	ID string `json:"id,omitempty"`
	// Replica is empty if the work is not bound to one.
	Replica string `json:"replica,omitempty"`
	// Message is a clause without counters or ages, so that a status can hold it.
	Message string `json:"message"`
	// Idle work is blocked, or has no end of its own. Nothing waits for it, because the change may be what it needs.
	Idle bool `json:"-"`
	// Request is true if the work needs the server's request annotation, which holds one request.
	Request bool `json:"-"`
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
	// Awaited is true if work was seen before on a server that is still up. A lost answer then does not
	// count as its end.
	Awaited bool
	// Silent names a replica whose instance manager has not responded.
	Silent string
}

// Now returns the running work in a stable order, the pending request first.
func Now(f Facts) []Work {
	all := slices.Concat(workOfRequest(f.Server), workOfServer(f.Server), workOfReplicas(f))

	primary, _ := f.Server.Grant()
	var databases []Work
	for i := range f.Databases {
		if d := &f.Databases[i]; d.Spec.ServerRef.Name == f.Server.Meta().Name {
			databases = append(databases, workOfDatabase(d, primary, f.Awaited)...)
		}
	}

	slices.SortFunc(databases, func(a, b Work) int { return cmp.Compare(a.Message, b.Message) })

	return append(all, databases...)
}

func workOfRequest(v server.View) []Work {
	q := v.Pending()
	if q == nil {
		return nil
	}

	w := Work{Kind: OtherRequest, ID: q.ID, Request: true, Idle: v.Answer(q.ID) == nil}
	target := "of " + cmp.Or(q.Target, "all replicas")
	switch q.Kind {
	case v1alpha1.RequestFailover:
		w.Kind = Switchover
		target = "to " + cmp.Or(q.Target, "the best candidate")
	case v1alpha1.RequestRestart:
		w.Kind = Restart
	case v1alpha1.RequestCutover:
		w.Kind = Cutover
		w.Idle = false
	case v1alpha1.RequestRotatePassword:
		w.Kind = Rotation
	case v1alpha1.RequestRotateCertificates: // it continues without its request, and may be waiting for the next one
		w.Kind = Rotation
		w.Request = false
	case v1alpha1.RequestBackup, v1alpha1.RequestNamedBackup, v1alpha1.RequestReleaseBackup:
		w.Kind = Backup
		target = "of " + cmp.Or(q.Target, "all databases")
		w.Replica, _ = v.Grant()
		w.Idle = w.Idle || meta.IsStatusConditionFalse(v.Status().Conditions, v1alpha1.ConditionBackupsHealthy)
	default:
	}

	w.Message = fmt.Sprintf("a %s %s requested by %s is still in progress (%s)",
		q.Kind, target, cmp.Or(q.By, "an unknown user"), q.ID)

	return []Work{w}
}

func workOfServer(v server.View) (all []Work) {
	s := v.Status()
	if g := v.Group; g != nil && g.Status.Authority != nil && g.Status.Authority.Operation != nil {
		op := g.Status.Authority.Operation
		all = append(all, Work{
			Kind: RoleChange,
			Message: fmt.Sprintf("a %s from %s to %s is in progress (%s)",
				op.Kind, cmp.Or(op.From, "none"), cmp.Or(op.Target, "none"), op.ID),
		})
	}

	switch c := conditionOrZero(s.Conditions, v1alpha1.ConditionRollingChange); {
	case !v1alpha1.RollingOut(c):
	case c.Reason == v1alpha1.ReasonRestartScheduled:
		all = append(all, Work{Kind: Rollout, Message: c.Message, Idle: true})
	case c.Reason == v1alpha1.ReasonScalingInProgress, c.Reason == v1alpha1.ReasonScalingWaits:
		all = append(all, Work{Kind: Scaling, Message: "replicas are being added or removed"})
	default:
		all = append(all, Work{Kind: Rollout, Message: "a rollout is in progress"})
	}

	if name := Replaced(v); name != "" {
		all = append(all, Work{
			Kind:    PodReplacement,
			Replica: name,
			Message: "the rollout has stopped " + name + ", which is not back yet",
		})
	}

	if s.PasswordRotation != nil {
		all = append(all, Work{Kind: Rotation, Message: "the operator's password is being rotated"})
	}

	if conditionOrZero(s.Conditions,
		v1alpha1.ConditionCertificatesCurrent).Reason == v1alpha1.ReasonRotatingCertificates {
		all = append(all, Work{Kind: Rotation, Message: "certificates are being rotated"})
	}

	if r := s.Restore; r != nil &&
		r.Phase == v1alpha1.ServerRestoreRunning &&
		r.Reason == v1alpha1.ReasonRestoringServer {
		all = append(all, Work{Kind: Restore, Message: "the server is being restored"})
	}

	if c := v1alpha1.Closed(v.Meta().Annotations); c != nil && c.Stage != v1alpha1.ClosureHandedOver {
		all = append(all, Work{Kind: Cutover, Message: "the server is closed for a cutover"})
	}

	return all
}

func workOfReplicas(f Facts) (all []Work) {
	states := map[string]string{}
	if g := f.Server.Group; g != nil {
		for _, r := range g.Status.ReplicaStatuses {
			states[r.Name] = r.State
		}
	}

	for _, name := range f.Server.ReplicaNames() {
		if states[name] == "upgrading" || slices.Contains(f.Upgrading, name) {
			all = append(all, Work{
				Kind:    Upgrade,
				Replica: name,
				Message: "SQL Server on " + name + " is running its upgrade scripts",
			})
		}

		if name == f.Recovering {
			all = append(all, Work{
				Kind:    Recovery,
				Replica: name,
				Message: "SQL Server on " + name + " is recovering a database",
			})
		}

		if states[name] == "seeding" {
			all = append(all, Work{
				Kind:    Seeding,
				Replica: name,
				Message: name + " is being seeded",
				Idle:    meta.IsStatusConditionTrue(f.Server.Status().Conditions, v1alpha1.ConditionRecoveryBlocked),
			})
		}

		if f.Awaited && name == f.Silent {
			all = append(all, Work{
				Kind:    Backup,
				Replica: name,
				Message: "the instance manager of " + name + " does not respond, and its work may still be in progress",
			})
		}

		if f.Uploading[name] {
			all = append(all, Work{
				Kind:    Import,
				Replica: name,
				Message: "files for an import are being sent to " + name,
			})
		}

		if b := f.Backups[name]; b != nil && b.Running != nil {
			all = append(all, Work{
				Kind:    Backup,
				Replica: name,
				Message: "a backup of database " + b.Running.Database + " is in progress on " + name,
				Idle:    !b.NextTry.IsZero(),
			})
		}
	}

	return all
}

// workOfDatabase returns the work of one database's object.
func workOfDatabase(d *v1alpha1.SQLServerDatabase, primary string, awaited bool) []Work {
	s, reason := &d.Status, conditionOrZero(d.Status.Conditions, v1alpha1.ConditionReady).Reason

	unanswered := awaited && reason == v1alpha1.ReasonServerUnavailable
	work := func(kind Kind, noun, id, replica string, active ...string) []Work {
		text := fmt.Sprintf("%s of database %s is in progress on %s",
			noun, d.DatabaseName(), cmp.Or(replica, "the primary"))
		if id != "" {
			text += " (" + id + ")"
		}

		// A stalled restore can be in the middle of its next attempt.
		isActive := slices.Contains(active, reason) || reason == v1alpha1.ReasonRestoreStalled

		return []Work{{Kind: kind, ID: id, Replica: replica, Message: text, Idle: !unanswered && !isActive}}
	}
	switch {
	case d.Replacing():
		return work(Restore, "a replacement", s.Replacement.ID, primary, v1alpha1.ReasonReplacing)
	case d.Restoring() && d.Import() != nil:
		return work(Import, "an import", s.Restore.ID, s.Restore.Replica, v1alpha1.ReasonImporting,
			v1alpha1.ReasonWaitingForUpload, v1alpha1.ReasonWaitingForLastBackup)
	case d.Restoring():
		return work(Restore, "a restore", s.Restore.ID, s.Restore.Replica, v1alpha1.ReasonRestoring)
	case s.Init != nil && s.Init.Phase == v1alpha1.InitRunning && (unanswered || reason == v1alpha1.ReasonInitializing):
		return work(InitScript, "a run of the init scripts", "", s.Init.Replica, reason)
	}

	return nil
}

func conditionOrZero(all []metav1.Condition, kind string) metav1.Condition {
	return *cmp.Or(meta.FindStatusCondition(all, kind), &metav1.Condition{})
}

// Replaced returns the replica whose pod a rollout has deleted and that is not back yet, or "".
func Replaced(v server.View) string {
	return cmp.Or(v.Status().Rollout, &v1alpha1.RolloutStatus{}).Replica
}

// Paused reports whether a pause is in force. A restarted replica does not rejoin its group without the operator, so a
// pause waits for it. The operator ends that wait by removing status.rollout.
func Paused(v server.View) bool {
	note, asked := v1alpha1.Paused(v.Meta().Annotations)
	return asked && (note.Now || Replaced(v) == "")
}
