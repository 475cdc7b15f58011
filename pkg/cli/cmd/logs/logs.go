// Package logs implements `kubectl mssql logs`, which merges the logs of all servers and the operator's lines about
// them in time order. Begin with Options.Run.
package logs

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/complete"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/podstate"
)

// Options holds the flags and the dependencies of one call.
type Options struct {
	Name, Replica string
	Follow        bool
	Since         time.Duration
	SinceTime     string
	Until         string
	Tail          int64
	Level         string
	ErrorLog      bool
	Agent         bool
	NoOperator    bool
	Previous      bool
	Timestamps    bool

	Factory factory.Factory
	Streams *iostreams.IOStreams
}

// New returns the logs command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &Options{Factory: f, Streams: s}
	cmd := &cobra.Command{
		Use:   "logs NAME [REPLICA]",
		Short: "Show the logs of all replicas and of the operator in time order",
		Long: `Show the logs of every container of a group or instance and the operator's log lines about it, merged in time
order, each replica in its own color.

A container's log contains the lines of its instance manager and SQL Server's own error log; --errorlog shows
only the latter. The lines of a sidecar are labeled REPLICA/SIDECAR. With -f, restarted containers and new
replicas are followed too.

Earlier runs are included: the previous run of a restarted container, and before that SQL Server's error logs on
the volume, which outlast a pod. Those files and the Agent's log are read as sa, so they need a running server and
the permissions of the sql command. Notes on standard error name each part of the time that is not available.`,
		Example: fmt.Sprintf(`  # the last ten minutes
  %[1]s logs demo --since 10m

  # a quarter of an hour of last night, in your time zone
  %[1]s logs demo --since-time 02:00 --until 02:15

  # follow one replica
  %[1]s logs demo demo-1 -f

  # errors only; SQL Server's error log only
  %[1]s logs demo --level error
  %[1]s logs demo demo-0 --errorlog

  # the log of SQL Server Agent
  %[1]s logs demo --agent --since 24h

  # only the previous run of the container
  %[1]s logs demo demo-0 --previous`, f.Name()),
		Args: arguments.Between(1, 2, "group or instance name, replica"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			if len(args) == 2 {
				o.Replica = args[1]
			}

			return o.Run(cmd.Context())
		},
	}
	flags := cmd.Flags()
	flags.BoolVarP(&o.Follow, "follow", "f", false, "Follow new lines")
	flags.DurationVar(&o.Since, "since", 0, "Show only lines newer than this")
	flags.StringVar(&o.SinceTime, "since-time", "",
		"Show only lines from this moment on: '2026-12-17 14:00' in your time zone, RFC 3339, or '10m ago'")
	flags.StringVar(&o.Until, "until", "", "Show only lines before this moment, written as for --since-time")
	flags.Int64Var(&o.Tail, "tail", -1, "Number of latest lines to show of each container; -1 for all")
	flags.StringVar(&o.Level, "level", "info", "Minimum severity: debug, info, warn or error")
	flags.BoolVar(&o.ErrorLog, "errorlog", false, "Show only SQL Server's error log")
	flags.BoolVar(&o.Agent, "agent", false, "Show only the log of SQL Server Agent")
	flags.BoolVar(&o.NoOperator, "no-operator", false, "Leave out the operator's log lines")
	flags.BoolVarP(&o.Previous, "previous", "p", false, "Show only the previous run of the container")
	flags.BoolVar(&o.Timestamps, "timestamps", true, "Show the time of each line")
	complete.Flag(cmd, "level", "debug", "info", "warn", "error")

	return cmd
}

// stream is one container's log.
type stream struct {
	namespace, pod, container, source string
	// podUID changes when the pod is recreated.
	podUID     string
	isOperator bool
	// previous selects the run before the container's last restart.
	previous bool

	// startedAt is the start of the present run, and previousEnd the end of the one before. Each may be zero.
	startedAt, previousEnd time.Time
	isStopped              bool
}

// withStatusOf returns the stream with what its pod's status says about the runs of its container.
func (s stream) withStatusOf(pod *corev1.Pod) stream {
	for _, status := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if status.Name != s.container {
			continue
		}

		s.isStopped = status.State.Running == nil
		if !s.isStopped {
			s.startedAt = status.State.Running.StartedAt.Time
		}

		if ended := status.LastTerminationState.Terminated; ended != nil && !ended.FinishedAt.IsZero() {
			s.previousEnd = ended.FinishedAt.Add(time.Second) // The status leaves out parts of a second.
		}
	}

	return s
}

// uniqueKey identifies the log of one container. A recreated pod gets a new key.
func (s stream) uniqueKey() string {
	return s.namespace + "/" + s.pod + "/" + s.container + "/" + s.podUID
}

