package verbtest

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// GroupEdit changes a group, usually as an argument of [Sales].
type GroupEdit = func(*v1alpha1.SQLServerAvailabilityGroup)

// WithReplica changes the status of the replica with index i.
func WithReplica(i int, change func(*v1alpha1.ReplicaStatus)) GroupEdit {
	return func(g *v1alpha1.SQLServerAvailabilityGroup) { change(&g.Status.ReplicaStatuses[i]) }
}

// NotPromotable is an argument of [WithReplica]: the operator would refuse a failover to it, for this reason.
func NotPromotable(why string) func(*v1alpha1.ReplicaStatus) {
	return func(r *v1alpha1.ReplicaStatus) {
		r.FailoverReady = false
		r.FailoverRefusal = why
	}
}

// Unseeded is an argument of [WithReplica]: the replica is connected, but has no copy of orders yet.
func Unseeded(r *v1alpha1.ReplicaStatus) {
	r.State = "seeding"
	r.SynchronizationState = ""
	r.FailoverReady = false
	r.Databases = []v1alpha1.ReplicaDatabaseStatus{{Name: "orders"}}
}

// WithUnreachableReplica makes the replica with index i unreachable, so that its role is unknown.
func WithUnreachableReplica(i int) GroupEdit {
	return WithReplica(i, func(r *v1alpha1.ReplicaStatus) {
		r.Reachable = false
		r.Role = ""
	})
}

// WithLaggingCopy gives sales-1 a copy of orders in this synchronization state, which rules out a failover to it.
func WithLaggingCopy(state string, suspended bool) GroupEdit {
	return WithReplica(1, func(r *v1alpha1.ReplicaStatus) {
		NotPromotable("R12: database orders is " + state)(r)
		r.SynchronizationState = state
		r.Databases = []v1alpha1.ReplicaDatabaseStatus{
			{Name: "orders", SynchronizationState: state, Suspended: suspended},
		}
	})
}

// WithDisconnectedSecondary disconnects sales-1 from the primary.
func WithDisconnectedSecondary(group *v1alpha1.SQLServerAvailabilityGroup) {
	WithLaggingCopy("NOT SYNCHRONIZING", false)(group)
	group.Status.ReplicaStatuses[1].Connected = false
	group.Status.ReplicaStatuses[1].State = "disconnected"
}

// WithFourthReplica adds sales-3 to the status, in the state of sales-1. It leaves the spec alone.
func WithFourthReplica(group *v1alpha1.SQLServerAvailabilityGroup) {
	added := group.Status.ReplicaStatuses[1]
	added.Name = "sales-3"
	group.Status.ReplicaStatuses = append(group.Status.ReplicaStatuses, added)
	group.Status.Unreplicated = append(group.Status.Unreplicated, v1alpha1.Unreplicated{
		Replica:         added.Name,
		ObjectsCompared: true,
	})
}

// WithRecordedReplicas records the spec's replicas in the status, as an operator does that can remove replicas.
func WithRecordedReplicas(g *v1alpha1.SQLServerAvailabilityGroup) {
	g.Status.Memory = &v1alpha1.MemoryStatus{}
	for i, r := range g.Spec.Replicas {
		g.Status.Memory.Replicas = append(g.Status.Memory.Replicas,
			v1alpha1.KnownReplica{
				Replica:          g.ReplicaName(i),
				DisplayName:      r.Name,
				AvailabilityMode: r.AvailabilityMode,
				FailoverMode:     r.FailoverMode,
				Generation:       1,
			})
	}
}

// WithRequest replaces the group's annotations by this request.
func WithRequest(q v1alpha1.Request) GroupEdit {
	return func(g *v1alpha1.SQLServerAvailabilityGroup) {
		g.Annotations = map[string]string{v1alpha1.AnnotationRequest: q.String()}
	}
}

// WithCondition adds a condition with the message "as the operator says".
func WithCondition(kind string, status metav1.ConditionStatus, reason string) GroupEdit {
	return func(g *v1alpha1.SQLServerAvailabilityGroup) {
		condition := metav1.Condition{Type: kind, Status: status, Reason: reason, Message: "as the operator says"}
		g.Status.Conditions = append(g.Status.Conditions, condition)
	}
}

// WithRollout marks all replicas as outdated, and sets the condition RollingChange with this reason.
func WithRollout(reason string) GroupEdit {
	return func(group *v1alpha1.SQLServerAvailabilityGroup) {
		group.Status.Conditions[0].Status = metav1.ConditionTrue
		group.Status.Conditions[0].Reason = reason

		for i := range group.Status.ReplicaStatuses {
			group.Status.ReplicaStatuses[i].Outdated = true
		}
	}
}

// WithFencedSecondary fences sales-2, whose SQL Server has already stopped.
func WithFencedSecondary(group *v1alpha1.SQLServerAvailabilityGroup) {
	group.Annotations = map[string]string{v1alpha1.AnnotationFenced: `[{"replica":"sales-2"}]`}
	Reconcile(group)
	group.Status.Phase = v1alpha1.PhaseDegraded
}

