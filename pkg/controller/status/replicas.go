package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/events"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/repair"
)

// maxDatabases is the number of databases that the status lists for one replica.
const maxDatabases = 20

// replicaStatuses returns the status of every replica. It contains no ages or queue sizes, so that it
// does not change at rest.
func replicaStatuses(f GroupFacts) []v1alpha1.ReplicaStatus {
	readiness := map[string]ag.Readiness{}
	if f.Report != nil {
		for _, r := range f.Report.Decision.Readiness {
			readiness[r.Replica] = r
		}
	}

	// The inputs phase reports an annotation that cannot be parsed.
	fenced, _ := v1alpha1.ParseFenced(f.Group.Annotations[v1alpha1.AnnotationFenced])
	out := make([]v1alpha1.ReplicaStatus, 0, len(f.Group.Replicas()))
	for i, spec := range f.Group.Replicas() {
		name := f.Group.ReplicaName(i)
		s := v1alpha1.ReplicaStatus{Name: name, DisplayName: spec.Name, AvailabilityMode: spec.AvailabilityMode}
		if pod := f.Scope.Pods[name]; pod != nil {
			s.Ready = workload.Ready(pod)
			s.Node = pod.Spec.NodeName
		}

		s.Message = cmp.Or(problemOf(f.Scope.Problems, name), volumeMessage(f, name))
		s.Outdated = slices.Contains(f.Scope.Outdated, name)
		s.Volume, s.Volumes = volumeStatus(f.Scope, name, v1alpha1.VolumeData), otherVolumes(f.Scope, name)

		s.Fence = fenceOf(fenced, name)
		s.Fenced = s.Fence != nil
		if f.Report != nil {
			if r := f.Report.Snapshot.Find(name); r != nil {
				fillReplica(&s, f, r)
				fillVersion(&s, f, r)
			}

			if rd, ok := readiness[name]; ok {
				s.FailoverReady = rd.Ready
				if !rd.Ready {
					s.FailoverRefusal = ag.RefusalText(rd.Rule, rd.Message)
				}

				s.ForceRefusal = ag.RefusalText(rd.ForceRule, rd.ForceMessage)
			}
		} else if f.Initialized() {
			keepLastKnownState(&s, f)
		}

		if s.State == "" {
			s.State = podState(f, name)
		}

		if s.Fence != nil && s.Message == "" {
			s.Message = events.FencedText(s.Fence)
		}

		out = append(out, s)
	}

	return out
}

// keepLastKnownState copies the previous status of a replica that this pass could not check, and says in the message that it is
// the last known state. It copies only if the pod was ready then and is ready now.
func keepLastKnownState(s *v1alpha1.ReplicaStatus, f GroupFacts) {
	why := notCheckedText(f.Err)

	if s.Ready {
		s.State = "unknown"
	}

	for _, was := range f.Group.Status.ReplicaStatuses {
		if was.Name != s.Name || !was.Ready || !s.Ready {
			continue
		}

		s.Role = was.Role
		s.State = was.State
		s.Reachable = was.Reachable
		s.Connected = was.Connected
		s.SynchronizationState = was.SynchronizationState
		s.SequenceNumber = was.SequenceNumber
		s.Databases = was.Databases
		s.FailoverReady = was.FailoverReady
		s.FailoverRefusal = was.FailoverRefusal
		s.ForceRefusal = was.ForceRefusal
		s.Version = was.Version
		why = "last known state, because " + why
	}

	if s.Message == "" {
		s.Message = why
	}
}

// notCheckedText returns the message for servers that could not be checked, with the first line of the error.
func notCheckedText(err error) string {
	text := "the servers could not be checked"
	if err != nil {
		text += ": " + firstLine(err.Error())
	}

	return text
}

func fenceOf(fenced []v1alpha1.FencedReplica, replica string) *v1alpha1.FenceStatus {
	for _, x := range fenced {
		if x.Replica == replica {
			return &v1alpha1.FenceStatus{By: x.By, Reason: x.Reason, Since: x.Since}
		}
	}

	return nil
}

