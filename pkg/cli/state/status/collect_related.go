package status

import (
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
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
)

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
	readErrors       []ReadError
	unwritten        cluster.UnwrittenStatuses
	// listedLeases is set only for a list, by the UID of the group.
	listedLeases map[types.UID]listedLease
}

// recordFailedRead records that a request to the API server has failed.
func (r *relatedObjects) recordFailedRead(source, verb, resource, namespace string, err error) {
	r.recordReadError(describeFailedRead(source, verb, resource, namespace, err))
}

// recordReadError adds an entry for the document's errors. It keeps the entries sorted by source, so that their order
// does not depend on which read fails first.
func (r *relatedObjects) recordReadError(entry ReadError) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.readErrors = append(r.readErrors, entry)
	slices.SortStableFunc(r.readErrors, func(a, b ReadError) int { return strings.Compare(a.Source, b.Source) })
}

// describeFailedRead describes a failed read. If a permission is missing, it names the verb and the resource.
func describeFailedRead(source, verb, resource, namespace string, err error) ReadError {
	if apierrors.IsForbidden(err) {
		return ReadError{
			Code:    reasons.Code("Forbidden"),
			Message: fmt.Sprintf("%s: you are not allowed to %s %s in namespace %s", source, verb, resource, namespace),
			Source:  source,
		}
	}

	return ReadError{
		Code:    reasons.Code("NotMeasured"),
		Message: fmt.Sprintf("%s: %s", source, ShortError(err)),
		Source:  source,
	}
}

// ShortError returns the first line of an error, or a plain phrase for an exceeded deadline.
func ShortError(err error) string {
	if errors.Is(err, context.DeadlineExceeded) {
		return "no response in time"
	}

	line, _, _ := strings.Cut(err.Error(), "\n")

	return line
}

// startReadingRelated starts one goroutine for each kind of object that belongs to the named server. The caller must
// await wg before it reads related.
func (c *Collector) startReadingRelated(ctx context.Context, wg *sync.WaitGroup, name string, related *relatedObjects) {
	wg.Go(func() { c.readPods(ctx, name, related) })
	wg.Go(func() { c.readLease(ctx, name, related) })
	wg.Go(func() { c.readOperator(ctx, related) })
	wg.Go(func() { c.readEndpointSlices(ctx, name, related) })
	wg.Go(func() { c.readUnwrittenStatuses(ctx, c.Namespace, name, related) })

	const allNamespaces = false
	c.startListingDatabasesAndLogins(ctx, wg, allNamespaces, related)

	if c.Verbose > 0 {
		wg.Go(func() { c.readBudget(ctx, name, related) })
	}

	if c.Verbose > 1 {
		wg.Go(func() { c.readEvents(ctx, name, related) })
	}
}

// readPods lists the pods of the named server into related, or records why that failed.
func (c *Collector) readPods(ctx context.Context, name string, related *relatedObjects) {
	var pods corev1.PodList

	err := c.Client.List(ctx, &pods, client.InNamespace(c.Namespace), client.MatchingLabels{
		v1alpha1.LabelInstance:  name,
		v1alpha1.LabelManagedBy: v1alpha1.ManagedBy,
	})
	if err != nil {
		related.recordFailedRead("pods", "list", "pods", c.Namespace, err)
		return
	}

	related.pods = pods.Items
	related.podsRead = true
}

// startListingDatabasesAndLogins lists the SQLServerDatabase and SQLServerLogin objects into related, in goroutines
// that the caller awaits with wg. A failed list is recorded, because it may hide problems of those objects. A missing
// CRD is no failure, because there can be no such objects then.
func (c *Collector) startListingDatabasesAndLogins(
	ctx context.Context,
	wg *sync.WaitGroup,
	allNamespaces bool,
	related *relatedObjects,
) {
	list := func(source string, objects client.ObjectList) {
		if err := c.Client.List(ctx, objects, client.InNamespace(c.listedNamespace(allNamespaces))); err != nil &&
			!meta.IsNoMatchError(err) &&
			!apierrors.IsNotFound(err) {
			related.recordReadError(c.describeFailedList(source, allNamespaces, err))
		}
	}
	wg.Go(func() {
		var databases v1alpha1.SQLServerDatabaseList
		list("declared databases", &databases)
		related.databases = databases.Items
	})
	wg.Go(func() {
		var logins v1alpha1.SQLServerLoginList
		list("declared logins", &logins)
		related.logins = logins.Items
	})
}

