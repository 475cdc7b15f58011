package status

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// collectTimeout limits one Look or List, including the requests to instance managers.
const collectTimeout = 15 * time.Second

// Source gives a Collector access to a cluster. The plugin's factory implements it.
type Source interface {
	cluster.ServerClock
	Client() (client.Client, error)
	RESTConfig() (*rest.Config, error)
	Namespace() (ns string, explicit bool, err error)
	Clock() clock.WithTicker
	Program() cmdline.Program
}

// Collector reads a group or an instance and its related objects. Only the resource itself is required. Any other
// source that cannot be read becomes an entry in the document's errors, or is left out.
type Collector struct {
	Client    client.Client
	Asker     cluster.Asker
	Source    Source
	Namespace string
	// Managers is the Asker of NewCollector, for other requests than reports.
	Managers *cluster.Managers
	// Self formats the commands that problems suggest.
	Self cmdline.Program
	// Verbose is the number of -v flags. At 1 or more the disruption budget is read, and at 2 or more also the events.
	Verbose int
	// NoSecrets leaves out whether the recovery key is saved, which needs the metadata of a Secret.
	NoSecrets bool
}

// NewCollector creates a Collector for the cluster and the namespace of a source.
func NewCollector(f Source) (*Collector, error) {
	c, err := f.Client()
	if err != nil {
		return nil, err
	}

	config, err := f.RESTConfig()
	if err != nil {
		return nil, err
	}

	asker, err := cluster.NewManagers(config)
	if err != nil {
		return nil, err
	}

	ns, _, err := f.Namespace()
	if err != nil {
		return nil, err
	}

	return &Collector{Client: c, Asker: asker, Managers: asker, Source: f, Namespace: ns, Self: f.Program()}, nil
}

// Seen is the result of Look. Exactly one of Group and Instance is set.
type Seen struct {
	Group    *Document
	Instance *InstanceDocument
}

// ExitCode returns the exit code that status --exit-code uses.
func (s Seen) ExitCode() int {
	if s.Group != nil {
		return s.Group.ExitCode
	}

	return s.Instance.ExitCode
}

// Level returns the severity of the state.
func (s Seen) Level() Level {
	if s.Group != nil {
		return s.Group.Level
	}

	return s.Instance.Level
}

// Phase returns the phase of the document.
func (s Seen) Phase() string {
	if s.Group != nil {
		return s.Group.Phase
	}

	return s.Instance.Phase
}

// Behind reports whether the spec has changed since the operator last wrote the status.
func (s Seen) Behind() bool {
	if s.Group != nil {
		return s.Group.specUnprocessed
	}

	return s.Instance.specUnprocessed
}

// relatedObjects collects the objects that are read in parallel with the resource.
type relatedObjects struct {
	mu       sync.Mutex
	pods     []corev1.Pod
	podsRead bool
	lease    *coordinationv1.Lease
	// leaseAge is the time since the Lease's last renewal when it was read.
	leaseAge         time.Duration
	leaseAgeKnown    bool
	operator         *Operator
	endpointSlices   []discoveryv1.EndpointSlice
	budget           *Budget
	events           []cluster.Event
	recoveryKeySaved *bool
	databases        []v1alpha1.SQLServerDatabase
	logins           []v1alpha1.SQLServerLogin
	readErrors       []Unseen
}

func (a *relatedObjects) recordFailedRead(source, verb, resource, namespace string, err error) {
	a.recordReadError(describeFailedRead(source, verb, resource, namespace, err))
}

// recordReadError keeps the entries in the order of their sources, whichever read fails first.
func (a *relatedObjects) recordReadError(u Unseen) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.readErrors = append(a.readErrors, u)
	slices.SortStableFunc(a.readErrors, func(a, b Unseen) int { return strings.Compare(a.Source, b.Source) })
}

// describeFailedRead describes a failed read. If a permission is missing, it names the verb and the resource.
func describeFailedRead(source, verb, resource, namespace string, err error) Unseen {
	if apierrors.IsForbidden(err) {
		return Unseen{
			Code:    reasons.Code("Forbidden"),
			Message: fmt.Sprintf("%s: you are not allowed to %s %s in namespace %s", source, verb, resource, namespace),
			Source:  source,
		}
	}

	return Unseen{Code: reasons.Code("NotMeasured"), Message: fmt.Sprintf("%s: %s", source, Brief(err)), Source: source}
}

// Brief returns the first line of an error, or a plain phrase for an exceeded deadline.
func Brief(err error) string {
	if errors.Is(err, context.DeadlineExceeded) {
		return "no response in time"
	}

	line, _, _ := strings.Cut(err.Error(), "\n")

	return line
}

