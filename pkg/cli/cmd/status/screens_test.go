package status

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

var update = flag.Bool("update", false, "rewrite golden files")

var now = time.Date(2026, 8, 22, 8, 15, 35, 0, time.UTC)

var program = cmdline.Program{Name: "kubectl mssql"}

func before(d time.Duration) time.Time { return now.Add(-d) }

func ago(d time.Duration) metav1.Time { return metav1.NewTime(before(d)) }

func ptr(v int64) *int64 { return &v }

const day = 24 * time.Hour

// group is a healthy group of three; the cases change it.
func group() (*v1alpha1.SQLServerAvailabilityGroup, status.Input) {
	g := &v1alpha1.SQLServerAvailabilityGroup{}

	g.Namespace = "prod"
	g.Name = "sales"
	for range 3 {
		g.Spec.Replicas = append(g.Spec.Replicas, v1alpha1.AGReplicaSpec{
			AvailabilityMode:  v1alpha1.SynchronousCommit,
			FailoverMode:      v1alpha1.FailoverAutomatic,
			ReadableSecondary: true,
		})
	}

	for _, n := range []string{"audit", "crm", "hr", "orders"} {
		g.Spec.Databases = append(g.Spec.Databases, v1alpha1.DatabaseSpec{Name: n})
	}

	g.Spec.MSSQLConf = map[string]string{"memory.memorylimitmb": "8192"}
	st := &g.Status
	st.Phase = v1alpha1.PhaseHealthy
	st.PrimaryReplica = "sales-0"

	st.InitializationComplete = true
	st.Version = "16.0.4195.2"
	for i, node := range []string{"node-a", "node-b", "node-c"} {
		r := v1alpha1.ReplicaStatus{
			Name:                 g.ReplicaName(i),
			Role:                 "SECONDARY",
			AvailabilityMode:     v1alpha1.SynchronousCommit,
			SynchronizationState: "SYNCHRONIZED",
			Connected:            true,
			Reachable:            true,
			State:                "synchronized",
			SequenceNumber:       25769803779,
			FailoverReady:        true,
			Ready:                true,
			Node:                 node,
		}
		if i == 0 {
			r.Role = "PRIMARY"
			r.State = "online"
			r.FailoverReady = false
			r.FailoverRefusal = "it is the primary"
		}

		st.ReplicaStatuses = append(st.ReplicaStatuses, r)
	}

	st.CommitRule = &v1alpha1.CommitRuleStatus{K: 1, Number: 3, Set: g.ReplicaNames()}
	st.Conditions = []metav1.Condition{{
		Type:               v1alpha1.ConditionAvailable,
		Status:             metav1.ConditionTrue,
		Reason:             v1alpha1.ReasonAsExpected,
		LastTransitionTime: ago(12 * day),
	}}

	st.History = []v1alpha1.RoleChange{{
		Kind:        "planned",
		From:        "sales-1",
		To:          "sales-0",
		Result:      "done",
		StartedAt:   ago(12 * day),
		CompletedAt: ago(12 * day),
	}}
	in := status.Input{
		Group: g,
		Lease: &status.LeaseFacts{
			Renewed:  before(time.Second),
			Age:      time.Second,
			AgeKnown: true,
			Authority: ag.Authority{
				Exists:      true,
				Holder:      ag.Run{Replica: "sales-0", PodUID: "u"},
				Epoch:       7,
				LastPrimary: "sales-0",
				CommitRule: ag.CommitRule{
					Number:              3,
					RequiredSecondaries: 1,
					Members:             []ag.Member{{Replica: "sales-0"}, {Replica: "sales-1"}, {Replica: "sales-2"}},
				},
			},
		},
		CommonInput: status.CommonInput{
			Now:           now,
			PluginVersion: "1.4.0",
			Self:          program,
			Pods:          map[string]status.PodFacts{},
			Reports:       map[string]managerapi.Report{},
			Operator:      &status.Operator{Namespace: "kubectl-mssql-system", Version: "1.4.0", Ready: 2, Replicas: 2},
		},
	}
	for i, name := range g.ReplicaNames() {
		in.Pods[name] = status.PodFacts{
			Created:    before(41 * day),
			Node:       st.ReplicaStatuses[i].Node,
			Ready:      true,
			ReadySince: before(41 * day),
		}
		in.Reports[name] = report(name, i == 0)
	}

	return g, in
}

// report of a manager; only a primary speaks of all copies.
func report(name string, primary bool) managerapi.Report {
	fresh := 0.2
	expiry := now.Add(300 * day)

	r := managerapi.Report{
		Replica:            name,
		Version:            "1.4.0",
		Server:             "running",
		Role:               ag.RoleSecondary,
		Sequence:           25769803779,
		MeasuredAgoSeconds: &fresh,
		Endpoint:           "STARTED",
		CertificateExpiry:  &expiry,
	}
	if primary {
		r.Role = ag.RolePrimary
		r.Holder = true
	}

	for _, db := range []string{"audit", "crm", "hr", "orders"} {
		for _, replica := range []string{"sales-0", "sales-1", "sales-2"} {
			c := managerapi.Copy{Replica: replica, Database: db, Sync: ag.SyncSynchronized}
			switch {
			case primary && replica == name:
				c.State = "ONLINE"
				c.LogReuse = "LOG_BACKUP"
			case primary:
				c.SendQueue, c.RedoQueue, c.LagSeconds = ptr(0), ptr(0), ptr(0)
				if replica == "sales-2" && db == "crm" {
					c.RedoQueue = ptr(12 << 10)
				}
			case replica == name:
				c.State, c.RedoQueue = "ONLINE", ptr(0)
			default:
				continue
			}

			r.Copies = append(r.Copies, c)
		}
	}

	return r
}