// readLease reads the group's Lease and its age into related. A missing Lease is no error, because an
// instance has none.
func (c *Collector) readLease(ctx context.Context, name string, related *relatedObjects) {
	var lease coordinationv1.Lease
	err := c.Client.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: v1alpha1.LeaseName(name)}, &lease)
	switch {
	case err == nil:
		related.lease = &lease
		related.leaseAge, related.leaseAgeKnown = cluster.LeaseAge(&lease, c.Source)
	case !apierrors.IsNotFound(err):
		related.recordFailedRead("lease", "get", "leases.coordination.k8s.io", c.Namespace, err)
	}
}

// readBudget reads the server's PodDisruptionBudget into related, or records why that failed.
func (c *Collector) readBudget(ctx context.Context, name string, related *relatedObjects) {
	var budget policyv1.PodDisruptionBudget
	err := c.Client.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name}, &budget)
	switch {
	case err == nil:
		related.budget = &Budget{
			Name:    budget.Name,
			Allowed: budget.Status.DisruptionsAllowed,
			Healthy: budget.Status.CurrentHealthy,
			Wanted:  budget.Status.DesiredHealthy,
			Held:    budget.Annotations[v1alpha1.AnnotationEvictionsHeld],
			LeftOut: ReplicasLeftOutOf(&budget),
		}
	case !apierrors.IsNotFound(err): // a group of one, and an instance, have none
		related.recordFailedRead("disruption budget", "get", "poddisruptionbudgets.policy", c.Namespace, err)
	}
}

// readEvents reads the server's Kubernetes events into related, or records why that failed.
func (c *Collector) readEvents(ctx context.Context, name string, related *relatedObjects) {
	list, err := cluster.EventsOf(ctx, c.Client, c.Namespace, name)
	if err != nil {
		related.recordFailedRead("events", "list", "events", c.Namespace, err)
		return
	}

	related.events = list
}

// readWhetherRecoveryKeySaved reads whether the recovery key is saved. Few users may read Secrets, so a
// failure is not reported.
func (c *Collector) readWhetherRecoveryKeySaved(ctx context.Context, name string, related *relatedObjects) {
	if saved, err := cluster.RecoveryKeySaved(ctx, c.Client, c.Namespace, name); err == nil {
		related.recoveryKeySaved = &saved
	}
}

// readEndpointSlices reads into related which pods the server's Services route to. After a failure, the routing is
// simply unknown and no error is shown.
func (c *Collector) readEndpointSlices(ctx context.Context, name string, related *relatedObjects) {
	var list discoveryv1.EndpointSliceList
	if err := c.Client.List(ctx, &list, client.InNamespace(c.Namespace), client.MatchingLabels{
		v1alpha1.LabelInstance: name,
	}); err == nil {
		related.endpointSlices = list.Items
	}
}

// routedPods returns the ready pods that a Service routes to. known is false if the Service has no EndpointSlice.
func routedPods(endpointSlices []discoveryv1.EndpointSlice, service string) (pods []string, known bool) {
	pods = []string{}
	for _, slice := range endpointSlices {
		if slice.Labels[discoveryv1.LabelServiceName] != service {
			continue
		}

		known = true

		for _, endpoint := range slice.Endpoints {
			// Kubernetes defines an unset condition as ready.
			ready := endpoint.Conditions.Ready == nil || *endpoint.Conditions.Ready
			if ready && endpoint.TargetRef != nil && !slices.Contains(pods, endpoint.TargetRef.Name) {
				pods = append(pods, endpoint.TargetRef.Name)
			}
		}
	}

	slices.Sort(pods)

	return pods, known
}