// FencedForRebuild adds the fence that an interrupted rebuild of this replica leaves.
func FencedForRebuild(name string) GroupEdit {
	return func(g *v1alpha1.SQLServerAvailabilityGroup) {
		g.Annotations = map[string]string{
			v1alpha1.AnnotationFenced: `[{"replica":"` + name + `","reason":"reinit of volume old-data-` + name + `"}]`,
		}
	}
}

// Paused gives the group a pause by alice that the operator has seen.
func Paused(g *v1alpha1.SQLServerAvailabilityGroup) {
	g.Annotations = map[string]string{
		v1alpha1.AnnotationPaused:    "true",
		v1alpha1.AnnotationPauseNote: `{"by":"alice","reason":"disk"}`,
	}
	g.Status.Phase = v1alpha1.PhasePaused
}

// WaitingToHibernate gives the group a hibernation by alice that waits for sales-2 to catch up.
func WaitingToHibernate(g *v1alpha1.SQLServerAvailabilityGroup) {
	metav1.SetMetaDataAnnotation(&g.ObjectMeta, v1alpha1.AnnotationHibernated, "true")
	g.Status.Hibernation = &v1alpha1.HibernationStatus{
		Step:    v1alpha1.HibernationWaiting,
		Since:   metav1.NewTime(Began),
		Message: "sales-2 is behind",
		By:      "alice",
		Reason:  "weekend",
	}
}

// Hibernated gives the group a finished hibernation, so it has no primary.
func Hibernated(g *v1alpha1.SQLServerAvailabilityGroup) {
	WaitingToHibernate(g)
	WithCondition(v1alpha1.ConditionAvailable, metav1.ConditionFalse, v1alpha1.ReasonHibernated)(g)

	g.Status.Phase = v1alpha1.PhaseHibernated
	g.Status.PrimaryReplica = ""
	g.Status.Hibernation.Step = v1alpha1.HibernationAsleep
	g.Status.Hibernation.BackedUpAt = new(metav1.NewTime(Began))

	for i, replica := range g.Status.ReplicaStatuses {
		g.Status.ReplicaStatuses[i] = v1alpha1.ReplicaStatus{Name: replica.Name, State: "hibernated"}
	}
}

// WithLeftBehindObjects adds one of each kind of thing that a switchover leaves behind.
func WithLeftBehindObjects(g *v1alpha1.SQLServerAvailabilityGroup) {
	g.Status.OutsideDatabases = []v1alpha1.OutsideDatabase{
		{Name: "crm", Reason: v1alpha1.ReasonOnPrimaryOnly, Replicas: []string{"sales-0"}},
		{Name: "new", Reason: v1alpha1.ReasonJoining},
		{Name: "old", Reason: v1alpha1.ReasonStranded, Replicas: []string{"sales-2"}},
		{Name: "gone", Reason: v1alpha1.ReasonDropped},
	}
	g.Status.Conditions = append(g.Status.Conditions, metav1.Condition{
		Type:    v1alpha1.ConditionServerObjectsInSync,
		Status:  metav1.ConditionFalse,
		Message: "login web differs",
	})
	g.Status.Conditions = append(g.Status.Conditions, metav1.Condition{
		Type:    v1alpha1.ConditionEncryptionKeysInSync,
		Status:  metav1.ConditionFalse,
		Message: "the master key does not open",
	})
	g.Status.RunningJobs = &v1alpha1.RunningJobs{Replica: "sales-0", Names: []string{"nightly"}}
}

// WithMissingSecret replaces the conditions by those of a group whose pods cannot be recreated without the Secret sa.
func WithMissingSecret(g *v1alpha1.SQLServerAvailabilityGroup) {
	g.Status.Conditions = []metav1.Condition{{
		Type:    v1alpha1.ConditionConfigured,
		Status:  metav1.ConditionFalse,
		Reason:  v1alpha1.ReasonSecretMissing,
		Message: "Secret sa does not exist",
	}, {
		Type:    v1alpha1.ConditionRebuildBlocked,
		Status:  metav1.ConditionTrue,
		Reason:  v1alpha1.ReasonSecretMissing,
		Message: "Secret sa does not exist",
	}}
}

// WithFastClass names the StorageClass fast in the spec.
func WithFastClass(g *v1alpha1.SQLServerAvailabilityGroup) {
	g.Spec.Storage.StorageClassName = new("fast")
}

// WithDamagedLog is a [GroupEdit]: database crm is online, but its log backups fail because of damage.
func WithDamagedLog(g *v1alpha1.SQLServerAvailabilityGroup) {
	g.Status.Backup = &v1alpha1.BackupStatus{
		Problems: []v1alpha1.BackupProblem{{Database: "crm", Reason: "DamagedPages"}},
	}
}

// WithOnlyCopies gives sales-2 a database that a replacement has kept, and a job of its own.
func WithOnlyCopies(g *v1alpha1.SQLServerAvailabilityGroup) {
	g.Status.Unreplicated[2].Databases = []string{"orders_before_1"}
	g.Status.Unreplicated[2].Objects = []string{"job nightly"}
}
