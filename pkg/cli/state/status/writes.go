package status

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// writeState says whether applications can write, and where. Only this file derives it from the observations.
type writeState struct {
	// state is never WritesInDoubt. The diagnosis concludes that from a finding with the impact WritesMayFail.
	state diagnosis.Writes
	// primary is the pod that should accept the writes, or "".
	primary string
	// obstacles are the findings against writes that the plugin has made itself.
	obstacles []diagnosis.Finding

	// primaryLooksWritable is true if a server reports the role PRIMARY and nothing that blocks commits.
	primaryLooksWritable bool
	// isPrimarySilent is true if writes count as down, although a primary that does not respond may accept them.
	isPrimarySilent bool
	// isMisrouted is true if writes are down only because the Service does not route to the primary.
	isMisrouted bool
	// fullVolume describes a full volume because of which writes may fail, or is "".
	fullVolume string
	// downSeconds is the length of the outage so far, or nil if there is none or its start is unknown.
	downSeconds *float64
	// waitingDatabases are the new databases that accept no writes yet, although the others do.
	waitingDatabases []string
	// failingDatabases are the databases whose writes are down, if nothing speaks against those of the others.
	failingDatabases []string
}

// writesOfGroup decides whether a group accepts writes. doubt is nil if nothing contradicts its status.
func writesOfGroup(in Input, doubt *Doubt) writeState {
	isStatusBehindLease := unreportedRoleChange(in) != nil && len(in.Reports) > 0

	service := types.NamespacedName{Namespace: in.Group.Namespace, Name: in.Group.ListenerName()}

	var writes writeState

	switch {
	case in.isOperatorDown(), doubt != nil, isStatusBehindLease:
		writes = writesByReports(in, doubt).withRouting(service, in.CommonInput)
	case in.Group.Status.Phase == v1alpha1.PhaseClosed: // its Service has no endpoints on purpose
		writes = writesByStatus(in)
	default:
		writes = writesByStatus(in).withRouting(service, in.CommonInput)
	}

	return writes.withLimits(server.Of(in.Group), in.CommonInput)
}

// writesOfInstance decides whether an instance accepts writes. doubt is nil if nothing contradicts its status.
func writesOfInstance(in InstanceInput, doubt *Doubt) writeState {
	status := &in.Instance.Status
	pod := in.Instance.ReplicaName()

	report, responded := in.Reports[pod]
	facts, podExists := in.Pods[pod]
	isPodOutOfService := !facts.Ready && (podExists || in.PodsRead) // the Service routes only to a ready pod
	hasCondition := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionAvailable) != nil

	isStatusUntrusted := doubt != nil || in.isOperatorDown()

	var state diagnosis.Writes

	switch {
	case isStatusUntrusted && isPodOutOfService:
		state = diagnosis.WritesFail
	case doubt != nil && in.Reports == nil: // a list does not ask the instance managers
		state = diagnosis.WritesUnknown
	case in.isOperatorDown() && !responded:
		state = diagnosis.WritesUnknown
	case isStatusUntrusted:
		state = okIf(responded && reportsNoFault(&report))
	case hasCondition:
		state = okIf(server.IsServing(status.Conditions))
	default:
		state = okIf(status.Phase == v1alpha1.PhaseRunning)
	}

	service := types.NamespacedName{Namespace: in.Instance.Namespace, Name: in.Instance.ServiceName()}
	writes := writeState{state: state, primary: pod}.withRouting(service, in.CommonInput)

	return writes.withLimits(server.Of(in.Instance), in.CommonInput)
}

// withLimits applies the rules that hold for a group and an instance alike, whatever the source of the state is. A rule
// about a primary that serves, but may not take every write, belongs here and adds an obstacle.
func (w writeState) withLimits(view server.View, in CommonInput) writeState {
	if w.state == diagnosis.WritesOK && diagnosis.ChecksFindWritesDown(view) {
		w.state = diagnosis.WritesFail
	}

	if w.state == diagnosis.WritesFail && diagnosis.StateOf(view).Writes == diagnosis.WritesNotExpected {
		w.state = diagnosis.WritesNotExpected
	}

	if w.state != diagnosis.WritesOK {
		return w
	}

	if kind, percent := findFullVolume(view, w.primary, in.Reports[w.primary]); kind != "" {
		w.fullVolume = fmt.Sprintf("%s volume %.0f%% full", kind, percent)
		w.obstacles = append(w.obstacles, adoptCommands(in.Self, diagnosis.FullVolume(view, w.primary, kind))...)
	}

	return w
}

// withRouting takes writes for down if the primary would accept them, but the write Service does not route to it.
// That happens when the operator has labeled the pod but Kubernetes has not updated the endpoints yet. After an outage
// of the API server, it can last a minute.
func (w writeState) withRouting(service types.NamespacedName, in CommonInput) writeState {
	wouldAcceptWrites := (w.state == diagnosis.WritesOK || w.primaryLooksWritable) && w.primary != ""
	routesElsewhere := in.WriteRoutingKnown && !slices.Equal(in.WritesLeadTo, []string{w.primary})

	if !wouldAcceptWrites || !routesElsewhere {
		return w
	}

	return writeState{
		state:       diagnosis.WritesFail,
		primary:     w.primary,
		obstacles:   []diagnosis.Finding{routingFinding(service, in, w.primary)},
		isMisrouted: true,
	}
}

