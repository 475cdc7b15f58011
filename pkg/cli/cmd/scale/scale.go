// Package scale is `kubectl mssql scale`: it changes the number of replicas of an availability group.
package scale

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/installation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/scaling"
)

// Options of one call.
type Options struct {
	change.Call
	Replicas int
	Async    bool

	// losesFiles is true if the plan names the loss of files outside the volumes.
	losesFiles bool
}

// New is the command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &Options{Call: change.Call{Factory: f, Streams: s, Verb: "scale"}}
	cmd := &cobra.Command{
		Use:   "scale NAME",
		Short: "Add or remove replicas of an availability group",
		Long: `Add or remove replicas of an availability group.

Each new replica gets its own pod and volume, joins the group and is seeded from the primary while clients keep
writing. It has the mode of the last replica that holds data, or is asynchronous with --async.

The replicas with the highest numbers are removed, one at a time. If the primary is among them, the operator switches
over first. Their volumes are kept, and are used again when the group grows.`,
		Example: fmt.Sprintf(`  %[1]s scale demo --replicas 5

  # two more, asynchronous because they are far away
  %[1]s scale demo --replicas 5 --async

  # show what the removal of the highest replicas means
  %[1]s scale demo --replicas 2 --dry-run`, f.Name()),
		Args: arguments.OneName("availability group"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			return o.Run(cmd.Context())
		},
	}
	o.AddTo(cmd, 0)
	cmd.Flags().IntVar(&o.Replicas, "replicas", 0, "New number of replicas, including a witness")
	cmd.Flags().BoolVar(&o.Async, "async", false, "Add asynchronous replicas with manual failover")

	return cmd
}

// Run checks, asks, patches the spec and follows.
func (o *Options) Run(ctx context.Context) error {
	return o.Do(ctx, &change.Result{}, o.run)
}

func (o *Options) run(ctx context.Context, r *change.Result) error {
	if o.Replicas < 1 || o.Replicas > scaling.MaxReplicas {
		return exit.Errorf(exit.Usage, fmt.Sprintf("use --replicas with 1 to %d", scaling.MaxReplicas),
			"an availability group cannot have %d replicas", o.Replicas)
	}

	if err := o.Load(ctx); err != nil {
		return err
	}

	if err := o.Held(); err != nil {
		return err
	}

	g, have := o.Group, len(o.Group.Replicas())
	if why := g.Reordered(); why != "" {
		return exit.Errorf(exit.Refused, "restore the order of spec.replicas first",
			"cannot scale %s: in its spec, %s", o.Name, why)
	}

	switch {
	case o.Replicas == len(g.Spec.Replicas) && o.needsConsentForFiles():
		return o.confirmAndApply(ctx, r, o.planDown(ctx), map[string]any{"replicas": o.Replicas, "removed": o.leavingReplicas()})
	case o.Replicas == len(g.Spec.Replicas) && (o.Replicas == have || g.Leaves(o.Replicas)):
		return o.reportAlreadyScaled(ctx, r)
	case o.Replicas > have:
		p := o.planUp()
		if err := o.addQuota(ctx, p); err != nil {
			return err
		}

		return o.confirmAndApply(ctx, r, p, map[string]any{"replicas": o.Replicas, "added": o.addedReplicas(g)})
	case o.Replicas == have:
		return o.confirmAndApply(ctx, r, o.planKeep(), map[string]any{"replicas": o.Replicas})
	}

	if err := o.checkRemoval(ctx); err != nil {
		return err
	}

	if err := o.Intend(ctx, running.Change{Kind: running.Scaling, Replicas: o.leavingReplicas()}); err != nil {
		return err
	}

	return o.confirmAndApply(ctx, r, o.planDown(ctx), map[string]any{"replicas": o.Replicas, "removed": o.leavingReplicas()})
}

// checkRemoval refuses a removal that the operator cannot carry out, or that the spec contradicts.
func (o *Options) checkRemoval(ctx context.Context) error {
	g := o.Group
	if o.Async {
		return exit.Errorf(exit.Usage, "leave out --async", "--async applies only to new replicas, and %s has %d",
			o.Name, len(g.Replicas()))
	}

	// Release 0.2.0 would stop observing the replicas that the spec lacks, and leave them in the group.
	if err := installation.RequireRequestAPI(
		ctx, o.Client, o.Namespace, o.Factory.Program(), manifests.RequestAPIBackup,
	); err != nil {
		return err
	}

	if g.Status.InitializationComplete && len(g.KnownReplicas()) == 0 {
		return exit.Errorf(exit.Incompatible,
			"check that the operator runs, and has version 0.3.0 or later: "+o.Command("version"),
			"cannot remove replicas of %s: the operator has not recorded them", o.Name)
	}

	if all := g.Replicas(); countReplicas(all, isWitness) > countReplicas(o.desiredReplicas(g), isWitness) &&
		countReplicas(all, isSynchronous) < 2 &&
		g.Status.InitializationComplete {
		return exit.Errorf(exit.Refused, scaling.AddVoter, "cannot scale %s to %d: %s",
			o.Name, o.Replicas, scaling.LoneWitness)
	}

	secondaries := countReplicas(o.desiredReplicas(g), isSynchronous) - 1
	if k := g.Spec.RequiredSynchronizedSecondariesToCommit; k != nil && int(*k) > secondaries {
		return exit.Errorf(exit.Refused,
			fmt.Sprintf("set spec.requiredSynchronizedSecondariesToCommit to %d or less, or remove it", secondaries),
			"cannot scale %s to %d: each commit must wait for %d of its synchronous secondaries, and it would have %d",
			o.Name, o.Replicas, *k, secondaries)
	}

	return nil
}

