// Package resize is `kubectl mssql resize`: larger volumes, more or less memory and cpu.
package resize

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/volumeflags"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
)

// Options of one call.
type Options struct {
	change.Call
	CPU, Memory string
	Volumes     volumeflags.Flags

	cpu, memory *resource.Quantity
	volumes     []volumeflags.Wish
}

// New is the command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &Options{Call: change.Call{Factory: f, Streams: s, Verb: "resize"}}
	cmd := &cobra.Command{
		Use:   "resize NAME",
		Short: "Change the volume size, memory or CPU of a group or an instance",
		Long: `Change the volume sizes, memory or CPU of an availability group or a standalone instance.

The CSI driver expands the volumes of all replicas, without a restart if it supports that; volumes cannot shrink.
Other memory or CPU replaces the pods: secondaries first, each after the previous one has caught up, then one
switchover, the old primary last. SQL Server's own memory limit follows that of the container.`,
		Example: fmt.Sprintf(`  # show the plan
  %[1]s resize demo --memory 8Gi --dry-run=server

  # larger volumes
  %[1]s resize demo --storage 50Gi --yes

  # larger log volumes, which then grow by themselves up to a limit
  %[1]s resize demo --log-storage 20Gi --max-log-storage 100Gi`, f.Name()),
		Args: arguments.OneName("group or instance"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			return o.Run(cmd.Context())
		},
	}
	o.AddTo(cmd, 15*time.Minute)
	fl := cmd.Flags()
	o.Volumes.AddForResize(fl)
	fl.StringVar(&o.CPU, "cpu", "", "CPU request of each server; an existing CPU limit is changed too")
	fl.StringVar(&o.Memory, "memory", "", "Memory request and limit of each server, at least 2000Mi")

	return cmd
}

// Run checks, asks, patches the spec and follows.
func (o *Options) Run(ctx context.Context) error {
	return o.Do(ctx, &change.Result{}, o.run)
}

func (o *Options) run(ctx context.Context, r *change.Result) error {
	if err := o.parseFlags(); err != nil {
		return err
	}

	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	if err := o.Held(); err != nil {
		return err
	}

	if o.Instance != nil {
		return o.resizeInstance(ctx, r)
	}

	if err := o.refuseMissingVolume(&o.Group.Spec.ServerSpec); err != nil {
		return err
	}

	r.From, r.Order = o.Group.Status.PrimaryReplica, change.Order(o.Group)
	want := o.Group.DeepCopy()
	o.applyToSpec(&want.Spec.ServerSpec)

	rolls := resourcesDiffer(&o.Group.Spec.ServerSpec, &want.Spec.ServerSpec)
	grows := o.storageDiffers(&o.Group.Spec.ServerSpec)
	if !rolls && !grows {
		if !o.Dry() && !o.isGroupResized(o.Group) {
			fmt.Fprintf(o.Streams.ErrOut, "%s already in the spec; following the change\n",
				o.Streams.Mark(iostreams.MarkOK))

			return o.followGroup(ctx, r)
		}

		fmt.Fprintf(o.Streams.ErrOut, "%s %s already has these resources\n", o.Streams.Mark(iostreams.MarkOK), o.Name)
		r.Result = change.ResultAlreadySo
		r.Message = "no change needed"

		return nil
	}

	p, err := o.checkAndPlan(ctx, want, rolls, grows)
	if err != nil {
		return err
	}

	if !rolls {
		r.Order = nil
	} else if err := o.Intend(ctx, running.Change{Kind: running.Rollout}); err != nil {
		return err
	}

	if applied, err := o.confirmAndPatch(ctx, r, p); !applied {
		return err
	}

	return o.followGroup(ctx, r)
}

// confirmAndPatch applies the plan to the spec of a group or an instance.
func (o *Options) confirmAndPatch(ctx context.Context, r *change.Result, p *change.Plan) (applied bool, err error) {
	r.Plan, r.Request = p.Lines, o.mergePatch(o.ServerSpec())

	return o.Apply(r, p, o.patchText(o.ServerSpec()), func() error {
		return o.PatchServer(ctx, "resize", func(s server.View) error {
			o.applyToSpec(s.ServerSpec())
			return nil
		})
	})
}

// parseFlags reads the quantities.
func (o *Options) parseFlags() (err error) {
	if o.volumes, err = o.Volumes.Parse(); err != nil {
		return err
	}

	for _, x := range []struct {
		flag, text string
		to         **resource.Quantity
	}{{flag: "cpu", text: o.CPU, to: &o.cpu}, {flag: "memory", text: o.Memory, to: &o.memory}} {
		if x.text == "" {
			continue
		}

		q, err := resource.ParseQuantity(x.text)
		if err != nil || q.Sign() <= 0 {
			return exit.Errorf(exit.Usage, "write it as --memory 8Gi or --cpu 2",
				"--%s must be a quantity above zero, got %q", x.flag, x.text)
		}

		*x.to = &q
	}

	if len(o.volumes) == 0 && o.cpu == nil && o.memory == nil {
		return exit.Errorf(exit.Usage, "use --storage, --cpu or --memory", "nothing to change")
	}

	if o.memory != nil && o.memory.Cmp(minMemory()) < 0 {
		return exit.Errorf(exit.Refused, "use at least --memory 2000Mi",
			"SQL Server does not start with less than 2000 MB of memory, --memory is %s", o.Memory)
	}

	return nil
}

