package verbtest

import (
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// Began is the fixed time at which the fixtures' operations have started.
var Began = time.Date(2026, 5, 6, 7, 8, 9, 0, time.UTC)

// Sales returns the healthy group prod/sales, changed by the edits. It has three synchronous replicas, of which sales-0
// is the primary, and a commit needs one secondary.
func Sales(edits ...GroupEdit) *v1alpha1.SQLServerAvailabilityGroup {
	g := &v1alpha1.SQLServerAvailabilityGroup{
		TypeMeta:   metav1.TypeMeta{APIVersion: v1alpha1.GroupVersion.String(), Kind: "SQLServerAvailabilityGroup"},
		ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "sales", UID: "u1", Generation: 4},
	}
	g.Spec.Storage.DataVolumeSize = resource.MustParse("10Gi")
	g.Spec.RelaxAfterSeconds = 15
	g.Status.InitializationComplete = true
	g.Status.ObservedGeneration = 4
	g.Status.PrimaryReplica = "sales-0"
	g.Status.Phase = v1alpha1.PhaseHealthy
	g.Status.CommitRule = &v1alpha1.CommitRuleStatus{K: 1, Set: []string{"sales-0", "sales-1", "sales-2"}}

	g.Status.Authority = &v1alpha1.AuthorityStatus{Holder: "sales-0", Epoch: 3}
	g.Status.Conditions = []metav1.Condition{
		{
			Type:               v1alpha1.ConditionRollingChange,
			Status:             metav1.ConditionFalse,
			Reason:             v1alpha1.ReasonRolloutComplete,
			ObservedGeneration: 4,
		},
		{
			Type:               v1alpha1.ConditionStorageResizing,
			Status:             metav1.ConditionFalse,
			Reason:             v1alpha1.ReasonResizeComplete,
			ObservedGeneration: 4,
		},
	}
	for i := range 3 {
		g.Spec.Replicas = append(g.Spec.Replicas, v1alpha1.AGReplicaSpec{
			AvailabilityMode: v1alpha1.SynchronousCommit,
			FailoverMode:     v1alpha1.FailoverAutomatic,
		})

		r := v1alpha1.ReplicaStatus{
			Name:                 fmt.Sprintf("sales-%d", i),
			Role:                 "SECONDARY",
			AvailabilityMode:     v1alpha1.SynchronousCommit,
			State:                "synchronized",
			SynchronizationState: "SYNCHRONIZED",
			Connected:            true,
			Reachable:            true,
			Ready:                true,
			SequenceNumber:       77,
			FailoverReady:        true,
			Volume:               &v1alpha1.VolumeStatus{Requested: "10Gi", Capacity: "10Gi"},
		}
		if i == 0 {
			r.Role = "PRIMARY"
			r.State = "online"
			r.FailoverReady = false
			r.FailoverRefusal = "it is the primary"
		}

		g.Status.ReplicaStatuses = append(g.Status.ReplicaStatuses, r)
		g.Status.Unreplicated = append(g.Status.Unreplicated, v1alpha1.Unreplicated{
			Replica:         r.Name,
			ObjectsCompared: true,
		})
	}

	for _, edit := range edits {
		edit(g)
	}

	return g
}

// Standby returns [Sales] as a standby that restores the backups of [StandbySource].
func Standby() *v1alpha1.SQLServerAvailabilityGroup {
	g := Sales()
	g.Spec.RestoreFrom = &v1alpha1.ServerRestoreFrom{Server: "sales", Follow: true}
	g.Status.Restore = &v1alpha1.ServerRestoreStatus{
		Phase:          v1alpha1.ServerRestoreRunning,
		Reason:         v1alpha1.ReasonStandby,
		Archive:        "sales-k3v9x2",
		RestoredTo:     "2026-05-06T07:08:09Z",
		TotalDatabases: 2,
		Standby:        &v1alpha1.StandbyStatus{Source: "east/sales"},
		Databases: []v1alpha1.RestoredDatabase{
			{Name: "idle", State: "Restored", RestoredTo: "2026-05-06T07:00:00Z"},
			{Name: "orders", State: "Restored", RestoredTo: "2026-05-06T07:08:09Z"},
		},
	}

	return g
}