func problemOf(problems []scope.Problem, replica string) string {
	for _, p := range problems {
		if p.Replica == replica {
			return p.Message
		}
	}

	return ""
}

func fillReplica(s *v1alpha1.ReplicaStatus, f GroupFacts, r *ag.Replica) {
	s.Reachable = r.Local.Reach == ag.ReachOK
	if s.Reachable && r.Local.Role != ag.RoleNone {
		s.Role = string(r.Local.Role)
		s.SequenceNumber = r.Local.Sequence
	}

	if r.Remote != nil {
		s.Connected = r.Remote.Connected
	}

	if r.Local.Role == ag.RolePrimary {
		s.Connected = true
	}

	s.SynchronizationState = string(worstSync(r))

	s.Databases = troubledDatabases(r)
	s.State = replicaState(f, r)
	if s.Message == "" {
		s.Message = replicaMessage(f, r)
	}
}

// databaseViews returns the state of a replica's databases. For a secondary it prefers the primary's view
// to the secondary's own.
func databaseViews(r *ag.Replica) []ag.Database {
	if r.Local.Role != ag.RolePrimary && r.Remote != nil && len(r.Remote.Databases) > 0 {
		return r.Remote.Databases
	}

	return r.Local.Databases
}

// worstSync returns the worst synchronization state of the replica's databases, or ag.SyncUnknown if none was observed.
func worstSync(r *ag.Replica) ag.SyncState {
	order := []ag.SyncState{
		ag.SyncNotSynchronizing, ag.SyncReverting, ag.SyncInitializing, ag.SyncSynchronizing, ag.SyncSynchronized,
	}

	seen := map[ag.SyncState]bool{}
	for _, d := range databaseViews(r) {
		seen[d.Sync] = true
	}

	for _, s := range order {
		if seen[s] {
			return s
		}
	}

	return ag.SyncUnknown
}

func troubledDatabases(r *ag.Replica) []v1alpha1.ReplicaDatabaseStatus {
	var out []v1alpha1.ReplicaDatabaseStatus
	for _, d := range databaseViews(r) {
		if len(out) == maxDatabases {
			break
		}

		if DatabaseCaughtUp(r, d) {
			continue
		}

		s := v1alpha1.ReplicaDatabaseStatus{
			Name:                 d.Name,
			State:                string(d.State),
			SynchronizationState: string(d.Sync),
			Suspended:            d.Suspended,
		}
		if d.Suspended {
			s.Message = "suspended: " + d.SuspendReason
		}

		out = append(out, s)
	}

	return out
}

// DatabaseCaughtUp reports whether a database is not suspended and is SYNCHRONIZED or, on an asynchronous
// replica, at least SYNCHRONIZING.
func DatabaseCaughtUp(r *ag.Replica, d ag.Database) bool {
	if d.Suspended {
		return false
	}

	if r.Mode == ag.ModeAsynchronous {
		return d.Sync == ag.SyncSynchronizing || d.Sync == ag.SyncSynchronized
	}

	return d.Sync == ag.SyncSynchronized
}

func replicaState(f GroupFacts, r *ag.Replica) string {
	op := f.Operation()
	switch {
	case r.Fenced && r.Local.Reach != ag.ReachOK:
		return ag.StateFenced
	case r.Fenced:
		return "fencing" // its server still responds
	case op != nil && op.Target == r.Name && (op.Phase == ag.PhasePromoting || op.Phase == ag.PhaseFencing):
		return "promoting"
	case r.Local.Reach != ag.ReachOK:
		return podState(f, r.Name)
	case r.Local.Role == ag.RolePrimary:
		return "online"
	case r.Local.Role == ag.RoleNone:
		return "not joined"
	case r.Local.Role == ag.RoleResolving:
		return "resolving"
	case r.Remote != nil && r.Remote.Seeding, r.Rebuilding():
		return "seeding"
	case r.Remote != nil && !r.Remote.Connected:
		return "disconnected"
	}

	if r.Mode == ag.ModeConfigurationOnly {
		return "witness"
	}

	if s := worstSync(r); s != ag.SyncUnknown {
		return strings.ToLower(string(s))
	}

	return "connected"
}

