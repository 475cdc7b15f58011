// Package logs is `kubectl mssql logs`: all servers and the operator's lines about them, in time order.
package logs

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/complete"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
)

// Options of one call.
type Options struct {
	Name, Replica string
	Follow        bool
	Since         time.Duration
	Tail          int64
	Level         string
	ErrorLog      bool
	NoOperator    bool
	Previous      bool
	Timestamps    bool

	Factory factory.Factory
	Streams *iostreams.IOStreams
}

// New is the command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &Options{Factory: f, Streams: s}
	cmd := &cobra.Command{
		Use:   "logs NAME [REPLICA]",
		Short: "Show the logs of all replicas and of the operator in time order",
		Long: `Show the logs of every container of a group or instance and the operator's log lines about it, merged in time
order, each replica in its own color.

A container's log contains the lines of its instance manager and SQL Server's own error log; --errorlog shows
only the latter. With -f, restarted containers and new replicas are followed too.`,
		Example: fmt.Sprintf(`  # the last ten minutes
  %[1]s logs demo --since 10m

  # follow one replica
  %[1]s logs demo demo-1 -f

  # errors only; SQL Server's error log only
  %[1]s logs demo --level error
  %[1]s logs demo demo-0 --errorlog

  # the previous run of the container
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
	fl := cmd.Flags()
	fl.BoolVarP(&o.Follow, "follow", "f", false, "Follow new lines")
	fl.DurationVar(&o.Since, "since", 0, "Show only lines newer than this")
	fl.Int64Var(&o.Tail, "tail", -1, "Number of latest lines to show of each container; -1 for all")
	fl.StringVar(&o.Level, "level", "info", "Minimum severity: debug, info, warn or error")
	fl.BoolVar(&o.ErrorLog, "errorlog", false, "Show only SQL Server's error log")
	fl.BoolVar(&o.NoOperator, "no-operator", false, "Leave out the operator's log lines")
	fl.BoolVarP(&o.Previous, "previous", "p", false, "Show the previous run of the container")
	fl.BoolVar(&o.Timestamps, "timestamps", true, "Show the time of each line")
	complete.Flag(cmd, "level", "debug", "info", "warn", "error")

	return cmd
}

// stream is one container's log.
type stream struct {
	namespace, pod, container, source string
	// podUID changes when the pod is recreated.
	podUID     string
	isOperator bool
}

func (s stream) uniqueKey() string {
	return s.namespace + "/" + s.pod + "/" + s.container + "/" + s.podUID
}

// logSources is what find saw.
type logSources struct {
	streams  []stream
	replicas []string
}

func (o *Options) validateFlags() error {
	switch o.Level {
	case "debug", "info", "warn", "error":
	default:
		return exit.Errorf(exit.Usage, "use debug, info, warn or error", "unknown level %q", o.Level)
	}

	if o.Follow && o.Previous {
		return exit.Errorf(exit.Usage, "use only one of them",
			"-f and --previous cannot be combined: a finished run has no new lines")
	}

	if o.Since < 0 || o.Tail < -1 {
		return exit.Errorf(exit.Usage, "use --since 10m, --tail 100", "--since and --tail must not be negative")
	}

	return nil
}

// Run collects the streams and prints them.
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

	following := rest.CopyConfig(config)
	following.Timeout = 0 // a followed log has no end

	cs, err := kubernetes.NewForConfig(following)
	if err != nil {
		return fmt.Errorf("create a client: %w", err)
	}

	ns, _, err := o.Factory.Namespace()
	if err != nil {
		return err
	}

	seen, err := o.findStreams(ctx, c, ns)
	if err != nil {
		return err
	}

	r := &reader{options: o, client: cs, namespace: ns, replicas: seen.replicas, errorPattern: errorPattern()}
	p := newPrinter(o, seen.streams)
	if !o.Follow {
		_, err := o.printExisting(ctx, r, seen.streams, p)
		return err
	}

	return o.followStreams(ctx, r, seen.streams, p, func(ctx context.Context) ([]stream, error) {
		again, err := o.findStreams(ctx, c, ns)
		return again.streams, err
	})
}

// findStreams lists the containers of the group or instance, and the operator's.
func (o *Options) findStreams(ctx context.Context, c client.Client, ns string) (logSources, error) {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()

	var pods corev1.PodList
	if err := c.List(ctx, &pods, client.InNamespace(ns), client.MatchingLabels{
		v1alpha1.LabelInstance:  o.Name,
		v1alpha1.LabelManagedBy: v1alpha1.ManagedBy,
	}); err != nil {
		return logSources{}, fmt.Errorf("list the pods of %s: %w", o.Name, err)
	}

	var out logSources
	for i := range pods.Items {
		p := &pods.Items[i]
		out.replicas = append(out.replicas, p.Name)
		if o.Replica == "" || p.Name == o.Replica {
			out.streams = append(out.streams, containerStreams(p)...)
		}
	}

	if len(out.replicas) == 0 {
		return logSources{}, exit.Errorf(exit.NotFound,
			o.Factory.Program().Command("list")+" shows all groups and instances",
			"%s has no pods in namespace %s", o.Name, ns)
	}

	slices.Sort(out.replicas)

	if len(out.streams) == 0 {
		return logSources{}, exit.Errorf(
			exit.NotFound, "replicas: "+strings.Join(out.replicas, ", "), "%s has no replica %s", o.Name, o.Replica,
		)
	}

	slices.SortStableFunc(out.streams, func(a, b stream) int { return strings.Compare(a.source, b.source) })

	if o.NoOperator || o.Replica != "" || o.ErrorLog {
		return out, nil
	}

	ops, err := operatorPods(ctx, c)
	if err != nil {
		if apierrors.IsForbidden(err) {
			if !o.Follow {
				fmt.Fprintln(o.Streams.ErrOut,
					"Not available  the operator's log: you are not allowed to list pods in its namespace")
			}

			return out, nil
		}

		return logSources{}, fmt.Errorf("list the operator's pods: %w", err)
	}

	for i := range ops {
		p := &ops[i]
		if len(p.Spec.Containers) > 0 {
			out.streams = append(out.streams, stream{
				namespace:  p.Namespace,
				pod:        p.Name,
				container:  p.Spec.Containers[0].Name,
				source:     "operator",
				podUID:     string(p.UID),
				isOperator: true,
			})
		}
	}

	return out, nil
}

// containerStreams of a pod: the server first, then the others by their names.
func containerStreams(p *corev1.Pod) []stream {
	out := []stream{}
	for _, c := range slices.Concat(p.Spec.InitContainers, p.Spec.Containers) {
		s := stream{
			namespace: p.Namespace,
			pod:       p.Name,
			container: c.Name,
			source:    p.Name + "/" + c.Name,
			podUID:    string(p.UID),
		}
		if c.Name == v1alpha1.ContainerName {
			s.source = p.Name
		}

		out = append(out, s)
	}

	if len(out) == 0 {
		out = append(out, stream{
			namespace: p.Namespace,
			pod:       p.Name,
			container: v1alpha1.ContainerName,
			source:    p.Name,
			podUID:    string(p.UID),
		})
	}

	return out
}
