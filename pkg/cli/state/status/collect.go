package status

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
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
	// Managers is the client that NewCollector also sets as Asker. It serves other requests than those for reports.
	Managers *cluster.Managers
	// Self formats the commands that problems suggest.
	Self cmdline.Program
	// Verbose is the number of -v flags. At 1 or more the disruption budget is read, and at 2 or more also the events.
	Verbose int
	// NoSecrets leaves out whether the recovery key is saved, which needs the metadata of a Secret.
	NoSecrets bool
}

// NewCollector creates a Collector for the cluster and the namespace of a source.
func NewCollector(source Source) (*Collector, error) {
	kubeClient, err := source.Client()
	if err != nil {
		return nil, err
	}

	config, err := source.RESTConfig()
	if err != nil {
		return nil, err
	}

	asker, err := cluster.NewManagers(config)
	if err != nil {
		return nil, err
	}

	namespace, _, err := source.Namespace()
	if err != nil {
		return nil, err
	}

	return &Collector{
		Client:    kubeClient,
		Asker:     asker,
		Managers:  asker,
		Source:    source,
		Namespace: namespace,
		Self:      source.Program(),
	}, nil
}

// Snapshot is the result of Look. Exactly one of Group and Instance is set.
type Snapshot struct {
	Group    *Document
	Instance *InstanceDocument
}

// common returns the parts that both kinds of documents have, from the document that is set.
func (s Snapshot) common() commonParts {
	if s.Group != nil {
		return s.Group.common()
	}

	return s.Instance.common()
}

// Verdict returns the overall judgment of the server.
func (s Snapshot) Verdict() Verdict { return s.common().verdict() }

// Phase returns the phase of the document.
func (s Snapshot) Phase() string { return s.common().Phase }

// ReadSnapshot reads the group or instance of that name with its related objects, and then asks all its instance
// managers in parallel. It fails only if the resource itself cannot be read.
func (c *Collector) ReadSnapshot(ctx context.Context, name string) (Snapshot, error) {
	ctx, cancel := context.WithTimeout(ctx, collectTimeout)
	defer cancel()

	// Each goroutine fills its own fields of related, which may be read only after wg.Wait.
	var related relatedObjects
	var wg sync.WaitGroup
	c.startReadingRelated(ctx, &wg, name, &related)

	group, instance, err := c.ReadResource(ctx, name)
	if err != nil {
		cancel()
		wg.Wait()

		return Snapshot{}, err
	}

	// The remaining reads depend on the resource's spec.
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
		wg.Go(func() { c.readWhetherRecoveryKeySaved(ctx, name, &related) })
	}

	responses := cluster.AskManagers(ctx, c.Asker, c.Namespace, pods)
	wg.Wait()

	// The wait for a primary that does not respond takes seconds, in which its Lease may have become overdue.
	if group != nil && related.lease != nil && hasManagerFailed(responses[group.Status.PrimaryReplica]) {
		c.readLease(ctx, name, &related)
	}

	c.rereadOperatorIfAbsent(ctx, &related)

	reports := c.collectReports(pods, responses, &related)
	taints := c.readTaints(ctx, related.pods)

	// Derive the document from what has been read.
	input := CommonInput{
		Reports:          reports,
		Operator:         related.operator,
		DryRun:           LatestDryRun(reports),
		Unwritten:        related.unwritten,
		Now:              c.Source.Clock().Now(),
		PluginVersion:    version.Get().Version,
		Self:             c.Self,
		Errors:           related.readErrors,
		Events:           related.events,
		Taints:           taints,
		RecoveryKeySaved: related.recoveryKeySaved,
		Databases:        related.databases,
		Logins:           related.logins,
	}

	if related.podsRead {
		input.Pods = FactsOfPods(related.pods)
	}

	var snapshot Snapshot
	if instance != nil {
		input.WritesLeadTo, input.WriteRoutingKnown = routedPods(related.endpointSlices, instance.ServiceName())
		document := BuildInstance(InstanceInput{CommonInput: input, Instance: instance, PodsRead: related.podsRead})
		document.Running = workRunningOn(instance, related.databases, reports)
		snapshot.Instance = &document
	} else {
		document := buildGroupDocument(group, input, &related)
		document.Running = workRunningOn(group, related.databases, reports)
		snapshot.Group = &document
	}

	snapshot.common().Imports = importsInto(name, related.databases)

	return snapshot, nil
}

// buildGroupDocument builds the document of a group. It first adds to the input what only a group has: the disruption
// budget, the pods behind its Services, and the Lease.
func buildGroupDocument(
	group *v1alpha1.SQLServerAvailabilityGroup,
	common CommonInput,
	related *relatedObjects,
) Document {
	input := Input{CommonInput: common, Group: group, Budget: related.budget}
	input.WritesLeadTo, input.WriteRoutingKnown = routedPods(related.endpointSlices, group.ListenerName())
	if related.lease != nil {
		authority, problem := kubestore.Decode(related.lease, string(group.UID))
		input.Lease = &LeaseFacts{Authority: authority, Problem: problem}
		if t := related.lease.Spec.RenewTime; t != nil {
			input.Lease.Renewed = t.Time
		}

		input.Lease.Age = related.leaseAge
		input.Lease.AgeKnown = related.leaseAgeKnown
	}

	if readers, known := routedPods(related.endpointSlices, group.ReadOnlyListenerName()); known {
		input.ReadsLeadTo = readers
	}

	return Build(input)
}

// hasManagerFailed reports whether the request to an instance manager has failed. A missing permission does not count,
// because it says nothing about the replica.
func hasManagerFailed(answer cluster.Answer) bool {
	return answer.Err != nil && !errors.Is(answer.Err, cluster.ErrManagersForbidden)
}

// ReadResource reads the availability group with the given name or, if there is none, the instance with that name.
// Without an error, exactly one of the two results is set.
func (c *Collector) ReadResource(
	ctx context.Context,
	name string,
) (*v1alpha1.SQLServerAvailabilityGroup, *v1alpha1.SQLServerInstance, error) {
	key := client.ObjectKey{Namespace: c.Namespace, Name: name}

	var group v1alpha1.SQLServerAvailabilityGroup
	err := c.Client.Get(ctx, key, &group)
	switch {
	case err == nil:
		return &group, nil, nil
	case meta.IsNoMatchError(err):
		return nil, nil, exit.Errorf(exit.NotFound, c.Self.In("").Install(),
			"the operator is not installed in this cluster")
	case !apierrors.IsNotFound(err):
		return nil, nil, fmt.Errorf("read the availability group %s: %w", name, err)
	}

	var instance v1alpha1.SQLServerInstance
	err = c.Client.Get(ctx, key, &instance)
	switch {
	case err == nil:
		return nil, &instance, nil
	case apierrors.IsForbidden(err):
		return nil, nil, exit.InstanceForbidden(c.Namespace, name, err)
	case apierrors.IsNotFound(err):
		return nil, nil, exit.Errorf(exit.NotFound, c.Self.Command("list")+" shows all groups and instances",
			"there is no availability group or instance %s in namespace %s", name, c.Namespace)
	}

	return nil, nil, fmt.Errorf("read the instance %s: %w", name, err)
}