// loseReplica takes a replica away: no answer, its pod not ready.
func loseReplica(in status.Input, name string, since time.Duration, waiting string) {
	delete(in.Reports, name)
	p := in.Pods[name]
	p.Ready, p.ReadySince, p.Waiting = false, before(since), waiting
	in.Pods[name] = p
	in.Errors = append(in.Errors, status.ReadError{
		Code:    "MSSQL6001",
		Message: name + ": no response in time",
		Source:  "manager/" + name,
	})
}

// editCopies changes the copies of one replica in a report.
func editCopies(in status.Input, reporter, replica string, change func(*managerapi.Copy)) {
	r := in.Reports[reporter]
	for i := range r.Copies {
		if r.Copies[i].Replica == replica {
			change(&r.Copies[i])
		}
	}

	in.Reports[reporter] = r
}

func screens() map[string]status.Input {
	return map[string]status.Input{
		"healthy":       healthyScreen(),
		"failing-over":  failingOverScreen(),
		"suspecting":    suspectingScreen(),
		"led-elsewhere": ledElsewhereScreen(),
		"fencing":       fencingScreen(),
		"blocked":       blockedScreen(),
		"seeding":       seedingScreen(), "fenced": fencedScreen(), "new": newScreen(), "async": asyncScreen(),
		"operator-down":   operatorDownScreen(),
		"all-down":        allDownScreen(),
		"few-rights":      fewRightsScreen(),
		"one-unreachable": oneUnreachableScreen(),
		"paused":          pausedScreen(),
		"operator-silent": operatorSilentScreen(),
		"primary-silent":  primarySilentScreen(),
		"primary-denies":  primaryDeniesScreen(),
		"nobody-asked":    nobodyAskedScreen(), "moves-already": movesAlreadyScreen(),
		"unschedulable": unschedulableScreen(true), "unschedulable-unread": unschedulableScreen(false),
	}
}

func healthyScreen() status.Input {
	_, in := group()

	in.ReadsLeadTo = []string{"sales-1", "sales-2"}
	in.Budget = &status.Budget{Name: "sales", Allowed: 1, Healthy: 3, Wanted: 2}
	for i := range maxEventsShown + 2 {
		in.Events = append(in.Events, cluster.Event{
			Time:    before(time.Duration(30-i) * time.Minute),
			Count:   1,
			Type:    "Normal",
			Object:  "pod/sales-0",
			Reason:  "Pulled",
			Message: fmt.Sprintf("image %d", i),
		})
	}

	in.Events = append(in.Events, cluster.Event{
		Time:    before(time.Minute),
		Count:   3,
		Type:    "Warning",
		Object:  "sqlag/sales",
		Reason:  "ReplicaInTrouble",
		Message: "sales-1 did not\nanswer",
	})

	return in
}

func failingOverScreen() status.Input {
	g, in := group()
	st := &g.Status
	st.Phase = v1alpha1.PhaseFailingOver
	st.TargetPrimary = "sales-1"
	st.PrimaryReplica = ""
	st.Conditions[0].Status, st.Conditions[0].LastTransitionTime = metav1.ConditionFalse, ago(31*time.Second)
	a := &in.Lease.Authority
	a.Holder = ag.Run{Replica: "sales-1", PodUID: "v"}
	a.Epoch = 8
	a.Operation = &ag.Operation{
		ID:        "fo-7c1d",
		Kind:      ag.OperationFailover,
		Phase:     ag.PhasePromoting,
		From:      "sales-0",
		Target:    "sales-1",
		Owner:     "the operator",
		Cause:     "sales-0 lost (its container ended, exit code 137)",
		StartedAt: before(18 * time.Second),
		Deadline:  before(18*time.Second - 2*time.Minute),
		Steps: []ag.Step{
			{At: before(18 * time.Second), What: "primary declared lost: its container ended (exit code 137)"},
			{At: before(17 * time.Second), What: "sales-1 chosen: sequence 25769803779, 2 of 2 needed answers"},
			{At: before(16 * time.Second), What: "old primary fenced: proof of death"},
		},
	}
	st.ReplicaStatuses[0] = v1alpha1.ReplicaStatus{
		Name:             "sales-0",
		State:            "lost",
		Node:             "node-a",
		AvailabilityMode: v1alpha1.SynchronousCommit,
		FailoverRefusal:  "R9: it lost the Lease",
		ForceRefusal:     "R12: it does not respond",
	}
	st.ReplicaStatuses[1].Role, st.ReplicaStatuses[1].State, st.ReplicaStatuses[1].Ready = "RESOLVING", "promoting",
		false
	st.ReplicaStatuses[2].State, st.ReplicaStatuses[2].Connected = "disconnected", false
	loseReplica(in, "sales-0", 31*time.Second, "container ended: Error, exit code 137")
	in.Errors = append(in.Errors, status.ReadError{
		Code:    "MSSQL6001",
		Message: "sales-0: no response in time",
		Source:  "manager/sales-0",
	})
	r := in.Reports["sales-1"]
	r.Role = ag.RoleResolving
	in.Reports["sales-1"] = r
	editCopies(in, "sales-1", "sales-1", func(c *managerapi.Copy) {
		if c.Database == "orders" {
			c.State, c.RedoQueue = "RECOVERING", ptr(1288490189)
		}
	})

	return in
}