// writesByStatus reads the condition Available. Only the operator can confirm that writes work, because a server
// reports the role PRIMARY even while no commit succeeds.
func writesByStatus(in Input) writeState {
	status := &in.Group.Status
	writes := writeState{state: diagnosis.WritesFail, primary: status.PrimaryReplica}

	available := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionAvailable)

	switch {
	case available == nil:
		return writes
	case server.IsServing(status.Conditions), diagnosis.CommitsSucceedSlowly(server.Of(in.Group)):
		writes.state = diagnosis.WritesOK
		writes.waitingDatabases = status.GroupDatabases.Unopened()
	case available.Status == metav1.ConditionUnknown:
		writes.primaryLooksWritable = looksWritable(primaryReport(in.Reports))
		if writes.primaryLooksWritable || in.Reports == nil {
			writes.state = diagnosis.WritesUnknown
		}
	}

	isInService := status.InitializationComplete && server.Of(in.Group).ReportedLifecycle().ExpectsServers()
	if writes.state != diagnosis.WritesFail || !isInService {
		return writes
	}

	// Writes are down. Prefer the start of the recorded outage.
	since := available.LastTransitionTime.Time
	if outage := status.OngoingOutage(); outage != nil {
		since = outage.StartedAt.Time
	}

	writes.downSeconds = new(max(0, in.Now.Sub(since).Seconds()))
	if available.Reason == v1alpha1.ReasonCommitsBlocked {
		writes.failingDatabases = databasesFailingAlone(in)
	}

	return writes
}

// writesByReports goes by what the servers themselves report, because the status is out of date. Their reports can
// prove that writes are down, but not that they work.
func writesByReports(in Input, doubt *Doubt) writeState {
	primary := primaryReport(in.Reports)

	writes := writeState{state: diagnosis.WritesFail, primaryLooksWritable: looksWritable(primary)}
	if primary != nil {
		writes.primary = primary.Replica
	}

	_, hasNamedPrimaryResponded := in.Reports[in.Group.Status.PrimaryReplica]

	switch {
	case writes.primaryLooksWritable, in.Reports == nil: // a list does not ask the instance managers
		writes.state = diagnosis.WritesUnknown
	case doubt != nil && len(in.Reports) == 0:
		writes.state = diagnosis.WritesUnknown
	case doubt != nil && !hasNamedPrimaryResponded:
		writes.isPrimarySilent = true
	}

	return writes
}

func okIf(acceptsWrites bool) diagnosis.Writes {
	if acceptsWrites {
		return diagnosis.WritesOK
	}

	return diagnosis.WritesFail
}

func reportsNoFault(report *managerapi.Report) bool {
	return report.Problem == "" && len(report.Unusable) == 0
}

// looksWritable reports whether there is a primary whose report shows nothing that blocks commits.
func looksWritable(primary *managerapi.Report) bool {
	return primary != nil && reportsNoFault(primary) && commitFacts(primary).Refusal() == ""
}

// databasesFailingAlone returns the databases of the group that are not online on the primary, if its report shows
// others that can commit.
func databasesFailingAlone(in Input) (failing []string) {
	primary := primaryReport(in.Reports)
	if primary == nil || primary.CommitPendingSeconds > 0 {
		return nil
	}

	for _, database := range in.Group.Status.UnavailableDatabases {
		if slices.ContainsFunc(primary.Copies, func(c managerapi.Copy) bool { return c.Database == database.Name }) {
			failing = append(failing, database.Name)
		}
	}

	others := *primary
	others.Copies = slices.DeleteFunc(slices.Clone(primary.Copies), func(c managerapi.Copy) bool {
		return slices.Contains(failing, c.Database)
	})

	if facts := commitFacts(&others); facts.Databases == 0 || facts.Refusal() != "" {
		return nil
	}

	return failing
}

// commitFacts extracts from a primary's report what decides whether commits succeed: the write lease, the required
// secondaries and the synchronized ones. A copy in an unknown state counts as synchronized, so that missing data is no
// proof that writes are down.
func commitFacts(primary *managerapi.Report) ag.CommitFacts {
	primaryCopies := primary.CopiesOf(primary.Replica)
	facts := ag.CommitFacts{
		Databases:    len(primaryCopies),
		LeaseExpired: primary.LeaseRemainingSeconds != nil && *primary.LeaseRemainingSeconds <= 0,
		Synchronized: len(primary.Copies),
	}
	if primary.RequiredToCommit != nil {
		facts.Required = int(*primary.RequiredToCommit)
	}

	// Lower Synchronized from its upper bound to the count of the database with the fewest synchronized secondaries.
	for _, db := range primaryCopies {
		synchronized := 0
		for _, c := range primary.Copies {
			isSecondaryCopy := c.Replica != primary.Replica && c.Database == db.Database
			if isSecondaryCopy && (c.Sync == ag.SyncSynchronized || c.Sync == ag.SyncUnknown) {
				synchronized++
			}
		}

		facts.Synchronized = min(facts.Synchronized, synchronized)
	}

	return facts
}
