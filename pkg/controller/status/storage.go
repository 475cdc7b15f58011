package status

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/disks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// storageFacts holds the inputs for the use of volumes and for the condition StoragePressure.
type storageFacts struct {
	scope    *scope.Scope
	measured ag.Snapshot
	now      time.Time
	// before and after find the status of a volume, or nil.
	before, after volumeFinder
	// nearLimitText names the databases that are close to the size that the edition allows, or is "".
	nearLimit string
}

type volumeFinder func(replica string, kind v1alpha1.VolumeKind) *v1alpha1.VolumeStatus

func volumeIn(
	data *v1alpha1.VolumeStatus,
	others []v1alpha1.NamedVolumeStatus,
	kind v1alpha1.VolumeKind,
) *v1alpha1.VolumeStatus {
	if kind == v1alpha1.VolumeData {
		return data
	}

	if i := slices.IndexFunc(others, func(v v1alpha1.NamedVolumeStatus) bool { return v.Name == kind }); i >= 0 {
		return &others[i].VolumeStatus
	}

	return nil
}

// fillStorage adds the use of the volumes to s, which has their sizes already. Without the findings of the phases it
// keeps the previous values.
func (f GroupFacts) fillStorage(before, s *v1alpha1.SQLServerAvailabilityGroupStatus) {
	if f.Unchecked {
		for i := range min(len(before.ReplicaStatuses), len(s.ReplicaStatuses)) {
			s.ReplicaStatuses[i].Volumes = before.ReplicaStatuses[i].Volumes
		}

		return
	}

	of := func(all []v1alpha1.ReplicaStatus) volumeFinder {
		return func(replica string, kind v1alpha1.VolumeKind) *v1alpha1.VolumeStatus {
			if i := slices.IndexFunc(all, func(r v1alpha1.ReplicaStatus) bool { return r.Name == replica }); i >= 0 {
				return volumeIn(all[i].Volume, all[i].Volumes, kind)
			}

			return nil
		}
	}

	st := storageFacts{scope: f.Scope, now: f.Now, before: of(before.ReplicaStatuses), after: of(s.ReplicaStatuses)}
	if f.Report != nil {
		st.measured = f.Report.Snapshot
	}

	st.fillUseAndPressure(&s.Conditions, f.Group.Generation)
}

// fillStorage adds the use of the volumes to s, which has their sizes already.
func (f InstanceFacts) fillStorage(before, s *v1alpha1.SQLServerInstanceStatus) {
	of := func(s *v1alpha1.SQLServerInstanceStatus) volumeFinder {
		return func(_ string, kind v1alpha1.VolumeKind) *v1alpha1.VolumeStatus {
			return volumeIn(s.Volume, s.Volumes, kind)
		}
	}
	measured := ag.Snapshot{Replicas: []ag.Replica{{Name: f.Instance.ReplicaName(), Manager: f.Manager}}}
	storageFacts{
		scope:     f.Scope,
		measured:  measured,
		now:       f.Now,
		before:    of(before),
		after:     of(s),
		nearLimit: nearLimitText(f.Manager.Product, before.Conditions),
	}.
		fillUseAndPressure(&s.Conditions, f.Instance.Generation)
}

// nearLimitText keeps the last finding while the server has not reported. It has no sizes, so that growth writes no status.
func nearLimitText(p *ag.Product, before []metav1.Condition) string {
	switch was := FindCondition(before, v1alpha1.ConditionStoragePressure); {
	case p == nil && was.Reason == v1alpha1.ReasonDatabaseNearLimit:
		return was.Message
	case p == nil || len(p.NearLimit) == 0:
		return ""
	}

	const named = 5
	e := ag.EditionOf(p.Edition, p.Version)

	return fmt.Sprintf("the data files of %s have at least %d%% of the %s that %s allows for a database: "+
		"at that limit, writes fail as soon as a file must grow",
		humanize.Some(p.NearLimit, named), ag.NearLimitPercent, humanize.Size(e.DataFiles), e.Name)
}

func (st storageFacts) fillUseAndPressure(conditions *[]metav1.Condition, generation int64) {
	was := FindCondition(*conditions, v1alpha1.ConditionStoragePressure)

	server := disks.Server{
		Namespace: st.scope.Server.Namespace,
		Name:      st.scope.Server.Name,
		Paused:    st.scope.Paused,
		Pressed:   was.Status == metav1.ConditionTrue && was.Reason != v1alpha1.ReasonDatabaseNearLimit,
	}
	measured := map[string]int{}
	for _, v := range st.scope.Disks(st.measured) {
		shown := st.after(v.Replica, v.Spec.Kind)
		if shown == nil {
			continue
		}

		disks.ShowUse(shown, st.before(v.Replica, v.Spec.Kind), v.Use, st.now)

		server.Volumes = append(server.Volumes, disks.Seen{
			Volume:      v,
			Status:      *shown,
			LogWaitsFor: logWaitsFor(st.measured, v.Replica),
		})
		if v.Use != nil {
			measured[v.Replica]++
		}
	}

	for _, replica := range st.scope.Server.Replicas {
		if measured[replica] < len(st.scope.Server.Volumes(replica)) {
			server.Unmeasured = append(server.Unmeasured, st.whyUnmeasured(replica))
		}
	}

	status, reason, message := server.Pressure()
	if status != metav1.ConditionTrue && st.nearLimit != "" { // a full volume stops all databases, so it comes first
		status = metav1.ConditionTrue
		reason = v1alpha1.ReasonDatabaseNearLimit
		message = st.nearLimit
	}

	meta.SetStatusCondition(conditions, metav1.Condition{
		Type:               v1alpha1.ConditionStoragePressure,
		Status:             status,
		Reason:             reason,
		Message:            truncateMessage(message),
		ObservedGeneration: generation,
		LastTransitionTime: metav1.NewTime(st.now),
	})
}

func (st storageFacts) whyUnmeasured(replica string) string {
	if r := st.measured.Find(replica); r != nil {
		if older, hint := ag.OlderManager(r, ag.LevelDayTwo,
			advice.For(st.scope.Server.Namespace, st.scope.Server.Name)); older != "" {
			return older + ", which does not measure them (" + hint + ")"
		}
	}

	return replica + " does not respond or has not measured them"
}

// logWaitsFor returns the replicas that do not receive the transaction log of a primary. It is empty for
// another replica.
func logWaitsFor(s ag.Snapshot, primary string) []string {
	if p := s.Find(primary); p == nil || p.Local.Role != ag.RolePrimary {
		return nil
	}

	stalled := func(d ag.Database) bool {
		return d.Suspended || (d.Sync != ag.SyncSynchronized && d.Sync != ag.SyncSynchronizing)
	}
	var names []string
	for i := range s.Replicas {
		r := &s.Replicas[i]
		if r.Name != primary && r.Mode != ag.ModeConfigurationOnly && r.Remote != nil &&
			(!r.Remote.Connected || r.Remote.Seeding || slices.ContainsFunc(r.Remote.Databases, stalled)) {
			names = append(names, r.Name)
		}
	}

	return names
}