// suspectingScreen has writes down and no failover started yet.
func suspectingScreen() status.Input {
	in := failingOverScreen()
	st := &in.Group.Status
	st.Reason = "primary sales-0 does not answer (timeout)"
	st.Elected, st.Waiting = "sales-1", &v1alpha1.WaitStatus{
		For:   "the suspicion against sales-0",
		Until: new(ago(-12 * time.Second)),
	}
	st.Findings = []v1alpha1.FindingStatus{{
		Replica: "sales-0",
		Message: "it does not respond (timeout) and its Lease is not renewed: suspected since 08:15:27",
	}}
	st.ReplicaStatuses[1].Role, st.ReplicaStatuses[1].State = "SECONDARY", "synchronized"
	st.ReplicaStatuses[2].FailoverReady, st.ReplicaStatuses[2].FailoverRefusal = false, "R12: sales-1 would win"
	in.Lease.Authority.Operation = nil
	in.Lease.Authority.Holder = ag.Run{Replica: "sales-0", PodUID: "u"}
	r := report("sales-1", false)
	in.Reports["sales-1"] = r

	return in
}

// ledElsewhereScreen is a healthy group whose write Service routes to a secondary.
func ledElsewhereScreen() status.Input {
	_, in := group()
	in.WritesLeadTo = []string{"sales-1"}
	in.WriteRoutingKnown = true

	return in
}

// fencingScreen has a failover that waits until the old primary can no longer write.
func fencingScreen() status.Input {
	in := failingOverScreen()
	st := &in.Group.Status
	in.Lease.Authority.Operation.Phase = ag.PhaseFencing
	in.Lease.Authority.Operation.Cause = "sales-0: it does not respond (timeout) and its Lease is not renewed"
	in.Lease.Authority.Operation.Steps = []ag.Step{{At: before(18 * time.Second), What: "sales-1 nominated"}}
	st.Elected, st.Waiting = "sales-1", &v1alpha1.WaitStatus{
		For:   "the write lease of sales-0 to end",
		Until: new(ago(-3 * time.Second)),
	}
	st.Findings = []v1alpha1.FindingStatus{{
		Replica: "sales-0",
		Message: "R9: it lost the Lease and is not fenced yet: the full wait of 24s is not over",
	}}

	return in
}

func blockedScreen() status.Input {
	g, in := group()
	st := &g.Status
	st.Phase = v1alpha1.PhaseBlocked
	st.Reason = "sales-1: the last primary sales-0 does not answer"
	st.PrimaryReplica = ""
	st.Conditions[0].Status, st.Conditions[0].LastTransitionTime = metav1.ConditionFalse,
		ago(6*time.Minute+12*time.Second)
	st.Conditions = append(st.Conditions, metav1.Condition{
		Type:               v1alpha1.ConditionFailoverBlocked,
		Status:             metav1.ConditionTrue,
		Reason:             v1alpha1.ReasonNoSafeCandidate,
		Message:            "bring sales-0 back",
		LastTransitionTime: ago(5 * time.Minute),
	})
	st.CommitRule.K = 0
	in.Lease.Authority.CommitRule.RequiredSecondaries = 0
	st.ReplicaStatuses[0] = v1alpha1.ReplicaStatus{
		Name:             "sales-0",
		State:            "lost",
		Node:             "node-a",
		AvailabilityMode: v1alpha1.SynchronousCommit,
		FailoverRefusal:  "R13: no answer",
		ForceRefusal:     "R12: it does not respond",
	}
	r1 := &st.ReplicaStatuses[1]
	r1.FailoverReady = false
	r1.FailoverRefusal = "R13: the last primary does not answer, and commits waited for nobody"
	r1.State = "disconnected"
	r2 := &st.ReplicaStatuses[2]
	r2.FailoverReady = false
	r2.FailoverRefusal = "R12: 2 of 4 databases are not joined"
	r2.ForceRefusal = "R12: database crm is INITIALIZING"
	r2.State = "disconnected"
	st.Memory = &v1alpha1.MemoryStatus{Blocks: []v1alpha1.BlockStatus{
		{
			Reason:  v1alpha1.ReasonNoSafeCandidate,
			Rule:    "R13",
			Replica: "sales-1",
			Message: "the last primary does not answer, and commits waited for nobody",
		},
		{
			Reason:  v1alpha1.ReasonNoSafeCandidate,
			Rule:    "R12",
			Replica: "sales-2",
			Message: "2 of 4 databases are not joined",
		},
	}}
	first := &st.Memory.Blocks[0]
	first.ForceOffer = kubestore.OfferToStatus(&ag.ForceOffer{Targets: []string{"sales-1"}})

	loseReplica(in, "sales-0", 6*time.Minute+12*time.Second,
		"pod Pending: volume data-sales-0 still attached to node-a")

	return in
}

