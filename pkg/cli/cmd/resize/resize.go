// Package resize is `kubectl mssql resize`: other volumes, more or less memory and cpu. The files move*.go
// rebuild the replicas of a group on new volumes.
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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/volumeflags"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
)

// Options holds the flags of one call of the command, as typed and as parsed.
type Options struct {
	change.Call
	CPU, Memory string
	Volumes     volumeflags.Flags
	Rebuild     bool

	cpu, memory *resource.Quantity
	volumes     []volumeflags.VolumeRequest
}

// New returns the resize command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &Options{Call: change.Call{Factory: f, Streams: s, Verb: "resize"}}
	cmd := &cobra.Command{
		Use:   "resize NAME",
		Short: "Change the volumes, memory or CPU of a group or an instance",
		Long: `Change the volumes, memory or CPU of an availability group or a standalone instance.

The CSI driver expands the volumes of all replicas, without a restart if it supports that.
Other memory or CPU replaces the pods: secondaries first, each after the previous one has caught up, then one
switchover, the old primary last. SQL Server's own memory limit follows that of the container.
A size that fits no node needs the typed name, because it works only if the cluster adds a larger node.

Another StorageClass, or smaller volumes with --rebuild, need a group with a second replica. This command then
rebuilds one replica at a time, as reinit does: secondaries first, then one switchover, the old primary last.
--timeout applies to each step. If the command is interrupted, run it again to continue.`,
		Example: fmt.Sprintf(`  # show the plan
  %[1]s resize demo --memory 8Gi --dry-run=server

  # larger volumes
  %[1]s resize demo --storage 50Gi --yes

  # larger log volumes, which then grow by themselves up to a limit
  %[1]s resize demo --log-storage 20Gi --max-log-storage 100Gi

  # move to another StorageClass
  %[1]s resize demo --storage-class fast

  # smaller volumes
  %[1]s resize demo --storage 20Gi --rebuild`, f.Name()),
		Args: arguments.OneName("group or instance"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			return o.Run(cmd.Context())
		},
	}
	o.AddTo(cmd, 15*time.Minute)
	flags := cmd.Flags()
	o.Volumes.AddForResize(flags)
	flags.BoolVar(&o.Rebuild, "rebuild", false,
		"Rebuild the replicas whose volumes have another size than given, or another StorageClass than the spec")
	flags.StringVar(&o.CPU, "cpu", "", "CPU request of each server; an existing CPU limit is changed too")
	flags.StringVar(&o.Memory, "memory", "", "Memory request and limit of each server, at least 2000Mi")

	return cmd
}

// Run checks the new sizes, asks for confirmation, patches the spec and follows the change.
func (o *Options) Run(ctx context.Context) error {
	return o.Do(ctx, &change.Result{}, o.run)
}

// run resizes a group or instance: it shows the plan, patches the spec, and waits until the change has taken effect. If
// the spec already has the requested values, it only waits.
func (o *Options) run(ctx context.Context, result *change.Result) error {
	if err := o.parseFlags(); err != nil {
		return err
	}

	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	if o.canResizeAsleep() {
		return o.resizeAsleep(ctx, result)
	}

	if err := o.CheckMayStopReplicas(); err != nil {
		return err
	}

	o.LookForOperator(ctx)

	if o.rebuildsReplicas() {
		return o.moveToNewVolumes(ctx, result)
	}

	if o.Instance != nil {
		return o.resizeInstance(ctx, result)
	}

	if err := o.refuseMissingVolume(&o.Group.Spec.ServerSpec); err != nil {
		return err
	}

	before := o.View.Copy()
	result.From = o.Group.Status.PrimaryReplica
	result.Order = change.RestartOrder(o.Group)

	desired := o.Group.DeepCopy()
	o.applyToSpec(&desired.Spec.ServerSpec)

	replacesPods := resourcesDiffer(&o.Group.Spec.ServerSpec, &desired.Spec.ServerSpec)
	changesStorage := o.storageDiffers(&o.Group.Spec.ServerSpec)
	if !replacesPods && !changesStorage {
		if !o.Dry() && !o.isGroupResized(o.Group) {
			fmt.Fprintf(o.Streams.ErrOut, "%s already in the spec; following the change\n",
				o.Streams.Mark(iostreams.MarkOK))

			return o.followGroup(ctx, result, before)
		}

		o.reportNoChange(result, "the spec of "+o.Name+" already has these resources")

		return nil
	}

	plan, err := o.checkAndPlan(ctx, desired, replacesPods, changesStorage)
	if err != nil {
		return err
	}

	if !replacesPods {
		result.Order = nil // No replica restarts.
	} else if err := o.DeclareChange(ctx, running.Change{Kind: running.Rollout}); err != nil {
		return err
	}

	if applied, err := o.confirmAndPatch(ctx, result, plan); !applied {
		return err
	}

	return o.followGroup(ctx, result, before)
}