// Look reads the group or instance of that name with its related objects, and then asks all its instance managers in
// parallel. It fails only if the resource itself cannot be read.
func (c *Collector) Look(ctx context.Context, name string) (Seen, error) {
	ctx, cancel := context.WithTimeout(ctx, collectTimeout)
	defer cancel()
	var a relatedObjects
	var wg sync.WaitGroup
	wg.Go(func() { c.readPods(ctx, name, &a) })
	wg.Go(func() { c.readLease(ctx, name, &a) })
	wg.Go(func() { c.readOperator(ctx, &a) })
	wg.Go(func() { c.readEndpointSlices(ctx, name, &a) })
	c.readDeclared(ctx, &wg, false, &a)

	if c.Verbose > 0 {
		wg.Go(func() { c.readBudget(ctx, name, &a) })
	}

	if c.Verbose > 1 {
		wg.Go(func() { c.readEvents(ctx, name, &a) })
	}

	group, instance, err := c.Resource(ctx, name)
	if err != nil {
		cancel()
		wg.Wait()

		return Seen{}, err
	}

	var pods []string
	var policy *v1alpha1.BackupSpec
	if group != nil {
		pods = group.ReplicaNames()
		policy = group.Spec.Backup
	} else {
		pods = []string{instance.Name + "-0"}
		policy = instance.Spec.Backup
	}

	if cluster.HasRecoveryKey(policy) && !c.NoSecrets {
		wg.Go(func() { c.readRecoveryKey(ctx, name, &a) })
	}

	answers := cluster.AskManagers(ctx, c.Asker, c.Namespace, pods)
	wg.Wait()

	// The wait for a primary that does not respond takes seconds, in which its Lease may have become overdue.
	if group != nil && a.lease != nil && hasFailed(answers[group.Status.PrimaryReplica]) {
		c.readLease(ctx, name, &a)
	}

	reports := c.collectReports(pods, answers, &a)

	taints := c.readTaints(ctx, a.pods)
	now := c.Source.Clock().Now()
	if instance != nil {
		d := BuildInstance(InstanceInput{
			Instance:         instance,
			Pods:             podFacts(a.pods),
			PodsRead:         a.podsRead,
			Reports:          reports,
			Operator:         a.operator,
			Now:              now,
			Plugin:           version.Get().Version,
			Self:             c.Self,
			Errors:           a.readErrors,
			Events:           a.events,
			Taints:           taints,
			RecoveryKeySaved: a.recoveryKeySaved,
			Declared:         a.databases,
			Logins:           a.logins,
		})
		d.Imports = importsInto(name, a.databases)
		d.Running = runningOn(instance, a.databases, reports)

		return Seen{Instance: &d}, nil
	}

	in := Input{
		Group:            group,
		Reports:          reports,
		Operator:         a.operator,
		Now:              now,
		Plugin:           version.Get().Version,
		Self:             c.Self,
		Errors:           a.readErrors,
		Budget:           a.budget,
		Events:           a.events,
		Taints:           taints,
		RecoveryKeySaved: a.recoveryKeySaved,
		Declared:         a.databases,
		Logins:           a.logins,
	}
	if a.podsRead {
		in.Pods = podFacts(a.pods)
	}

	in.WritesLeadTo, in.LeadsKnown = routedPods(a.endpointSlices, group.ListenerName())
	if a.lease != nil {
		authority, problem := kubestore.Decode(a.lease, string(group.UID))
		in.Lease = &LeaseFacts{Authority: authority, Problem: problem}
		if t := a.lease.Spec.RenewTime; t != nil {
			in.Lease.Renewed = t.Time
		}

		in.Lease.Silent = a.leaseAge
		in.Lease.SilentKnown = a.leaseAgeKnown
	}

	d := Build(in)
	if readers, known := routedPods(a.endpointSlices, group.ReadOnlyListenerName()); known {
		d.ReadsLeadTo = readers
	}

	d.Imports = importsInto(name, a.databases)
	d.Running = runningOn(group, a.databases, reports)

	return Seen{Group: &d}, nil
}

// hasFailed reports whether an instance manager was asked and gave no report.
func hasFailed(answer cluster.Answer) bool {
	return answer.Err != nil && !errors.Is(answer.Err, cluster.ErrManagersForbidden)
}