// confirmAndApply asks, changes the spec and follows. request is what the result document shows.
func (o *Options) confirmAndApply(ctx context.Context, r *change.Result, p *change.Plan, request map[string]any) error {
	want := o.Group.DeepCopy()
	if err := o.editSpec(want, ""); err != nil {
		return err
	}

	if err := o.PlanSpec(p, o.Group, want); err != nil {
		return err
	}

	r.Plan = p.Lines
	r.Request = request

	before := o.Group
	would := fmt.Sprintf("spec.replicas: the first %d, and the confirmation in annotation %s",
		o.Replicas, v1alpha1.AnnotationScaleDown)
	if more := o.Replicas - len(before.Spec.Replicas); more > 0 {
		would = fmt.Sprintf("spec.replicas: %d more", more)
	}

	applied, err := o.Apply(r, p, would, func() error {
		by := ""
		if o.Replicas < len(before.Replicas()) {
			by = o.WhoAmI(ctx)
		}

		return o.Patch(ctx, "scale", func(g *v1alpha1.SQLServerAvailabilityGroup) error { return o.editSpec(g, by) })
	})
	if !applied {
		return err
	}

	return o.followScaling(ctx, r, before)
}

// editSpec changes the list, and confirms a removal in the same write. The patch has an optimistic lock, so the generation
// that it produces is known.
func (o *Options) editSpec(g *v1alpha1.SQLServerAvailabilityGroup, by string) error {
	consent := v1alpha1.ScaleDownConsent{Replicas: o.Replicas, UID: g.UID, Generation: g.Generation, By: by}

	consent.AllowDataLoss = o.losesFiles
	removes, preferred := o.Replicas < len(g.Replicas()), o.preferredThatLeave(g)
	if len(preferred) > 0 || o.Replicas != len(g.Spec.Replicas) {
		consent.Generation++
	}

	if len(preferred) > 0 {
		g.Spec.PreferredPrimary = ""
		g.Spec.PreferredPrimaries = slices.DeleteFunc(slices.Clone(g.Spec.PreferredPrimaries), func(name string) bool {
			return slices.Contains(preferred, name)
		})
	}

	g.Spec.Replicas = o.desiredReplicas(g)
	if !removes {
		delete(g.Annotations, v1alpha1.AnnotationScaleDown)
		return nil
	}

	text, err := json.Marshal(consent)
	metav1.SetMetaDataAnnotation(&g.ObjectMeta, v1alpha1.AnnotationScaleDown, string(text))

	return err
}

// preferredThatLeave returns the preferred primaries among the replicas that are removed.
func (o *Options) preferredThatLeave(g *v1alpha1.SQLServerAvailabilityGroup) []string {
	preferred, _ := g.Spec.Preference()

	return slices.DeleteFunc(slices.Clone(preferred), func(name string) bool {
		return !slices.Contains(o.leavingReplicas(), name)
	})
}

// reportAlreadyScaled: the spec has so many, and they are there, or on their way.
func (o *Options) reportAlreadyScaled(ctx context.Context, r *change.Result) error {
	r.Result, r.Message = change.ResultAlreadySo, fmt.Sprintf("%s already has %d replicas", o.Name, o.Replicas)
	if len(o.leavingReplicas()) > 0 {
		r.Message = fmt.Sprintf("%s is already being scaled to %d", o.Name, o.Replicas)
	}

	fmt.Fprintf(o.Streams.ErrOut, "%s %s\n", o.Streams.Mark(iostreams.MarkOK), r.Message)

	if o.Dry() || whyScalingPending(o.Group, false) == "" {
		return nil
	}

	return o.followScaling(ctx, r, o.Group)
}

// desiredReplicas returns the new spec.replicas. Replicas that the group has keep their settings.
func (o *Options) desiredReplicas(g *v1alpha1.SQLServerAvailabilityGroup) []v1alpha1.AGReplicaSpec {
	return slices.Concat(g.Replicas(), o.addedReplicas(g))[:o.Replicas]
}

// addedReplicas are the new ones: like the last one with data.
func (o *Options) addedReplicas(g *v1alpha1.SQLServerAvailabilityGroup) []v1alpha1.AGReplicaSpec {
	like := v1alpha1.AGReplicaSpec{
		AvailabilityMode: v1alpha1.SynchronousCommit,
		FailoverMode:     v1alpha1.FailoverAutomatic,
	}
	for _, x := range g.Replicas() {
		if x.AvailabilityMode != v1alpha1.ConfigurationOnly {
			like = x
		}
	}

	like.Name = ""
	if o.Async {
		like.AvailabilityMode = v1alpha1.AsynchronousCommit
		like.FailoverMode = v1alpha1.FailoverManual
	}

	return slices.Repeat([]v1alpha1.AGReplicaSpec{like}, max(o.Replicas-len(g.Replicas()), 0))
}

// leavingReplicas returns the names of the replicas that are removed.
func (o *Options) leavingReplicas() []string {
	names := o.Group.ReplicaNames()
	return names[min(o.Replicas, len(names)):]
}