// readOperator finds the operator's Deployment in any namespace, and stores its state and its leader Lease in related.
// Few users may list Deployments everywhere, so a failure is not reported.
func (c *Collector) readOperator(ctx context.Context, related *relatedObjects) {
	var list appsv1.DeploymentList
	if err := c.Client.List(ctx, &list, client.MatchingLabels{
		manifests.LabelPart: manifests.LabelPartValue,
	}); err != nil {
		return
	}

	for _, deployment := range list.Items {
		operator := OperatorOf(&deployment)

		// Of several installations, prefer the first one that has a ready pod.
		if related.operator == nil || (related.operator.Ready == 0 && operator.Ready > 0) {
			related.operator = &operator
		}
	}

	if related.operator == nil || len(list.Items) > 1 {
		return // with several operators, the one that watches this namespace is unknown
	}

	leaderLease, err := cluster.ReadLeaderLease(ctx, c.Client, related.operator.Namespace, c.Source)
	if err != nil {
		return
	}

	related.operator.Leader = leaderLease
	if leaderLease.Known {
		related.operator.Silent = inSeconds(leaderLease.Age)
	}
}

// rereadOperatorIfAbsent reads the operator again if it seemed to be absent. The other reads can take seconds, in which
// another controller may have taken over. If the second read fails, the first result stays.
func (c *Collector) rereadOperatorIfAbsent(ctx context.Context, related *relatedObjects) {
	first := related.operator
	if first == nil || (first.Ready > 0 && !first.Leader.IsExpired()) {
		return
	}

	var again relatedObjects
	c.readOperator(ctx, &again)

	if second := again.operator; second != nil && (second.Leader.Known || !first.Leader.Known) {
		related.operator = second
	}
}

// collectReports returns the reports of the instance managers that responded, by pod name. It adds each failure to the
// read errors in related. A missing permission is added only once, because it is the same for every pod.
func (c *Collector) collectReports(
	pods []string,
	responses map[string]cluster.Answer,
	related *relatedObjects,
) map[string]managerapi.Report {
	reports := map[string]managerapi.Report{}
	forbidden := false
	for _, pod := range pods {
		response := responses[pod]
		switch {
		case errors.Is(response.Err, cluster.ErrManagersForbidden):
			forbidden = true
		case response.Err != nil:
			related.readErrors = append(related.readErrors, ReadError{
				Code:    reasons.Code("NotMeasured"),
				Message: pod + ": " + ShortError(response.Err),
				Source:  "manager/" + pod,
			})
		default:
			reports[pod] = response.Report
			// A server that is up and has a role may still have failed to measure its queues.
			if response.Report.MeasureProblem != "" && response.Report.Role != "" {
				related.readErrors = append(related.readErrors, ReadError{
					Code:    reasons.Code("NotMeasured"),
					Message: pod + ": " + response.Report.MeasureProblem,
					Source:  "manager/" + pod,
				})
			}
		}
	}

	if forbidden {
		related.readErrors = append(related.readErrors, ReadError{
			Code: reasons.Code("Forbidden"),
			Message: fmt.Sprintf("queues, lag and seeding: %s in namespace %s",
				cluster.ErrManagersForbidden, c.Namespace),
			Source: "managers",
		})
	}

	return reports
}

// OperatorOf returns what its Deployment says about an operator.
func OperatorOf(deployment *appsv1.Deployment) Operator {
	operator := Operator{Namespace: deployment.Namespace, Ready: deployment.Status.ReadyReplicas}
	if deployment.Spec.Replicas != nil {
		operator.Replicas = *deployment.Spec.Replicas
	}

	if containers := deployment.Spec.Template.Spec.Containers; len(containers) > 0 {
		operator.Version = manifests.ImageVersion(containers[0].Image)
	}

	return operator
}
