// Package statustest provides the healthy availability group that tests of the operator start from.
package statustest

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// Now is the time of the fixture.
var Now = time.Date(2026, 4, 5, 6, 7, 8, 0, time.UTC)

// HealthyGroup returns the group shop with three synchronized replicas, of which shop-0 is the primary, and what a pass
// finds for it. Each call returns new values, which the test may change.
func HealthyGroup() (*v1alpha1.SQLServerAvailabilityGroup, *scope.Scope, *agops.Report) {
	group := &v1alpha1.SQLServerAvailabilityGroup{
		ObjectMeta: metav1.ObjectMeta{Name: "shop", Namespace: "sales", UID: "u", Generation: 3},
	}
	group.Spec.Replicas = make([]v1alpha1.AGReplicaSpec, 3)
	group.Status.InitializationComplete = true

	sc := scope.New(desired.For(group), group)
	report := &agops.Report{
		Authority: ag.Authority{
			Exists:  true,
			Epoch:   4,
			Holder:  ag.Run{Replica: "shop-0", PodUID: "p0", Nonce: "n"},
			GroupID: "gid",
			CommitRule: ag.CommitRule{
				RequiredSecondaries: 1,
				Number:              2,
				Members:             []ag.Member{{Replica: "shop-0"}, {Replica: "shop-1"}, {Replica: "shop-2"}},
			},
		},
		Memory: ag.Memory{Initialized: true},
	}
	for i := range 3 {
		name := group.ReplicaName(i)
		sc.Pods[name] = &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Name: name, Labels: sc.Server.Selector()},
			Spec:       corev1.PodSpec{NodeName: "node-" + name},
			Status: corev1.PodStatus{
				Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}},
			},
		}
		replica := ag.Replica{Name: name, Ordinal: i, Mode: ag.ModeSynchronous, AutoFailover: true}

		replica.Local = ag.Local{
			Reach:    ag.ReachOK,
			Role:     ag.RoleSecondary,
			Version:  "16.0.1",
			GroupID:  "gid",
			Sequence: 7,
		}
		db := ag.Database{Name: "orders", State: ag.DatabaseOnline, Sync: ag.SyncSynchronized, Joined: true}
		if i == 0 {
			replica.Local.Role = ag.RolePrimary
			replica.Pod.RoleLabel = ag.RolePrimary
			replica.Local.Databases = []ag.Database{db}
		} else {
			replica.SeenByPrimary = &ag.Remote{Connected: true, Role: ag.RoleSecondary, Databases: []ag.Database{db}}
			report.Decision.Readiness = append(report.Decision.Readiness, ag.Readiness{
				Replica:       name,
				CanBePromoted: true,
			})
		}

		report.Snapshot.Replicas = append(report.Snapshot.Replicas, replica)
	}

	return group, sc, report
}