// logSources is the result of findStreams: the logs to read, and the names of all replicas.
type logSources struct {
	streams  []stream
	replicas []string
}

// validateFlags refuses an unknown level, negative limits, malformed times, and flags that contradict each other.
func (o *Options) validateFlags() error {
	switch o.Level {
	case "debug", "info", "warn", "error":
	default:
		return exit.Errorf(exit.Usage, "use debug, info, warn or error", "unknown level %q", o.Level)
	}

	for _, pair := range []struct {
		areSet        bool
		flags, reason string
	}{
		{areSet: o.Follow && o.Previous, flags: "-f and --previous", reason: "a finished run has no new lines"},
		{areSet: o.Follow && o.Until != "", flags: "-f and --until", reason: "a followed log has no end"},
		{areSet: o.Since != 0 && o.SinceTime != "", flags: "--since and --since-time", reason: "both set the beginning"},
		{areSet: o.Agent && o.Follow, flags: "--agent and -f", reason: "the Agent's log cannot be followed"},
		{areSet: o.Agent && o.Previous, flags: "--agent and --previous", reason: "--agent includes earlier runs"},
		{areSet: o.Agent && o.ErrorLog, flags: "--agent and --errorlog", reason: "each shows only its own log"},
	} {
		if pair.areSet {
			return exit.Errorf(exit.Usage, "use only one of them", "%s cannot be combined: %s", pair.flags, pair.reason)
		}
	}

	if o.Since < 0 || o.Tail < -1 {
		return exit.Errorf(exit.Usage, "use --since 10m, --tail 100", "--since and --tail must not be negative")
	}

	_, err := o.askedPeriod(o.now())

	return err
}

// now returns the time in the user's time zone. It is the cluster's time as soon as the API server has answered.
func (o *Options) now() time.Time {
	local := o.Factory.Clock().Now()
	if now, isKnown := o.Factory.ServerTime(); isKnown {
		return now.In(local.Location())
	}

	return local
}

// Run finds the containers of the group or instance, and prints their logs merged in time order. With --follow, it then
// keeps printing new lines.
func (o *Options) Run(ctx context.Context) error {
	if err := o.validateFlags(); err != nil {
		return err
	}

	c, err := o.Factory.Client()
	if err != nil {
		return err
	}

	config, err := o.Factory.RESTConfig()
	if err != nil {
		return err
	}

	noTimeout := rest.CopyConfig(config)
	noTimeout.Timeout = 0 // A followed log has no end.

	clientset, err := kubernetes.NewForConfig(noTimeout)
	if err != nil {
		return fmt.Errorf("create a client: %w", err)
	}

	namespace, _, err := o.Factory.Namespace()
	if err != nil {
		return err
	}

	sources, err := o.findStreams(ctx, c, namespace)
	if err != nil {
		return err
	}

	asked, err := o.askedPeriod(o.now())
	if err != nil {
		return err
	}

	logReader := &reader{
		options:      o,
		client:       clientset,
		namespace:    namespace,
		replicas:     sources.replicas,
		asked:        asked,
		volumeAccess: sync.OnceValues(func() (volumeAccess, error) { return o.findVolumeAccess(ctx, c, namespace) }),
	}
	out := newPrinter(o, sources.streams)
	if !o.Follow {
		_, err := o.printExisting(ctx, logReader, sources.streams, out)
		return err
	}

	return o.followStreams(ctx, logReader, sources.streams, out, func(ctx context.Context) ([]stream, error) {
		current, err := o.findStreams(ctx, c, namespace)
		return current.streams, err
	})
}

// findServer reads the named group or instance.
func (o *Options) findServer(ctx context.Context, c client.Client, namespace string) (server.View, error) {
	key := client.ObjectKey{Namespace: namespace, Name: o.Name}

	var failure error
	for _, resource := range []client.Object{&v1alpha1.SQLServerAvailabilityGroup{}, &v1alpha1.SQLServerInstance{}} {
		err := c.Get(ctx, key, resource)
		if err == nil {
			return server.Of(resource), nil
		}

		if failure == nil || !apierrors.IsNotFound(err) {
			failure = err
		}
	}

	return server.View{}, fmt.Errorf("read the group or instance %s: %w", o.Name, failure)
}

// explainLackOfPods returns the error for a name without pods. If the servers are kept down, it says why.
func (o *Options) explainLackOfPods(ctx context.Context, c client.Client, namespace string) error {
	if view, err := o.findServer(ctx, c, namespace); err == nil && view.ReportedLifecycle().KeepsServersDown() {
		hold := view.ReportedLifecycle().Hold()
		hint := hold.EndVerb + " it first: " + o.Factory.Program().Command(hold.EndVerb, o.Name)

		return exit.Errorf(exit.NotFound, hint,
			"%s is %s, so it has no pods whose logs could be read", o.Name, hold.State)
	}

	return exit.Errorf(exit.NotFound, o.Factory.Program().Command("list")+" shows all groups and instances",
		"%s has no pods in namespace %s", o.Name, namespace)
}