func seedingScreen() status.Input {
	g, in := group()
	st := &g.Status
	st.Phase = v1alpha1.PhaseDegraded
	st.Reason = "sales-2 database audit is NOT SYNCHRONIZING"
	r := &st.ReplicaStatuses[2]
	r.State = "seeding"
	r.FailoverReady = false
	r.Ready = false
	r.SynchronizationState = "NOT SYNCHRONIZING"
	r.FailoverRefusal = "R12: 2 of 4 databases are not joined"
	r.ForceRefusal = "R12: database crm is INITIALIZING"
	p := in.Pods["sales-2"]
	p.Created = before(35 * time.Minute)
	p.Ready = false
	in.Pods["sales-2"] = p
	editCopies(in, "sales-0", "sales-2", func(c *managerapi.Copy) {
		if c.Database == "crm" || c.Database == "audit" {
			c.Sync = ag.SyncNotSynchronizing
			c.SendQueue = nil
			c.RedoQueue = nil
			c.LagSeconds = nil
		}
	})
	editCopies(in, "sales-0", "sales-0", func(c *managerapi.Copy) {
		if c.Database == "crm" {
			c.LogReuse = "AVAILABILITY_REPLICA"
		}
	})
	const gb = 1 << 30
	start := before(35*time.Minute + 33*time.Second)
	rep := in.Reports["sales-0"]
	rep.Seeding = []managerapi.Seeding{
		{
			Replica:          "sales-2",
			Database:         "crm",
			Source:           true,
			State:            "SEEDING",
			Attempts:         1,
			StartedAt:        &start,
			TransferredBytes: ptr(1126 * gb),
			SizeBytes:        ptr(1843 * gb),
			BytesPerSecond:   ptr(310 << 20),
		},
		{
			Replica:   "sales-2",
			Database:  "audit",
			Source:    true,
			State:     "CHECK_IF_SEEDING_NEEDED",
			Attempts:  2,
			StartedAt: &start,
			Failure:   "Seeding Check Message Timeout",
		},
		{
			Replica:     "sales-2",
			Database:    "orders",
			Source:      true,
			State:       "COMPLETED",
			Attempts:    1,
			StartedAt:   &start,
			CompletedAt: &start,
		},
	}
	in.Reports["sales-0"] = rep

	return in
}

func fencedScreen() status.Input {
	g, in := group()
	st := &g.Status
	st.Phase = v1alpha1.PhaseDegraded
	st.Reason = "sales-2 is not ready"
	since := ago(3 * time.Hour)
	r := &st.ReplicaStatuses[2]
	r.Role = ""
	r.State = "fenced"
	r.Fenced = true
	r.FailoverReady = false
	r.Ready = false
	r.Reachable = false
	r.Fence = &v1alpha1.FenceStatus{
		By:     "alice@example.com",
		Reason: "disk latency on node-c, ticket 4711",
		Since:  &since,
	}
	r.FailoverRefusal = "R12: it is fenced"
	r.ForceRefusal = "R12: it is fenced"
	rep := in.Reports["sales-2"]
	rep.Server = "fenced"
	rep.Role = ag.RoleUnknown
	rep.Copies = nil
	rep.MeasuredAgoSeconds = nil
	rep.Problem = "this replica is fenced"
	in.Reports["sales-2"] = rep
	editCopies(in, "sales-0", "sales-2", func(c *managerapi.Copy) {
		c.Sync, c.RedoQueue, c.LagSeconds = ag.SyncNotSynchronizing, nil, ptr(3*3600)
		c.SendQueue = ptr(0)
		if c.Database == "orders" {
			c.SendQueue = ptr(38 << 30)
		}
	})
	editCopies(in, "sales-0", "sales-0", func(c *managerapi.Copy) {
		if c.Database == "orders" {
			c.LogReuse = "AVAILABILITY_REPLICA"
		}
	})

	return in
}

// pausedScreen: a person told the operator to leave the group alone.
func pausedScreen() status.Input {
	g, in := group()
	g.Annotations = map[string]string{
		v1alpha1.AnnotationPaused:    "true",
		v1alpha1.AnnotationPauseNote: `{"by":"alice@example.com","reason":"storage is moved, ticket 4711","since":"2026-08-22T05:15:35Z"}`,
	}
	g.Status.Phase = v1alpha1.PhasePaused
	g.Status.Reason = "the annotation stops every change; the servers keep running"

	return in
}

func newScreen() status.Input {
	g, in := group()
	g.Status = v1alpha1.SQLServerAvailabilityGroupStatus{}
	in.Pods = nil
	in.Reports = nil
	in.Lease = nil

	return in
}

// asyncScreen: one replica far away, and a witness.
func asyncScreen() status.Input {
	g, in := group()
	g.Spec.Replicas[2].AvailabilityMode = v1alpha1.AsynchronousCommit
	g.Spec.Replicas = append(g.Spec.Replicas, v1alpha1.AGReplicaSpec{AvailabilityMode: v1alpha1.ConfigurationOnly})
	g.Status.ReplicaStatuses[2].AvailabilityMode = v1alpha1.AsynchronousCommit
	r := &g.Status.ReplicaStatuses[2]
	r.FailoverReady = false
	r.FailoverRefusal = "R12: asynchronous"
	r.State = "synchronizing"
	r.SynchronizationState = "SYNCHRONIZING"
	g.Status.ReplicaStatuses = append(g.Status.ReplicaStatuses, v1alpha1.ReplicaStatus{
		Name:             "sales-3",
		Role:             "SECONDARY",
		AvailabilityMode: v1alpha1.ConfigurationOnly,
		State:            "witness",
		Ready:            true,
		Reachable:        true,
		Connected:        true,
		Node:             "node-with-a-very-long-name.europe-west1-b.internal",
		SequenceNumber:   25769803779,
	})
	in.Pods["sales-3"] = status.PodFacts{Created: before(day), Ready: true}
	in.Reports["sales-3"] = managerapi.Report{
		Replica:  "sales-3",
		Version:  "1.4.0",
		Server:   "running",
		Role:     ag.RoleSecondary,
		Sequence: 25769803779,
	}
	editCopies(in, "sales-0", "sales-2", func(c *managerapi.Copy) {
		c.Sync, c.LagSeconds, c.SendQueue = ag.SyncSynchronizing, ptr(42), ptr(3<<20)
	})

	return in
}

