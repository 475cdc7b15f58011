// Package plans compares what the plugin's plans say with what the operator's status says after the change.
package plans

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/decide"
)

var now = time.Date(2026, 5, 6, 7, 8, 9, 0, time.UTC)

// fault is what is wrong with a server.
type fault string

const (
	well   fault = "well"
	down   fault = "down"
	fenced fault = "fenced"
	behind fault = "behind"
	// stale is a former primary that has not caught up yet.
	stale fault = "stale"
	// managerSilent shows in the status only as the operator's verdict.
	managerSilent fault = "manager silent"
)

type server struct {
	Mode   v1alpha1.AvailabilityMode
	Manual bool
	Fault  fault
}

func (s server) runs() bool { return s.Fault != down && s.Fault != fenced }

func (s server) isSynchronous() bool { return s.Mode == v1alpha1.SynchronousCommit }

func (s server) hasCaughtUp() bool { return s.Fault == well || s.Fault == managerSilent }

// world is the truth about a group. It shares no code with the plugin's forecast.
type world struct {
	Servers     []server
	Primary     int
	Required    bool
	NoAutomatic bool
	Paused      bool
	// TypeNone is true for clusterType NONE. Commits then wait for one secondary if Required is set, and else for none.
	TypeNone bool
	// K is the number of secondaries that commits wait for.
	K int32
}

func nameOf(ordinal int) string { return fmt.Sprintf("g-%d", ordinal) }

// healthyWorld returns a group of this many synchronous replicas.
func healthyWorld(replicas int) world {
	return world{Servers: slices.Repeat([]server{{Mode: v1alpha1.SynchronousCommit, Fault: well}}, replicas)}.settled()
}

// randomWorld returns a group of two to six replicas, of which some have a fault.
func randomWorld(random *rand.Rand) world {
	oneIn := func(n int) bool { return random.IntN(n) == 0 }

	w := healthyWorld(2 + random.IntN(4))
	w.Primary = random.IntN(len(w.Servers))
	w.Required = oneIn(3)
	w.NoAutomatic = oneIn(6)

	switch {
	case len(w.Servers) == 2 && oneIn(2):
		w.Servers = append(w.Servers, server{Mode: v1alpha1.ConfigurationOnly, Manual: true, Fault: well})
	case oneIn(4):
		w.Servers = append(w.Servers, server{Mode: v1alpha1.AsynchronousCommit, Manual: true, Fault: well})
	}

	for i := range w.Servers {
		faults := []fault{down, fenced}
		if w.Servers[i].isSynchronous() {
			faults = append(faults, behind, stale, managerSilent)
			w.Servers[i].Manual = oneIn(8)
		}

		if i != w.Primary && oneIn(4) {
			w.Servers[i].Fault = faults[random.IntN(len(faults))]
		}
	}

	w.TypeNone = oneIn(4) && !w.hasWitness()

	return w.settled()
}

func (w world) hasWitness() bool {
	return w.Servers[len(w.Servers)-1].Mode == v1alpha1.ConfigurationOnly
}

// noPrimary is the value of Primary if no replica could take over.
const noPrimary = -1

func (w world) hasPrimary() bool { return w.Primary != noPrimary && w.Servers[w.Primary].runs() }

// with returns the world in which one server has this fault.
func (w world) with(ordinal int, f fault) world {
	w.Servers = slices.Clone(w.Servers)
	w.Servers[ordinal].Fault = f

	return w
}

// settled returns the world after the primary has adapted the commit rule, as the manual describes it.
func (w world) settled() world {
	var synchronous, synchronized int32
	for i, s := range w.Servers {
		if !s.isSynchronous() {
			continue
		}

		synchronous++

		if i != w.Primary && s.hasCaughtUp() {
			synchronized++
		}
	}

	switch {
	case w.TypeNone && w.Required:
		w.K = 1
	case w.TypeNone:
		w.K = 0
	case w.Required:
		w.K = synchronous / 2
	default:
		w.K = min(synchronous/2, synchronized)
	}

	return w
}

// resource returns the group without a status.
func (w world) resource() *v1alpha1.SQLServerAvailabilityGroup {
	group := &v1alpha1.SQLServerAvailabilityGroup{
		TypeMeta:   metav1.TypeMeta{APIVersion: v1alpha1.GroupVersion.String(), Kind: "SQLServerAvailabilityGroup"},
		ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "g", UID: "u", Generation: 1},
	}
	group.Annotations = map[string]string{}
	group.Spec.RelaxAfterSeconds = 15
	group.Status.InitializationComplete = true

	automatic := !w.NoAutomatic
	group.Spec.AutomaticFailover.Enabled = &automatic

	if w.TypeNone {
		group.Spec.ClusterType = v1alpha1.ClusterTypeNone
	}

	if w.Required && w.TypeNone {
		group.Spec.RequiredSynchronizedSecondariesToCommit = &w.K
	} else if w.Required {
		group.Spec.Durability = v1alpha1.DurabilityRequired
	}

	if w.Paused {
		group.Annotations[v1alpha1.AnnotationPaused] = "true"
	}

	var fences []v1alpha1.FencedReplica
	for i, s := range w.Servers {
		spec := v1alpha1.AGReplicaSpec{AvailabilityMode: s.Mode, FailoverMode: v1alpha1.FailoverAutomatic}
		if s.Manual {
			spec.FailoverMode = v1alpha1.FailoverManual
		}

		group.Spec.Replicas = append(group.Spec.Replicas, spec)

		if s.Fault == fenced {
			fences = append(fences, v1alpha1.FencedReplica{Replica: nameOf(i)})
		}
	}

	if len(fences) > 0 {
		text, _ := json.Marshal(fences) // These values always encode.
		group.Annotations[v1alpha1.AnnotationFenced] = string(text)
	}

	return group
}