// minMemory is what SQL Server needs to start.
func minMemory() resource.Quantity { return resource.MustParse("2000Mi") }

// applyToSpec writes the wish into a spec.
func (o *Options) applyToSpec(spec *v1alpha1.ServerSpec) {
	for _, w := range o.volumes {
		applyVolume(&spec.Storage, w)
	}

	set := func(list *corev1.ResourceList, name corev1.ResourceName, q resource.Quantity) {
		if *list == nil {
			*list = corev1.ResourceList{}
		}

		(*list)[name] = q
	}
	res := &spec.Resources
	if o.memory != nil {
		set(&res.Requests, corev1.ResourceMemory, *o.memory)
		set(&res.Limits, corev1.ResourceMemory, *o.memory)
	}

	if o.cpu != nil {
		set(&res.Requests, corev1.ResourceCPU, *o.cpu)

		if _, limited := res.Limits[corev1.ResourceCPU]; limited {
			set(&res.Limits, corev1.ResourceCPU, *o.cpu)
		}
	}
}

func resourcesDiffer(a, b *v1alpha1.ServerSpec) bool {
	return !haveSameCPUAndMemory(a.Resources.Requests, b.Resources.Requests) || !haveSameCPUAndMemory(a.Resources.Limits, b.Resources.Limits)
}

func haveSameCPUAndMemory(a, b corev1.ResourceList) bool {
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
		x, hasX := a[name]
		y, hasY := b[name]
		if hasX != hasY || x.Cmp(y) != 0 {
			return false
		}
	}

	return true
}

// isGroupResized: the operator has seen the present spec, every pod runs with it, and every
// volume has its size.
func (o *Options) isGroupResized(g *v1alpha1.SQLServerAvailabilityGroup) bool {
	if g.Status.ObservedGeneration != g.Generation {
		return false
	}

	if _, pending := o.describeExpansions(g, nil); pending != "" {
		return false
	}

	if o.cpu == nil && o.memory == nil {
		return true
	}

	c := change.Condition(g, v1alpha1.ConditionRollingChange)
	if !change.RolledOut(c) || c.ObservedGeneration != g.Generation {
		return false
	}

	for _, s := range g.Status.ReplicaStatuses {
		if s.Outdated {
			return false
		}
	}

	return true
}

// followGroup until all replicas have what was asked for.
func (o *Options) followGroup(ctx context.Context, r *change.Result) error {
	t := o.StartProgress(r)
	defer t.Stop()
	t.Done("%s requested", o.describeRequest())

	return o.Follow(ctx, t, func(g *v1alpha1.SQLServerAvailabilityGroup) (bool, error) {
		if g.Status.ObservedGeneration != g.Generation {
			t.Step("waiting for the operator to accept the request")
			return false, nil
		}

		if err := o.reportExpansions(t, g); err != nil {
			return false, err
		}

		if !o.Wait {
			t.Done("accepted; the operator continues in the background")
			r.Result = change.ResultRunning

			return true, nil
		}

		if o.cpu != nil || o.memory != nil {
			r.To = change.Rolling(t, g, r.Order, r.From)
		}

		if !o.isGroupResized(g) {
			return false, nil
		}

		t.Done("%s resized: %s", o.Name, o.describeRequest())
		r.Result = change.ResultDone

		return true, nil
	})
}

// reportExpansions tells how far the volumes are; a class that cannot grow ends the waiting.
func (o *Options) reportExpansions(t *change.Progress, g *v1alpha1.SQLServerAvailabilityGroup) error {
	done, pending := o.describeExpansions(g, nil)
	for _, text := range done {
		t.Done("%s", text)
	}

	if pending == "" {
		return nil
	}

	if err := o.refuseUnsupportedExpansion(change.Condition(g, v1alpha1.ConditionStorageResizing), g.Generation); err != nil {
		return err
	}

	t.Step("%s", pending) // one step for all: what is repeated unchanged is not printed again

	return nil
}

// refuseUnsupportedExpansion: the operator says that the class cannot grow.
func (o *Options) refuseUnsupportedExpansion(c metav1.Condition, generation int64) error {
	if c.Reason != v1alpha1.ReasonExpansionUnsupported || c.ObservedGeneration != generation {
		return nil
	}

	return exit.Errorf(exit.Refused,
		fmt.Sprintf("%s explain %s", o.Factory.Name(), v1alpha1.ReasonExpansionUnsupported),
		"cannot resize: %s. The spec has the new size, and the operator continues when the cause is gone", c.Message)
}