// operatorDownScreen has an outdated status after a manual failover.
func operatorDownScreen() status.Input {
	_, in := group()
	in.Operator = &status.Operator{Namespace: "kubectl-mssql-system", Version: "1.4.0", Replicas: 2}
	in.Reports["sales-0"], in.Reports["sales-1"] = report("sales-0", false), report("sales-1", true)

	return in
}

// allDownScreen: neither the operator nor any server answers.
func allDownScreen() status.Input {
	in := operatorDownScreen()
	in.Reports = map[string]managerapi.Report{}
	for _, name := range []string{"sales-0", "sales-1", "sales-2"} {
		loseReplica(in, name, time.Minute, "")
		in.Errors = append(in.Errors, status.ReadError{
			Code:    "MSSQL6001",
			Message: name + ": no response in time",
			Source:  "manager/" + name,
		})
	}

	return in
}

// fewRightsScreen: the user may get the resource and nothing else.
func fewRightsScreen() status.Input {
	_, in := group()
	in.Pods = nil
	in.Reports = nil
	in.Lease = nil
	in.Operator = nil
	in.Errors = []status.ReadError{
		{Code: "MSSQL6002", Message: "pods: you are not allowed to list pods in namespace prod", Source: "pods"},
		{
			Code: "MSSQL6002",
			Message: "queues, lag and seeding: you are not allowed to get pods/proxy or create pods/portforward in " +
				"namespace prod",
			Source: "managers",
		},
	}

	return in
}

// oneUnreachableScreen: the primary's manager does not answer though its pod is ready.
func oneUnreachableScreen() status.Input {
	_, in := group()
	delete(in.Reports, "sales-0")
	in.Errors = append(in.Errors, status.ReadError{
		Code:    "MSSQL6001",
		Message: "sales-0: the API server cannot reach its instance manager",
		Source:  "manager/sales-0",
	})

	return in
}

// ageLeaderLease makes the operator's last heartbeat d old.
func ageLeaderLease(in status.Input, d time.Duration) {
	in.Operator.Leader = cluster.LeaderLease{Age: d, Known: true, Limit: 12 * time.Second}
	in.Operator.Silent = new(d.Seconds())
}

// operatorSilentScreen has a status that says Healthy although the primary is down, because the operator has not
// reconciled since an outage of the API server.
func operatorSilentScreen() status.Input {
	_, in := group()
	ageLeaderLease(in, 41*time.Second)
	in.Lease.Age = 33 * time.Second
	loseReplica(in, "sales-0", 30*time.Second, "container ended: Error, exit code 137")

	return in
}

// primarySilentScreen has a running operator that has not reported the loss of the primary yet.
func primarySilentScreen() status.Input {
	_, in := group()
	ageLeaderLease(in, time.Second)
	in.Lease.Age = 12 * time.Second
	loseReplica(in, "sales-0", 12*time.Second, "")

	return in
}

// primaryDeniesScreen follows a manual failover, after which the old primary's manager has stopped renewing the Lease.
func primaryDeniesScreen() status.Input {
	_, in := group()
	in.Lease.Age = 7 * time.Second
	in.Reports["sales-0"], in.Reports["sales-1"] = report("sales-0", false), report("sales-1", true)

	return in
}

// movesAlreadyScreen has a switchover that the operator started but did not write to the status before it exited.
func movesAlreadyScreen() status.Input {
	_, in := group()
	in.Lease.Authority.Operation = &ag.Operation{
		ID:        "fo-1a2b",
		Kind:      ag.OperationSwitchover,
		Phase:     ag.PhaseDemoting,
		From:      "sales-0",
		Target:    "sales-1",
		Owner:     "the operator",
		Cause:     "requested by alice",
		StartedAt: before(2 * time.Second),
		Deadline:  before(2*time.Second - time.Minute),
	}

	return in
}

// unschedulableScreen: a new group whose pods no node takes, all for the same reason.
func unschedulableScreen(read bool) status.Input {
	g, in := group()
	const scheduler = "0/3 nodes are available: 3 node(s) had untolerated taint(s). no new claims to deallocate, " +
		"preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling."
	cause := "no node fits: " + strings.TrimSuffix(scheduler, ".") +
		". Add nodes, or change resources, nodeSelector, tolerations or affinity"

	st := v1alpha1.SQLServerAvailabilityGroupStatus{
		Phase:  v1alpha1.PhasePending,
		Reason: "sales-0, sales-1 and sales-2: " + cause,
	}
	st.Conditions = []metav1.Condition{{
		Type:               v1alpha1.ConditionConfigured,
		Status:             metav1.ConditionFalse,
		Reason:             v1alpha1.ReasonUnschedulable,
		Message:            st.Reason,
		LastTransitionTime: ago(time.Minute),
	}}
	for _, name := range g.ReplicaNames() {
		st.ReplicaStatuses = append(st.ReplicaStatuses, v1alpha1.ReplicaStatus{
			Name:             name,
			AvailabilityMode: v1alpha1.SynchronousCommit,
			State:            "pending",
			Message:          cause,
		})
		in.Pods[name] = status.PodFacts{Created: before(time.Minute), Waiting: "pod Pending: " + scheduler}
		in.Errors = append(in.Errors, status.ReadError{
			Code:    "MSSQL6001",
			Message: name + ": the API server cannot reach its instance manager",
			Source:  "manager/" + name,
		})
	}

	g.Status = st
	in.Reports = map[string]managerapi.Report{}

	in.Lease = nil
	in.Taints = &status.Taints{}
	if read {
		db := corev1.Taint{Key: "dedicated", Value: "db", Effect: corev1.TaintEffectNoSchedule}
		node := func(name string, taints ...corev1.Taint) corev1.Node {
			return corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: corev1.NodeSpec{Taints: taints}}
		}
		in.Taints = status.UntoleratedTaints([]corev1.Node{
			node("node-a", corev1.Taint{
				Key:    "node-role.kubernetes.io/control-plane",
				Effect: corev1.TaintEffectNoSchedule,
			}),
			node("node-b", db),
			node("node-c", db),
			node("node-d", corev1.Taint{Key: "old", Effect: corev1.TaintEffectNoExecute}, corev1.Taint{
				Key:    "soft",
				Effect: corev1.TaintEffectPreferNoSchedule,
			}),
		}, []corev1.Toleration{{Key: "old", Operator: corev1.TolerationOpExists}, {Key: "dedicated", Value: "web"}})
	}

	return in
}