// input returns what the operator observes.
func (w world) input() decide.Input {
	policy, _ := kubestore.PolicyFromGroup(w.resource()) // The annotation is well formed.
	holder := nameOf(w.Primary)

	in := decide.Input{
		Now:    now,
		Policy: policy,
		Memory: ag.Memory{Initialized: true, Replicas: policy.KnownReplicas},
		Authority: ag.Authority{
			Exists:      true,
			AGUID:       "u",
			Epoch:       3,
			Holder:      ag.Run{Replica: holder, PodUID: "pod-" + holder, Nonce: "n"},
			LastPrimary: holder,
			Notes:       &ag.Notes{},
		},
	}
	in.Authority.Notes.UpdatedInEpoch.Epoch = in.Authority.Epoch

	if !w.TypeNone {
		in.Authority.CommitRule.RequiredSecondaries = w.K
	}

	for i, s := range w.Servers {
		in.Snapshot.Replicas = append(in.Snapshot.Replicas, w.observe(i))

		if s.isSynchronous() {
			in.Authority.CommitRule.Members = append(in.Authority.CommitRule.Members, ag.Member{Replica: nameOf(i)})
		}

		if s.Fault == stale {
			in.Authority.StaleReplicas = append(in.Authority.StaleReplicas, nameOf(i))
		}
	}

	return in
}

// observe returns what the operator sees of one server.
func (w world) observe(ordinal int) ag.Replica {
	s := w.Servers[ordinal]
	replica := ag.Replica{
		Name:         nameOf(ordinal),
		Ordinal:      ordinal,
		Mode:         kubestore.Mode(s.Mode),
		AutoFailover: !s.Manual,
		Fenced:       s.Fault == fenced,
		Pod:          ag.Pod{Exists: true, UID: "pod-" + nameOf(ordinal), Ready: s.runs()},
		Local:        ag.Local{Reach: ag.ReachRefused},
	}
	if s.Fault != managerSilent {
		replica.Manager = ag.ManagerStatus{Reach: ag.ReachOK, Nonce: "n"}
	}

	if s.runs() {
		replica.Local = ag.Local{
			Reach:            ag.ReachOK,
			Role:             ag.RoleSecondary,
			Sequence:         7,
			RequiredToCommit: w.K,
			Databases:        s.databases(),
			UserDatabases:    []ag.UserDatabase{{Name: "orders", InGroup: true}},
		}
	}

	switch {
	case !w.hasPrimary():
		// No primary reports on the others.
	case ordinal == w.Primary:
		replica.Local.Role = ag.RolePrimary
		replica.Local.LeaseEnabled = !w.TypeNone
		replica.Local.LeaseRemaining = time.Minute
		replica.Pod.RoleLabel = ag.RolePrimary

		for i, member := range w.Servers {
			replica.Local.ConfiguredReplicas = append(replica.Local.ConfiguredReplicas,
				ag.ConfiguredReplica{Server: nameOf(i), Mode: kubestore.Mode(member.Mode)})
		}
	default:
		replica.SeenByPrimary = &ag.Remote{Connected: s.runs(), Databases: s.databases()}
	}

	return replica
}

func (s server) databases() []ag.Database {
	orders := ag.Database{Name: "orders", State: ag.DatabaseOnline, Sync: ag.SyncSynchronizing, Joined: true}

	switch {
	case s.Mode == v1alpha1.ConfigurationOnly:
		return nil
	case !s.runs():
		orders.Sync = ag.SyncNotSynchronizing
	case s.isSynchronous() && s.hasCaughtUp():
		orders.Sync = ag.SyncSynchronized
		orders.FailoverReady = true
	}

	return []ag.Database{orders}
}

// reported returns the group with the status that the operator writes for this world.
func (w world) reported() *v1alpha1.SQLServerAvailabilityGroup {
	group := w.resource()
	in := w.input()

	sc := scope.New(desired.For(group), group)
	sc.Paused = w.Paused

	for i, s := range w.Servers {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: nameOf(i), Labels: sc.Server.Selector()}}
		if s.runs() {
			pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
		}

		sc.Pods[pod.Name] = pod
	}

	report := &agops.Report{
		Now:       now,
		Policy:    in.Policy,
		Authority: in.Authority,
		Snapshot:  in.Snapshot,
		Memory:    in.Memory,
		Decision:  decide.Decide(in),
	}
	kubestore.SetMemory(&group.Status, in.Memory)
	status.GroupFacts{Group: group, Scope: sc, Report: report, Now: now}.Fill(&group.Status)

	return group
}

// roleChangeOn returns the role change that the operator begins on this request, or nil if it refuses.
func (w world) roleChangeOn(request ag.Request) *ag.Operation {
	request.ID = "r"
	request.Kind = "failover"

	in := w.input()
	in.Request = &request

	return roleChangeIn(in, request.ID)
}

// roleChangeIn returns the role change that the operator begins for the request with this ID, or nil. For the ID "" it
// is the one that the operator begins by itself.
func roleChangeIn(in decide.Input, requestID string) *ag.Operation {
	for _, action := range decide.Decide(in).Actions {
		swap, ok := action.(ag.Swap)
		if ok && swap.Next.Operation != nil && swap.Next.Operation.RequestID == requestID {
			return swap.Next.Operation
		}
	}

	return nil
}

// after returns the world once the role change has ended.
func (w world) after(operation *ag.Operation) world {
	for i, s := range w.Servers {
		switch {
		case nameOf(i) == operation.Target:
			w = w.with(i, well)
			w.Primary = i
		case operation.Kind == ag.OperationForced && s.runs() && s.isSynchronous():
			w = w.with(i, stale)
		}
	}

	return w.settled()
}