// findStreams returns the container logs to read, and the names of all replicas. If the user has named a replica, only
// its containers are read. Otherwise the operator's logs are included, unless a flag leaves them out.
func (o *Options) findStreams(ctx context.Context, c client.Client, namespace string) (logSources, error) {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()

	var pods corev1.PodList
	if err := c.List(ctx, &pods, client.InNamespace(namespace), client.MatchingLabels{
		v1alpha1.LabelInstance:  o.Name,
		v1alpha1.LabelManagedBy: v1alpha1.ManagedBy,
	}); err != nil {
		return logSources{}, fmt.Errorf("list the pods of %s: %w", o.Name, err)
	}

	var sources logSources
	for i := range pods.Items {
		pod := &pods.Items[i]
		sources.replicas = append(sources.replicas, pod.Name)
		if o.Replica == "" || pod.Name == o.Replica {
			sources.streams = append(sources.streams, o.streamsOf(pod)...)
		}
	}

	if len(sources.replicas) == 0 {
		return logSources{}, o.explainLackOfPods(ctx, c, namespace)
	}

	slices.Sort(sources.replicas)

	if len(sources.streams) == 0 {
		return logSources{}, exit.Errorf(
			exit.NotFound, "replicas: "+strings.Join(sources.replicas, ", "), "%s has no replica %s", o.Name, o.Replica,
		)
	}

	slices.SortStableFunc(sources.streams, func(a, b stream) int { return strings.Compare(a.source, b.source) })

	if o.NoOperator || o.Replica != "" || o.showsOneLog() {
		return sources, nil
	}

	operatorStreams, err := o.findOperatorStreams(ctx, c)
	if err != nil {
		return logSources{}, err
	}

	sources.streams = append(sources.streams, operatorStreams...)

	return sources, nil
}

// findOperatorStreams returns the logs of the operator's pods. It returns none, and no error, if the user is not
// allowed to list those pods.
func (o *Options) findOperatorStreams(ctx context.Context, c client.Client) ([]stream, error) {
	pods, err := operatorPods(ctx, c)
	if apierrors.IsForbidden(err) {
		// With --follow this function runs repeatedly, and so would the message.
		if !o.Follow {
			fmt.Fprintln(o.Streams.ErrOut,
				"Not available  the operator's log: you are not allowed to list pods in its namespace")
		}

		return nil, nil
	}

	if err != nil {
		return nil, fmt.Errorf("list the operator's pods: %w", err)
	}

	var streams []stream
	for i := range pods {
		pod := &pods[i]
		if len(pod.Spec.Containers) > 0 {
			streams = append(streams, stream{
				namespace:  pod.Namespace,
				pod:        pod.Name,
				container:  pod.Spec.Containers[0].Name,
				source:     "operator",
				podUID:     string(pod.UID),
				isOperator: true,
			}.withStatusOf(pod))
		}
	}

	return streams, nil
}

// showsOneLog reports whether a flag selects a log of SQL Server, and so leaves out the operator's.
func (o *Options) showsOneLog() bool { return o.ErrorLog || o.Agent }

// streamsOf returns the logs to read of one pod. --errorlog leaves out the sidecars, which may repeat the error log.
func (o *Options) streamsOf(pod *corev1.Pod) []stream {
	var streams []stream
	for _, s := range containerStreams(pod) {
		isSidecar := slices.Contains(podstate.Sidecars(pod), s.container)
		isServer := s.container == v1alpha1.ContainerName

		if (o.ErrorLog && isSidecar) || (o.Agent && !isServer) {
			continue
		}

		s.previous = o.Previous
		streams = append(streams, s.withStatusOf(pod))
	}

	return streams
}

// containerStreams returns a log stream for each container of a pod. Each has a source, the label of its lines in the
// output: POD for SQL Server's container, and POD/CONTAINER for any other.
func containerStreams(pod *corev1.Pod) []stream {
	streams := []stream{}
	for _, container := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		s := stream{
			namespace: pod.Namespace,
			pod:       pod.Name,
			container: container.Name,
			source:    pod.Name + "/" + container.Name,
			podUID:    string(pod.UID),
		}
		if container.Name == v1alpha1.ContainerName {
			s.source = pod.Name
		}

		streams = append(streams, s)
	}

	if len(streams) == 0 {
		streams = append(streams, stream{
			namespace: pod.Namespace,
			pod:       pod.Name,
			container: v1alpha1.ContainerName,
			source:    pod.Name,
			podUID:    string(pod.UID),
		})
	}

	return streams
}