// Resource returns the group of that name or, if there is none, the instance.
func (c *Collector) Resource(
	ctx context.Context,
	name string,
) (*v1alpha1.SQLServerAvailabilityGroup, *v1alpha1.SQLServerInstance, error) {
	key := client.ObjectKey{Namespace: c.Namespace, Name: name}

	var g v1alpha1.SQLServerAvailabilityGroup
	err := c.Client.Get(ctx, key, &g)
	switch {
	case err == nil:
		return &g, nil, nil
	case meta.IsNoMatchError(err):
		return nil, nil, exit.Errorf(exit.NotFound, c.Self.In("").Install(),
			"the operator is not installed in this cluster")
	case !apierrors.IsNotFound(err):
		return nil, nil, fmt.Errorf("read the availability group %s: %w", name, err)
	}

	var i v1alpha1.SQLServerInstance
	err = c.Client.Get(ctx, key, &i)
	switch {
	case err == nil:
		return nil, &i, nil
	case apierrors.IsNotFound(err), apierrors.IsForbidden(err):
		return nil, nil, exit.Errorf(exit.NotFound, c.Self.Command("list")+" shows all groups and instances",
			"there is no availability group or instance %s in namespace %s", name, c.Namespace)
	}

	return nil, nil, fmt.Errorf("read the instance %s: %w", name, err)
}

func (c *Collector) readPods(ctx context.Context, name string, a *relatedObjects) {
	var pods corev1.PodList

	err := c.Client.List(ctx, &pods, client.InNamespace(c.Namespace), client.MatchingLabels{
		v1alpha1.LabelInstance:  name,
		v1alpha1.LabelManagedBy: v1alpha1.ManagedBy,
	})
	if err != nil {
		a.recordFailedRead("pods", "list", "pods", c.Namespace, err)
		return
	}

	a.pods = pods.Items
	a.podsRead = true
}

// readDeclared starts to list the objects of databases and logins, in the namespace or in all. They show problems, so a
// failure is reported. An older operator lacks their definitions, and then there are none.
func (c *Collector) readDeclared(ctx context.Context, wg *sync.WaitGroup, all bool, a *relatedObjects) {
	list := func(source string, objects client.ObjectList) {
		if err := c.Client.List(ctx, objects, c.listOptions(all)...); err != nil &&
			!meta.IsNoMatchError(err) &&
			!apierrors.IsNotFound(err) {
			a.recordReadError(c.describeFailedList(source, all, err))
		}
	}
	wg.Go(func() {
		var databases v1alpha1.SQLServerDatabaseList
		list("declared databases", &databases)
		a.databases = databases.Items
	})
	wg.Go(func() {
		var logins v1alpha1.SQLServerLoginList
		list("declared logins", &logins)
		a.logins = logins.Items
	})
}

func (c *Collector) readLease(ctx context.Context, name string, a *relatedObjects) {
	var l coordinationv1.Lease
	err := c.Client.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: v1alpha1.LeaseName(name)}, &l)
	switch {
	case err == nil:
		a.lease = &l
		a.leaseAge, a.leaseAgeKnown = cluster.LeaseAge(&l, c.Source)
	case !apierrors.IsNotFound(err):
		a.recordFailedRead("lease", "get", "leases.coordination.k8s.io", c.Namespace, err)
	}
}

func (c *Collector) readBudget(ctx context.Context, name string, a *relatedObjects) {
	var b policyv1.PodDisruptionBudget
	err := c.Client.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name}, &b)
	switch {
	case err == nil:
		a.budget = &Budget{
			Name:    b.Name,
			Allowed: b.Status.DisruptionsAllowed,
			Healthy: b.Status.CurrentHealthy,
			Wanted:  b.Status.DesiredHealthy,
			Held:    b.Annotations[v1alpha1.AnnotationEvictionsHeld],
		}
	case !apierrors.IsNotFound(err): // a group of one, and an instance, have none
		a.recordFailedRead("disruption budget", "get", "poddisruptionbudgets.policy", c.Namespace, err)
	}
}

func (c *Collector) readEvents(ctx context.Context, name string, a *relatedObjects) {
	list, err := cluster.EventsOf(ctx, c.Client, c.Namespace, name)
	if err != nil {
		a.recordFailedRead("events", "list", "events", c.Namespace, err)
		return
	}

	a.events = list
}

// readRecoveryKey reads whether the recovery key is saved. Few users may read Secrets, so a failure is not reported.
func (c *Collector) readRecoveryKey(ctx context.Context, name string, a *relatedObjects) {
	if saved, err := cluster.RecoveryKeySaved(ctx, c.Client, c.Namespace, name); err == nil {
		a.recoveryKeySaved = &saved
	}
}

// readEndpointSlices reads the EndpointSlices of the Services. A failure is not reported.
func (c *Collector) readEndpointSlices(ctx context.Context, name string, a *relatedObjects) {
	var list discoveryv1.EndpointSliceList
	if err := c.Client.List(ctx, &list, client.InNamespace(c.Namespace), client.MatchingLabels{
		v1alpha1.LabelInstance: name,
	}); err == nil {
		a.endpointSlices = list.Items
	}
}