// StandbySource returns the group east/sales, which accepts writes and takes backups.
func StandbySource() *v1alpha1.SQLServerAvailabilityGroup {
	g := Sales()
	g.Namespace = "east"
	g.UID = "u2"

	g.Status.Backup = &v1alpha1.BackupStatus{Archive: "sales-k3v9x2"}
	g.Spec.Backup = &v1alpha1.BackupSpec{Mode: v1alpha1.BackupManaged, Store: &v1alpha1.StoreSpec{}}
	g.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionAvailable, Status: metav1.ConditionTrue}}

	return g
}

// ReportsInstance returns the running instance prod/reports.
func ReportsInstance() *v1alpha1.SQLServerInstance {
	i := &v1alpha1.SQLServerInstance{
		TypeMeta:   metav1.TypeMeta{APIVersion: v1alpha1.GroupVersion.String(), Kind: "SQLServerInstance"},
		ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "reports", UID: "i1", Generation: 2},
	}
	i.Spec.Storage.DataVolumeSize = resource.MustParse("10Gi")
	i.Spec.MSSQLConf = map[string]string{"memory.memorylimitmb": "1500"}
	i.Status.ObservedGeneration = 2
	i.Status.Phase = v1alpha1.PhaseRunning
	i.Status.Volume = &v1alpha1.VolumeStatus{Requested: "10Gi", Capacity: "10Gi"}
	i.Status.Conditions = []metav1.Condition{
		{Type: v1alpha1.ConditionRollingChange, Status: metav1.ConditionFalse, ObservedGeneration: 2},
		{Type: v1alpha1.ConditionAvailable, Status: metav1.ConditionTrue, ObservedGeneration: 2},
	}

	return i
}

// BusyDatabase returns the database erp of a server, during work with the ID w1. The reason says whether that is an
// import, a restore or a replacement.
func BusyDatabase(server, reason string) *v1alpha1.SQLServerDatabase {
	d := &v1alpha1.SQLServerDatabase{
		TypeMeta:   metav1.TypeMeta{APIVersion: v1alpha1.GroupVersion.String(), Kind: "SQLServerDatabase"},
		ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "erp", UID: "d1"},
	}
	d.Spec.ServerRef.Name = server

	d.Status.Conditions = []metav1.Condition{{
		Type:   v1alpha1.ConditionReady,
		Status: metav1.ConditionFalse,
		Reason: reason,
	}}
	d.Status.Restore = &v1alpha1.DatabaseRestoreStatus{ID: "w1", Phase: v1alpha1.RestoreRunning, Replica: server + "-0"}
	switch reason {
	case v1alpha1.ReasonImporting:
		d.Spec.ImportFrom = &v1alpha1.DatabaseImportFrom{}
		d.Status.Restore.Import = &v1alpha1.DatabaseImportStatus{}
	case v1alpha1.ReasonRestoring:
		d.Spec.RestoreFrom = &v1alpha1.DatabaseRestoreFrom{Database: "erp"}
	case v1alpha1.ReasonReplacing:
		d.Annotations = map[string]string{v1alpha1.AnnotationRequest: `{"id":"w1","kind":"restore"}`}
		d.Status.Restore = nil
		d.Status.Replacement = &v1alpha1.DatabaseReplacementStatus{ID: "w1", Phase: v1alpha1.RestoreRunning}
	}

	return d
}

// StaleLease returns a Lease that the API server last saw renewed d ago. Its own renewal time lies in the future, as if
// the holder's clock were wrong.
func StaleLease(namespace, name string, d time.Duration) *coordinationv1.Lease {
	written := metav1.NewTime(time.Now().Add(-d))

	return &coordinationv1.Lease{
		ObjectMeta: metav1.ObjectMeta{
			Namespace:     namespace,
			Name:          name,
			ManagedFields: []metav1.ManagedFieldsEntry{{Manager: "x", Time: &written}},
		},
		Spec: coordinationv1.LeaseSpec{
			HolderIdentity:       new("x"),
			LeaseDurationSeconds: new(int32(7)),
			RenewTime:            &metav1.MicroTime{Time: time.Now().Add(time.Hour)},
		},
	}
}

// FilesOutsideVolumes is the condition of a server with a database file that a restart would lose.
var FilesOutsideVolumes = metav1.Condition{
	Type:    v1alpha1.ConditionConfigured,
	Status:  metav1.ConditionFalse,
	Reason:  v1alpha1.ReasonFilesOutsideVolumes,
	Message: "/tmp/a.mdf",
}