// nobodyAskedScreen is for a user who can see that the operator has no heartbeat, but may not ask the servers.
func nobodyAskedScreen() status.Input {
	in := fewRightsScreen()
	in.Operator = &status.Operator{Namespace: "kubectl-mssql-system", Version: "1.4.0", Ready: 2, Replicas: 2}
	ageLeaderLease(in, 5*time.Minute)

	return in
}

func TestScreens_Golden(t *testing.T) {
	t.Parallel()

	for name, in := range screens() {
		for _, form := range []struct {
			suffix  string
			width   int
			color   bool
			verbose int
		}{
			{suffix: "0", width: 0, color: false, verbose: 0},
			{suffix: "100", width: 100, color: false, verbose: 0},
			{suffix: "80", width: 80, color: false, verbose: 0},
			{suffix: "60", width: 60, color: false, verbose: 0},
			{suffix: "100-color", width: 100, color: true, verbose: 0},
			{suffix: "100-vv", width: 100, color: false, verbose: 2},
		} {
			if form.verbose > 0 && name != "healthy" && name != "seeding" {
				continue
			}

			file := name + "-" + form.suffix
			t.Run(file, func(t *testing.T) {
				t.Parallel()
				s, _, out, _ := iostreams.Test()

				err := writeGroupText(out, s, buildFixture(in), textOptions{
					Width:   form.width,
					Color:   form.color,
					Now:     now,
					Self:    program,
					Verbose: form.verbose,
				})
				if err != nil {
					t.Fatal(err)
				}

				if form.width >= 72 && !form.color {
					for _, l := range strings.Split(out.String(), "\n") {
						if n := utf8.RuneCountInString(l); n > form.width && commandsOn(l) == nil {
							t.Errorf("%d columns in a terminal of %d: %q", n, form.width, l)
						}
					}
				}

				golden(t, file+".golden", out.Bytes())
			})
		}
	}
}

// instances are the screens of a standalone server.
func instances() map[string]status.InstanceInput {
	one := func(phase v1alpha1.Phase, reason string) status.InstanceInput {
		i := &v1alpha1.SQLServerInstance{}
		i.Namespace = "prod"
		i.Name = "one"
		i.Status.Phase = phase
		i.Status.Reason = reason
		i.Status.Version = "16.0.4195.2"
		i.Status.Endpoint = "one-client:1433"

		return status.InstanceInput{
			Instance: i,
			PodsRead: true,
			CommonInput: status.CommonInput{
				Now:           now,
				PluginVersion: "1.4.0",
				Self:          cmdline.Program{Name: "kubectl mssql", Namespace: "prod"},
				Operator: &status.Operator{
					Namespace: "kubectl-mssql-system",
					Version:   "1.4.0",
					Ready:     1,
					Replicas:  1,
				},
				Pods: map[string]status.PodFacts{
					"one-0": {Created: before(41 * day), Node: "node-a", Ready: true},
				},
				Reports: map[string]managerapi.Report{
					"one-0": {Replica: "one-0", Version: "1.4.0", Server: "running"},
				},
			},
		}
	}
	running := one(v1alpha1.PhaseRunning, "the server accepts logins")
	failed := one(v1alpha1.PhaseFailed, "sqlservr ends by itself: exit code 1")
	failed.Instance.Status.Conditions = []metav1.Condition{{
		Type:    v1alpha1.ConditionConfigured,
		Status:  metav1.ConditionFalse,
		Reason:  v1alpha1.ReasonServerDoesNotStart,
		Message: "one-0: sqlservr ends by itself: exit code 1",
	}}
	failed.Pods["one-0"] = status.PodFacts{
		Created: before(time.Hour),
		Node:    "node-a",
		Waiting: "CrashLoopBackOff: back-off 40s restarting failed container",
	}
	failed.Reports = nil
	alone := one(v1alpha1.PhaseRunning, "the server accepts logins")
	alone.Operator = &status.Operator{Namespace: "kubectl-mssql-system", Replicas: 1}
	fenced := one(v1alpha1.PhaseStarting, "one-0 is not ready")
	fenced.Instance.Annotations = map[string]string{
		v1alpha1.AnnotationFenced: `[{"replica":"one-0","by":"alice@example.com","reason":"disk"}]`,
	}
	fenced.Pods["one-0"] = status.PodFacts{Created: before(time.Hour), Node: "node-a"}
	fenced.Reports = map[string]managerapi.Report{"one-0": {Replica: "one-0", Version: "1.4.0", Server: "fenced"}}
	paused := one(v1alpha1.PhasePaused, "the annotation stops every change; the server keeps running")
	paused.Instance.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionAvailable, Status: "True"}}
	paused.Instance.Annotations = map[string]string{v1alpha1.AnnotationPaused: "true"}
	unknown := one(v1alpha1.PhaseRunning, "the server accepts logins")
	unknown.Operator.Leader = cluster.LeaderLease{Age: 41 * time.Second, Known: true, Limit: 12 * time.Second}
	unknown.Reports = map[string]managerapi.Report{
		"one-0": {
			Replica: "one-0",
			Version: "1.4.0",
			Server:  "starting",
			Problem: "the server does not accept logins yet",
		},
	}
	backedUp := one(v1alpha1.PhaseRunning, "the server accepts logins")
	backedUp.Instance.Spec.Backup = managedBackupSpec()
	backedUp.Reports["one-0"] = managerapi.Report{
		Replica: "one-0",
		Version: "1.4.0",
		Server:  "running",
		Backups: withRefusedKey(healthySummary()),
		Restorable: []backup.Restorable{
			{
				Database:   "orders",
				From:       before(30 * day),
				Until:      before(57 * time.Minute),
				SavedUntil: before(57 * time.Minute),
			},
		},
	}

	return map[string]status.InstanceInput{
		"instance-backups-failing": backedUp,
		"instance-unknown":         unknown,
		"instance-paused":          paused,
		"instance-running":         running,
		"instance-failed":          failed,
		"instance-operator-down":   alone,
		"instance-fenced":          fenced,
	}
}