// confirmAndPatch asks the user to confirm the plan, and patches the spec of the group or instance.
func (o *Options) confirmAndPatch(
	ctx context.Context,
	result *change.Result,
	plan *change.Plan,
) (applied bool, err error) {
	result.Plan = plan.Lines
	result.Request = o.mergePatch(o.ServerSpec())

	return o.Apply(ctx, result, plan, o.patchText(o.ServerSpec()), func() error {
		return o.PatchServer(ctx, "resize", func(s server.View) error {
			o.applyToSpec(s.ServerSpec())
			return nil
		})
	})
}

// parseFlags parses and checks the requested sizes, CPU and memory.
func (o *Options) parseFlags() (err error) {
	if o.volumes, err = o.Volumes.Parse(); err != nil {
		return err
	}

	if o.cpu, err = parseQuantity("cpu", o.CPU); err != nil {
		return err
	}

	if err := arguments.CheckCPU("--cpu", o.cpu); err != nil {
		return err
	}

	if o.memory, err = parseQuantity("memory", o.Memory); err != nil {
		return err
	}

	if o.rebuildsReplicas() {
		return o.checkRebuildFlags()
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

// checkRebuildFlags refuses the flags that do not go with a rebuild of the replicas.
func (o *Options) checkRebuildFlags() error {
	switch {
	case o.cpu != nil || o.memory != nil:
		return exit.Errorf(exit.Usage, "change them with a second command",
			"--cpu and --memory cannot be combined with --rebuild or a StorageClass")
	case !o.Wait:
		return exit.Errorf(exit.Usage, "leave it out; an interrupted command continues when you run it again",
			"--wait=false cannot be combined with --rebuild or a StorageClass: this command rebuilds the replicas")
	}

	return nil
}

// parseQuantity parses the value of --cpu or --memory. It returns nil if the flag is not set.
func parseQuantity(flag, text string) (*resource.Quantity, error) {
	if text == "" {
		return nil, nil
	}

	quantity, err := resource.ParseQuantity(text)
	if err != nil || quantity.Sign() <= 0 {
		return nil, exit.Errorf(exit.Usage, "write it as --memory 8Gi or --cpu 2",
			"--%s must be a quantity above zero, got %q", flag, text)
	}

	return &quantity, nil
}

// minMemory is what SQL Server needs to start.
func minMemory() resource.Quantity { return resource.MustParse("2000Mi") }

// applyToSpec writes the requested volume sizes, CPU and memory into a spec.
func (o *Options) applyToSpec(spec *v1alpha1.ServerSpec) {
	for _, wanted := range o.volumes {
		applyVolume(&spec.Storage, wanted)
	}

	set := func(list *corev1.ResourceList, name corev1.ResourceName, q resource.Quantity) {
		if *list == nil {
			*list = corev1.ResourceList{}
		}

		(*list)[name] = q
	}
	resources := &spec.Resources
	if o.memory != nil {
		set(&resources.Requests, corev1.ResourceMemory, *o.memory)
		set(&resources.Limits, corev1.ResourceMemory, *o.memory)
	}

	if o.cpu != nil {
		set(&resources.Requests, corev1.ResourceCPU, *o.cpu)

		if _, limited := resources.Limits[corev1.ResourceCPU]; limited {
			set(&resources.Limits, corev1.ResourceCPU, *o.cpu)
		}
	}
}

// resizedSpec returns a copy of a state's spec with the requested values.
func (o *Options) resizedSpec(state server.View) *v1alpha1.ServerSpec {
	spec := state.ServerSpec().DeepCopy()
	o.applyToSpec(spec)

	return spec
}

// resourcesDiffer reports whether two specs differ in a request or limit of CPU or memory, which means new pods.
func resourcesDiffer(a, b *v1alpha1.ServerSpec) bool {
	return !haveSameCPUAndMemory(a.Resources.Requests, b.Resources.Requests) ||
		!haveSameCPUAndMemory(a.Resources.Limits, b.Resources.Limits)
}

// haveSameCPUAndMemory reports whether two lists have equal amounts of CPU and of memory. A missing entry equals only a
// missing one.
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

// isGroupResized reports whether the operator has seen the present spec, every pod runs with it, and
// every volume has its size.
func (o *Options) isGroupResized(group *v1alpha1.SQLServerAvailabilityGroup) bool {
	if group.Status.ObservedGeneration != group.Generation {
		return false
	}

	if _, pending := o.describeExpansions(group, nil); pending != "" {
		return false
	}

	return (o.cpu == nil && o.memory == nil) || change.HasCurrentPods(server.Of(group))
}

// followGroup prints progress until all replicas have the requested resources. before is the state that the user
// was shown.
func (o *Options) followGroup(ctx context.Context, result *change.Result, before server.View) error {
	if err := o.relyOnRequestedSpec(); err != nil {
		return err
	}

	progress := o.StartProgress(result)
	defer progress.Stop()
	progress.Done("%s requested", o.describeRequest())
	progress.Track(o.describeWork(before, result.Order), before)

	return o.Follow(ctx, progress, func(group *v1alpha1.SQLServerAvailabilityGroup) (bool, error) {
		if group.Status.ObservedGeneration != group.Generation {
			return false, nil
		}

		if err := o.reportExpansions(progress, group); err != nil {
			return false, err
		}

		_, pending := o.describeExpansions(group, nil)

		scheduled := change.FindScheduledRestart(server.Of(group), pending != "")
		if scheduled != nil && !o.isGroupResized(group) {
			progress.Postpone(scheduled.Reason, scheduled.Message)
			return true, nil
		}

		if !o.Wait {
			progress.Done("accepted; the operator continues in the background")
			result.Result = change.ResultRunning

			return true, nil
		}

		if o.cpu != nil || o.memory != nil {
			result.To = group.Status.PrimaryReplica
		}

		if !o.isGroupResized(group) {
			return false, nil
		}

		return o.confirmResized(ctx, progress, result, server.Of(group))
	})
}

// reportExpansions reports the expansion of each volume as a detail. It returns an error if their
// StorageClass cannot expand them.
func (o *Options) reportExpansions(progress *change.Progress, group *v1alpha1.SQLServerAvailabilityGroup) error {
	done, pending := o.describeExpansions(group, nil)
	for _, text := range done {
		progress.DetailDone(text)
	}

	if pending == "" {
		return nil
	}

	progress.DetailStep(pending)

	return o.refuseUnsupportedExpansion(change.Condition(group, v1alpha1.ConditionStorageResizing), group.Generation)
}

// refuseUnsupportedExpansion returns an error if the operator reports, in the condition StorageResizing, that the
// volumes cannot be expanded. It ignores a condition from an older generation of the spec.
func (o *Options) refuseUnsupportedExpansion(condition metav1.Condition, generation int64) error {
	if condition.Reason != v1alpha1.ReasonExpansionUnsupported || condition.ObservedGeneration != generation {
		return nil
	}

	return exit.Errorf(exit.Refused,
		fmt.Sprintf("%s explain %s", o.Factory.Name(), v1alpha1.ReasonExpansionUnsupported),
		"cannot resize: %s. The spec has the new size, and the operator continues when the cause is gone",
		condition.Message)
}