// routedPods returns the ready pods that a Service routes to. known is false if the Service has no EndpointSlice.
func routedPods(list []discoveryv1.EndpointSlice, service string) (pods []string, known bool) {
	pods = []string{}
	for _, s := range list {
		if s.Labels[discoveryv1.LabelServiceName] != service {
			continue
		}

		known = true

		for _, e := range s.Endpoints {
			if (e.Conditions.Ready == nil || *e.Conditions.Ready) &&
				e.TargetRef != nil &&
				!slices.Contains(pods, e.TargetRef.Name) {
				pods = append(pods, e.TargetRef.Name)
			}
		}
	}

	slices.Sort(pods)

	return pods, known
}

// readOperator searches all namespaces for the operator. Few users have that permission, so a failure is not reported.
func (c *Collector) readOperator(ctx context.Context, a *relatedObjects) {
	var list appsv1.DeploymentList
	if err := c.Client.List(ctx, &list, client.MatchingLabels{
		manifests.LabelPart: manifests.LabelPartValue,
	}); err != nil {
		return
	}

	for _, d := range list.Items {
		o := Operator{Namespace: d.Namespace, Ready: d.Status.ReadyReplicas}
		if d.Spec.Replicas != nil {
			o.Replicas = *d.Spec.Replicas
		}

		if cs := d.Spec.Template.Spec.Containers; len(cs) > 0 {
			o.Version = manifests.ImageVersion(cs[0].Image)
		}

		if a.operator == nil || (a.operator.Ready == 0 && o.Ready > 0) {
			a.operator = &o
		}
	}

	if a.operator == nil || len(list.Items) > 1 {
		return // with several operators, the one that watches this namespace is unknown
	}

	lock, err := cluster.ReadLeaderLease(ctx, c.Client, a.operator.Namespace, c.Source)
	if err != nil {
		return
	}

	a.operator.Leader = lock
	if lock.Known {
		a.operator.Silent = inSeconds(lock.Age)
	}
}

// collectReports returns the reports that arrived and records the failures. A missing permission is recorded
// once, not for each replica.
func (c *Collector) collectReports(pods []string, answers map[string]cluster.Answer, a *relatedObjects) map[string]managerapi.Report {
	out := map[string]managerapi.Report{}
	forbidden := false
	for _, pod := range pods {
		x := answers[pod]
		switch {
		case errors.Is(x.Err, cluster.ErrManagersForbidden):
			forbidden = true
		case x.Err != nil:
			a.readErrors = append(a.readErrors, Unseen{
				Code:    reasons.Code("NotMeasured"),
				Message: pod + ": " + Brief(x.Err),
				Source:  "manager/" + pod,
			})
		default:
			out[pod] = x.Report
			if x.Report.MeasureProblem != "" && x.Report.Role != "" {
				a.readErrors = append(a.readErrors, Unseen{
					Code:    reasons.Code("NotMeasured"),
					Message: pod + ": " + x.Report.MeasureProblem,
					Source:  "manager/" + pod,
				})
			}
		}
	}

	if forbidden {
		a.readErrors = append(a.readErrors, Unseen{
			Code: reasons.Code("Forbidden"),
			Message: fmt.Sprintf("queues, lag and seeding: %s in namespace %s",
				cluster.ErrManagersForbidden, c.Namespace),
			Source: "managers",
		})
	}

	return out
}

func podFacts(pods []corev1.Pod) map[string]PodFacts {
	out := map[string]PodFacts{}
	for i := range pods {
		p := &pods[i]
		f := PodFacts{Created: p.CreationTimestamp.Time, Node: p.Spec.NodeName, Waiting: whyNotRunning(p)}
		for _, c := range p.Status.Conditions {
			if c.Type == corev1.PodReady {
				f.Ready = c.Status == corev1.ConditionTrue
				f.ReadySince = c.LastTransitionTime.Time
			}
		}

		out[p.Name] = f
	}

	return out
}

// pendingPodPrefix is the prefix of a message from the scheduler.
const pendingPodPrefix = "pod Pending: "

// whyNotRunning returns why a pod does not run, as the scheduler or the kubelet reports it, or "" if it runs.
func whyNotRunning(p *corev1.Pod) string {
	for _, c := range p.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse {
			return pendingPodPrefix + c.Message
		}
	}

	for _, s := range slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses) {
		switch {
		case s.State.Waiting != nil && s.State.Waiting.Reason != "" && s.State.Waiting.Reason != "PodInitializing":
			return strings.TrimSuffix(s.State.Waiting.Reason+": "+s.State.Waiting.Message, ": ")
		case s.State.Terminated != nil && s.State.Terminated.ExitCode != 0:
			return fmt.Sprintf("container exited: %s, exit code %d",
				cmp.Or(s.State.Terminated.Reason, "Error"), s.State.Terminated.ExitCode)
		}
	}

	if p.DeletionTimestamp != nil {
		return "pod is stopping"
	}

	return ""
}