func TestInstanceScreens_Golden(t *testing.T) {
	t.Parallel()

	for name, in := range instances() {
		for _, width := range []int{0, 80} {
			file := fmt.Sprintf("%s-%d", name, width)
			t.Run(file, func(t *testing.T) {
				t.Parallel()

				s, _, out, _ := iostreams.Test()
				if err := writeInstanceText(out, s, buildInstanceFixture(in), textOptions{
					Width: width,
					Now:   now,
					Self:  program,
				}); err != nil {
					t.Fatal(err)
				}

				golden(t, file+".golden", out.Bytes())
			})
		}
	}

	for name, want := range map[string]int{
		"instance-running":       0,
		"instance-failed":        9,
		"instance-operator-down": 8,
		"instance-fenced":        9,
		"instance-unknown":       9,
	} {
		if got := buildInstanceFixture(instances()[name]).ExitCode; got != want {
			t.Errorf("%s: exit code %d, want %d", name, got, want)
		}
	}
}

func golden(t *testing.T, name string, got []byte) {
	t.Helper()

	file := filepath.Join("testdata", name)
	if *update {
		if err := os.WriteFile(file, got, 0o644); err != nil {
			t.Fatal(err)
		}

		return
	}

	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}

	if !bytes.Equal(want, got) {
		t.Errorf("%s differs; run make golden and read the diff\n%s", name, cmp.Diff(string(want), string(got)))
	}
}

func TestASCII_HasNothingElse(t *testing.T) {
	t.Parallel()

	for name, in := range screens() {
		for _, width := range []int{0, 80} {
			s, _, out, _ := iostreams.Test()
			s.ASCII = true
			if err := writeGroupText(out, s, buildFixture(in), textOptions{
				Now:     now,
				Self:    program,
				Width:   width,
				Verbose: 2,
			}); err != nil {
				t.Fatal(err)
			}

			for _, r := range out.String() {
				if r > 127 {
					t.Errorf("%s: %q is outside ASCII", name, r)
				}
			}
		}
	}
}

func TestColour_IsNeverAloneWithTheNews(t *testing.T) {
	t.Parallel()

	for name, in := range screens() {
		plain := &bytes.Buffer{}

		colored := &bytes.Buffer{}
		s, _, _, _ := iostreams.Test()
		for w, on := range map[*bytes.Buffer]bool{plain: false, colored: true} {
			if err := writeGroupText(w, s, buildFixture(in), textOptions{
				Now:   now,
				Self:  program,
				Width: 100,
				Color: on,
			}); err != nil {
				t.Fatal(err)
			}
		}

		if !strings.Contains(colored.String(), "\x1b[") {
			t.Errorf("%s has no colour", name)
		}

		if got := withoutEscapes(colored.String()); got != plain.String() {
			t.Errorf("%s: without its colours the screen differs\n%s", name, cmp.Diff(plain.String(), got))
		}
	}
}

func withoutEscapes(s string) string {
	var b strings.Builder
	esc := false
	for _, r := range s {
		switch {
		case r == '\x1b':
			esc = true
		case esc:
			esc = r != 'm'
		default:
			b.WriteRune(r)
		}
	}

	return b.String()
}

func TestVerdict_IsOneLineOfTheTerminal(t *testing.T) {
	t.Parallel()

	for name, in := range screens() {
		for _, width := range []int{80, 100} {
			s, _, out, _ := iostreams.Test()
			if err := writeGroupText(out, s, buildFixture(in), textOptions{
				Now:   now,
				Self:  program,
				Width: width,
			}); err != nil {
				t.Fatal(err)
			}

			if lines := strings.SplitN(out.String(), "\n", 3); lines[1] != "" {
				t.Errorf("%s at %d: the verdict goes on: %q", name, width, lines[1])
			}
		}
	}
}