// podState returns the state of a replica whose server was not reached, judging by its pod.
func podState(f GroupFacts, name string) string {
	pod := f.Scope.Pods[name]
	switch {
	case pod == nil:
		return "missing"
	case pod.DeletionTimestamp != nil:
		return "stopping"
	case pod.Spec.NodeName == "":
		return "pending"
	case workload.Ready(pod):
		return "unreachable"
	case f.Initialized() && workload.Runs(pod):
		return "lost"
	}

	return "starting"
}

func replicaMessage(f GroupFacts, r *ag.Replica) string {
	for _, rec := range f.Report.Memory.Recoveries {
		if rec.Replica == r.Name && rec.Symptom == ag.SymptomRecovering {
			return "SQL Server is recovering its databases"
		}

		if rec.Replica == r.Name {
			return repair.Describe(rec)
		}
	}

	if r.Local.Reach != ag.ReachOK && r.Local.Err != nil && r.Pod.Ready {
		return r.Local.Err.Message
	}

	if r.Remote != nil && !r.Remote.Connected && r.Remote.LastConnectText != "" && r.Local.Role != ag.RolePrimary {
		return fmt.Sprintf("the last connection failed with error %d: %s",
			r.Remote.LastConnectError, r.Remote.LastConnectText)
	}

	return strings.TrimPrefix(lagText(f, r), r.Name+" ")
}

// isReplicaCaughtUp reports whether a replica is ready, joined, connected and caught up, and if not, why.
func isReplicaCaughtUp(f GroupFacts, r *ag.Replica) (bool, string) {
	pod := f.Scope.Pods[r.Name]
	switch {
	case r.Fenced:
		return false, "is fenced"
	case f.Scope.Lost[r.Name] != nil:
		return false, lossText(f.Scope.Lost[r.Name])
	case describeDamage(f, r) != "":
		return false, "has a damaged database"
	case pod == nil:
		return false, "has no pod"
	case !workload.Ready(pod):
		return false, "is not ready"
	case r.Local.Reach != ag.ReachOK:
		return false, "does not respond"
	case r.Local.Role == ag.RoleNone:
		return false, "has not joined the group"
	case r.Local.Role != ag.RolePrimary && r.Local.Role != ag.RoleSecondary:
		return false, "is " + roleText(r.Local.Role)
	case r.Local.Role == ag.RolePrimary:
		return true, ""
	case r.Remote == nil || !r.Remote.Connected:
		return false, "is not connected to the primary"
	case r.Mode == ag.ModeConfigurationOnly:
		return true, ""
	}

	for _, d := range databaseViews(r) {
		if !DatabaseCaughtUp(r, d) {
			return false, fmt.Sprintf("database %s is %s", d.Name, cmp.Or(string(d.Sync), "unknown"))
		}
	}

	return true, ""
}

// otherVolumes returns the status of a replica's volumes besides the data volume.
func otherVolumes(sc *scope.Scope, replica string) (all []v1alpha1.NamedVolumeStatus) {
	for _, v := range sc.Server.Volumes(replica)[1:] {
		if s := volumeStatus(sc, replica, v.Kind); s != nil {
			all = append(all, v1alpha1.NamedVolumeStatus{Name: v.Kind, VolumeStatus: *s})
		}
	}

	return all
}

// volumeStatus returns the status of one of a replica's volumes, or nil if it has no PVC.
func volumeStatus(sc *scope.Scope, replica string, kind v1alpha1.VolumeKind) *v1alpha1.VolumeStatus {
	claim := sc.Claim(replica, kind)
	if claim == nil {
		return nil
	}

	s := &v1alpha1.VolumeStatus{Message: sc.VolumeNotes[scope.VolumeName(replica, kind)]}
	if q, ok := claim.Spec.Resources.Requests[corev1.ResourceStorage]; ok {
		s.Requested = q.String()
	}

	if q, ok := claim.Status.Capacity[corev1.ResourceStorage]; ok {
		s.Capacity = q.String()
	}

	if why := workload.ResizeError(claim); why != "" && s.Message != "" {
		s.Message += ": " + events.Shorten(why)
	}

	return s
}
