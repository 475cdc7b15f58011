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
	// before finds a volume in the stored status, and after finds it in the status that is being written.
	before, after volumeFinder
	// nearLimitText names the databases that are close to the size that the edition allows, or is "".
	nearLimit string
}

// volumeFinder returns the status of a replica's volume of a kind, or nil.
type volumeFinder func(replica string, kind v1alpha1.VolumeKind) *v1alpha1.VolumeStatus

// volumeIn returns the status of the volume of a kind among a replica's data volume and its other volumes, or nil.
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

	finderFor := func(all []v1alpha1.ReplicaStatus) volumeFinder {
		return func(replica string, kind v1alpha1.VolumeKind) *v1alpha1.VolumeStatus {
			if i := slices.IndexFunc(all, func(r v1alpha1.ReplicaStatus) bool { return r.Name == replica }); i >= 0 {
				return volumeIn(all[i].Volume, all[i].Volumes, kind)
			}

			return nil
		}
	}

	storage := storageFacts{
		scope:  f.Scope,
		now:    f.Now,
		before: finderFor(before.ReplicaStatuses),
		after:  finderFor(s.ReplicaStatuses),
	}
	if f.Report != nil {
		storage.measured = f.Report.Snapshot
	}

	storage.fillUseAndPressure(&s.Conditions, f.Group.Generation)
}

// fillStorage adds the use of the volumes to s, which has their sizes already.
func (f InstanceFacts) fillStorage(before, s *v1alpha1.SQLServerInstanceStatus) {
	finderFor := func(s *v1alpha1.SQLServerInstanceStatus) volumeFinder {
		return func(_ string, kind v1alpha1.VolumeKind) *v1alpha1.VolumeStatus {
			return volumeIn(s.Volume, s.Volumes, kind)
		}
	}
	measured := ag.Snapshot{Replicas: []ag.Replica{{Name: f.Instance.ReplicaName(), Manager: f.Manager}}}
	storage := storageFacts{
		scope:     f.Scope,
		measured:  measured,
		now:       f.Now,
		before:    finderFor(before),
		after:     finderFor(s),
		nearLimit: nearLimitText(f.Manager.Product, before.Conditions),
	}
	storage.fillUseAndPressure(&s.Conditions, f.Instance.Generation)
}

// nearLimitText returns the message about databases that are close to the size that the edition allows, or "". The
// stored message stays while the server has not reported. It has no current sizes, so that growth writes no status.
func nearLimitText(product *ag.Product, before []metav1.Condition) string {
	switch stored := FindCondition(before, v1alpha1.ConditionStoragePressure); {
	case product == nil && stored.Reason == v1alpha1.ReasonDatabaseNearLimit:
		return stored.Message
	case product == nil || len(product.NearLimit) == 0:
		return ""
	}

	const maxNamedNearLimit = 5
	edition := ag.EditionOf(product.Edition, product.Version)

	return fmt.Sprintf("the data files of %s have at least %d%% of the %s that %s allows for a database: "+
		"at that limit, writes fail as soon as a file must grow",
		humanize.Some(product.NearLimit, maxNamedNearLimit), ag.NearLimitPercent, humanize.Size(edition.DataFiles),
		edition.Name)
}

// fillUseAndPressure writes how full each volume is, and sets the condition StoragePressure.
func (st storageFacts) fillUseAndPressure(conditions *[]metav1.Condition, generation int64) {
	stored := FindCondition(*conditions, v1alpha1.ConditionStoragePressure)

	server := disks.Server{
		Namespace:   st.scope.Server.Namespace,
		Name:        st.scope.Server.Name,
		Paused:      st.scope.Paused,
		HadPressure: stored.Status == metav1.ConditionTrue && stored.Reason != v1alpha1.ReasonDatabaseNearLimit,
	}
	measuredCount := map[string]int{}
	for _, volume := range st.scope.Disks(st.measured) {
		shown := st.after(volume.Replica, volume.Spec.Kind)
		if shown == nil {
			continue
		}

		disks.ShowUse(shown, st.before(volume.Replica, volume.Spec.Kind), volume.Use, st.now)

		server.Volumes = append(server.Volumes, disks.ObservedVolume{
			Volume:      volume,
			Status:      *shown,
			LogWaitsFor: logWaitsFor(st.measured, volume.Replica),
		})
		if volume.Use != nil {
			measuredCount[volume.Replica]++
		}
	}

	for _, replica := range st.scope.Server.Replicas {
		if measuredCount[replica] < len(st.scope.Server.Volumes(replica)) {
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

// whyUnmeasured returns why the use of a replica's volumes is unknown.
func (st storageFacts) whyUnmeasured(replica string) string {
	if observed := st.measured.Find(replica); observed != nil {
		commands := advice.For(st.scope.Server.Namespace, st.scope.Server.Name)
		if older, hint := ag.OlderManager(observed, ag.LevelDayTwo, commands); older != "" {
			return older + ", which does not measure them (" + hint + ")"
		}
	}

	return replica + " does not respond or has not measured them"
}

// logWaitsFor returns the secondaries that do not receive the primary's transaction log, and so keep it from being
// truncated. It returns nil if the named replica is not the primary.
func logWaitsFor(snapshot ag.Snapshot, primary string) []string {
	if p := snapshot.Find(primary); p == nil || p.Local.Role != ag.RolePrimary {
		return nil
	}

	stalled := func(d ag.Database) bool {
		return d.Suspended || (d.Sync != ag.SyncSynchronized && d.Sync != ag.SyncSynchronizing)
	}
	var names []string
	for i := range snapshot.Replicas {
		replica := &snapshot.Replicas[i]
		if replica.Name == primary || replica.Mode == ag.ModeConfigurationOnly || replica.SeenByPrimary == nil {
			continue
		}

		if !replica.SeenByPrimary.Connected ||
			replica.SeenByPrimary.Seeding ||
			slices.ContainsFunc(replica.SeenByPrimary.Databases, stalled) {
			names = append(names, replica.Name)
		}
	}

	return names
}
