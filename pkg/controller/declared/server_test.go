package declared

import (
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// A database that a person removes and drops with T-SQL is seen at once: status lists only databases in
// trouble, but the group's configuration has another number.
func TestConcerns_ADatabaseThatLeavesTheGroup(t *testing.T) {
	t.Parallel()

	group := func(change func(*v1alpha1.SQLServerAvailabilityGroupStatus)) *v1alpha1.SQLServerAvailabilityGroup {
		g := &v1alpha1.SQLServerAvailabilityGroup{}
		g.Status.PrimaryReplica = "demo-0"
		g.Status.Authority = &v1alpha1.AuthorityStatus{Epoch: 3}
		g.Status.ReplicaStatuses = []v1alpha1.ReplicaStatus{
			{Name: "demo-0", SequenceNumber: 7},
			{Name: "demo-1", SequenceNumber: 7},
		}
		change(&g.Status)

		return g
	}
	for name, tt := range map[string]struct {
		change func(*v1alpha1.SQLServerAvailabilityGroupStatus)
		want   bool
	}{
		"nothing": {change: func(*v1alpha1.SQLServerAvailabilityGroupStatus) {}, want: false},
		"a secondary is behind": {
			change: func(s *v1alpha1.SQLServerAvailabilityGroupStatus) { s.ReplicaStatuses[1].SequenceNumber = 6 },
			want:   false,
		},
		"the configuration": {
			change: func(s *v1alpha1.SQLServerAvailabilityGroupStatus) { s.ReplicaStatuses[0].SequenceNumber = 8 },
			want:   true,
		},
		"another primary": {
			change: func(s *v1alpha1.SQLServerAvailabilityGroupStatus) { s.PrimaryReplica = "demo-1" },
			want:   true,
		},
		"a new epoch of the same primary": {
			change: func(s *v1alpha1.SQLServerAvailabilityGroupStatus) { s.Authority.Epoch++ },
			want:   true,
		},
		"a hibernation": {
			change: func(s *v1alpha1.SQLServerAvailabilityGroupStatus) {
				s.Hibernation = &v1alpha1.HibernationStatus{Step: v1alpha1.HibernationWaking}
			},
			want: true,
		},
		"a suspect database": {
			change: func(s *v1alpha1.SQLServerAvailabilityGroupStatus) {
				s.UnavailableDatabases = []v1alpha1.UnavailableDatabase{{Name: "crm"}}
			},
			want: true,
		},
		"a database on it alone": {
			change: func(s *v1alpha1.SQLServerAvailabilityGroupStatus) {
				s.OutsideDatabases = []v1alpha1.OutsideDatabase{{Name: "crm"}}
			},
			want: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			if got := affectsDeclaredObjects(event.UpdateEvent{
				ObjectOld: group(func(*v1alpha1.SQLServerAvailabilityGroupStatus) {}),
				ObjectNew: group(tt.change),
			}); got != tt.want {
				t.Errorf("databases are looked at: %v, want %v", got, tt.want)
			}
		})
	}
}

// The sequence number also changes when a secondary restarts.
func TestServerChanges_ASequenceNumberConcernsDatabasesButNoLogins(t *testing.T) {
	t.Parallel()

	before := &v1alpha1.SQLServerAvailabilityGroup{}
	before.Status.PrimaryReplica = "demo-0"
	before.Status.ReplicaStatuses = []v1alpha1.ReplicaStatus{{Name: "demo-0", SequenceNumber: 7}}
	after := before.DeepCopy()
	after.Status.ReplicaStatuses[0].SequenceNumber++

	update := event.UpdateEvent{ObjectOld: before, ObjectNew: after}
	forLogins := serverChangesFor(&v1alpha1.SQLServerLogin{})

	if forLogins.Update(update) || !serverChangesFor(&v1alpha1.SQLServerDatabase{}).Update(update) {
		t.Error("logins are checked, or databases are not")
	}

	if after.Status.PrimaryReplica = "demo-1"; !forLogins.Update(update) {
		t.Error("logins are not checked on a new primary")
	}
}