func TestJSON_KeepsEveryKeyAndNeverInventsAValue(t *testing.T) {
	t.Parallel()

	keys := map[string]bool{}
	for name, in := range screens() {
		b, err := json.Marshal(buildFixture(in))
		if err != nil {
			t.Fatal(err)
		}

		var m map[string]any
		if err := json.Unmarshal(b, &m); err != nil {
			t.Fatal(err)
		}

		for k, v := range m {
			switch k {
			case "replicas", "problems", "errors", "databases", "conditions", "refusals", "seeding", "advice":
				if _, ok := v.([]any); !ok {
					t.Errorf("%s: %s is %v, want a list", name, k, v)
				}
			}

			keys[k] = true
		}

		if len(m) != len(keys) {
			t.Errorf("%s: %d keys, another document has %d", name, len(m), len(keys))
		}

		for _, line := range listsOfNull(m, name) {
			t.Error(line)
		}
	}

	d := buildFixture(failingOverScreen())
	if d.Replicas[0].Lag != nil || d.Replicas[0].SendQueue != nil {
		t.Error("a value that was not measured has a number")
	}
}

// listsOfNull finds nulls below keys that are lists elsewhere.
func listsOfNull(v any, path string) []string {
	var out []string
	switch v := v.(type) {
	case map[string]any:
		for k, x := range v {
			if x == nil &&
				(k == "fix" ||
					k == "steps" ||
					k == "next" ||
					k == "set" ||
					k == "unfenced" ||
					k == "stale" ||
					k == "details" ||
					k == "commands") {
				out = append(out, fmt.Sprintf("%s.%s is null, want a list", path, k))
			}

			out = append(out, listsOfNull(x, path+"."+k)...)
		}
	case []any:
		for i, x := range v {
			out = append(out, listsOfNull(x, fmt.Sprintf("%s[%d]", path, i))...)
		}
	}

	return out
}

func TestExitCode_TellsWritesDownFromDegraded(t *testing.T) {
	t.Parallel()

	cases := screens()
	for name, want := range map[string]int{
		"healthy":         0,
		"failing-over":    9,
		"suspecting":      9,
		"fencing":         9,
		"led-elsewhere":   9,
		"blocked":         9,
		"seeding":         8,
		"fenced":          8,
		"new":             9,
		"operator-down":   8,
		"all-down":        9,
		"few-rights":      0,
		"one-unreachable": 0,
		"operator-silent": 9,
		"primary-silent":  9,
		"primary-denies":  8,
		"nobody-asked":    8,
		"moves-already":   8,
		"unschedulable":   9,
	} {
		if got := buildFixture(cases[name]).ExitCode; got != want {
			t.Errorf("%s: exit code %d, want %d", name, got, want)
		}
	}
}

func TestDoubt_NeedsMoreThanOneSign(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		change func(*status.Input)
		want   string
	}{
		"it renews, and its last reading is from before its promotion": {
			change: func(in *status.Input) {
				r := in.Reports["sales-0"]
				r.Role = ag.RoleResolving
				in.Reports["sales-0"] = r
			},
			want: "",
		},
		"it renews, and no login works": {
			change: func(in *status.Input) {
				r := in.Reports["sales-0"]
				r.Role = ag.RoleUnknown
				r.Problem = "the login timed out"
				in.Reports["sales-0"] = r
			},
			want: "sales-0: the login timed out",
		},
		"its Lease may not be read, and it says that it is none": {
			change: func(in *status.Input) {
				in.Lease, in.Reports["sales-0"] = nil, report("sales-0", false)
			},
			want: "sales-0 reports role SECONDARY, not PRIMARY",
		},
		"its Lease may not be read, and nobody answers": {
			change: func(in *status.Input) {
				in.Lease = nil
				in.Reports = map[string]managerapi.Report{}
			},
			want: "",
		},
		"its Lease may not be read, and only it does not respond": {
			change: func(in *status.Input) {
				in.Lease = nil
				delete(in.Reports, "sales-0")
			},
			want: "sales-0 does not respond, but others do",
		},
		"it has not renewed, and nobody can be asked": {
			change: func(in *status.Input) {
				in.Lease.Age = 9 * time.Second
				in.Reports = map[string]managerapi.Report{}
			},
			want: "",
		},
		"it has not renewed for long, and nobody can be asked": {
			change: func(in *status.Input) {
				in.Lease.Age = 12 * time.Second
				in.Reports = map[string]managerapi.Report{}
			},
			want: "sales-0 has not renewed its Lease for 12s",
		},
		"the Lease is on its way to another one": {
			change: func(in *status.Input) {
				in.Lease.Age = time.Minute
				in.Lease.Authority.Operation = &ag.Operation{
					Kind:   ag.OperationFailover,
					Phase:  ag.PhaseFencing,
					From:   "sales-0",
					Target: "sales-1",
				}
			},
			want: "",
		},
	} {
		_, in := group()
		c.change(&in)

		got := ""
		if d := buildFixture(in); d.Doubt != nil {
			got = d.Doubt.Message
		}

		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestOperatorDown_RowsAreWhatTheServersSay(t *testing.T) {
	t.Parallel()

	d := buildFixture(operatorDownScreen())
	if d.Primary != "sales-1" {
		t.Errorf("primary %q, want sales-1", d.Primary)
	}

	if d.WritesKnown {
		t.Error("the state of writes is known without an operator")
	}

	if d.Replicas[1].Role != "PRIMARY" {
		t.Errorf("sales-1 has the role %q, want PRIMARY", d.Replicas[1].Role)
	}

	if d.Replicas[0].Role != "secondary" {
		t.Errorf("sales-0 has the role %q, want secondary", d.Replicas[0].Role)
	}

	for _, r := range d.Replicas {
		if r.IfPromoted == "no loss" || r.IfPromoted == "never" {
			t.Errorf("%s: %q although nobody decides", r.Name, r.IfPromoted)
		}
	}
}
