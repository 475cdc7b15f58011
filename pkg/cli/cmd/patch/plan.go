package patch

import (
	"cmp"
	"context"
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// checkAndPlan returns the plan of the update, or an error if it cannot work.
func (o *Options) checkAndPlan(ctx context.Context) (*change.Plan, error) {
	plan := &change.Plan{
		Title:            fmt.Sprintf("Patch %s/%s: image %s", o.Namespace, o.Name, o.Image),
		Level:            change.Outage,
		ConfirmationText: o.Name,
	}

	image := imageStatus(o.View)

	switch {
	case o.Image == image.Accepted:
		plan.Add("effect", "the operator has kept this image instead of %s; restarts that were waiting continue",
			o.ServerSpec().Image)
	case o.Image == image.Previous:
		plan.Add("effect", "the upgrade is given up; the databases stay on %s", ag.ProductName(o.Status().Version))

		if names := upgradedReplicas(o.View); len(names) > 0 {
			plan.Add("waits", "this image cannot open the upgraded volumes of %s; rebuild each: %s",
				humanize.Names(names), o.Command("reinit", o.Name, names[0]))
		}
	default:
		if err := o.planUpdate(ctx, plan); err != nil {
			return nil, err
		}
	}

	plan.Detail("after", "the operator continues without this command")

	return plan, o.PlanServerSpec(plan, o.applyToSpec)
}

// planUpdate adds the builds, the restarts and the way back, for an image that the operator has yet to check.
func (o *Options) planUpdate(ctx context.Context, plan *change.Plan) error {
	version, tagVersion := o.Status().Version, ag.VersionOfTag(o.Image)
	if ag.NewerMajor(version, tagVersion) {
		return exit.Errorf(exit.Refused, "to go back to an older major version, restore earlier backups on new servers",
			"cannot patch %s: the tag names %s, which cannot open the databases of %s",
			o.Name, ag.ProductName(tagVersion), ag.ProductName(version))
	}

	if err := o.DeclareChange(ctx, running.Change{Kind: running.Rollout}); err != nil {
		return err
	}

	plan.Add("now", "build %s, image %s", cmp.Or(version, "unknown"), o.earlierImage())
	plan.Add("new", "the build is not known until the operator has checked the image, which it does before any restart")
	o.AddRollout(ctx, plan)
	o.addWayBack(plan, version, tagVersion)

	return o.AddRestartWindow(plan, true)
}

// addWayBack says whether the update can be undone. Before the operator's check, only the tag hints at that.
func (o *Options) addWayBack(plan *change.Plan, version, tagVersion string) {
	const automatic = "does not wait for you, because spec.rollout.majorVersion is Automatic"

	lastStep := o.commandToUpgrade(o.View)

	switch {
	case ag.NewerMajor(tagVersion, version):
		plan.Raise(change.Copy)
		plan.AddUpgrade(version, tagVersion, o.Status().Backup)

		if lastStep == "" {
			plan.Add("risk", "the upgrade of the databases %s", automatic)
			return
		}

		plan.Add("waits", "the databases are upgraded when you run %s", lastStep)

		if hasSecondaries(o.View) {
			plan.Add("risk", "until then upgraded secondaries cannot be read, and a failover upgrades the databases")
		}
	case tagVersion != "" && version != "":
		plan.Add("undo", "%s", o.undoCommand())
	case lastStep == "":
		plan.Raise(change.Copy)
		plan.Add("risk", "the image may have a newer major version; that cannot be undone, and %s", automatic)
		plan.Add("undo", "within one major version: %s", o.undoCommand())
	default:
		plan.Add(
			"waits",
			"if the image has a newer major version, which cannot be undone, its last step is %s",
			lastStep,
		)
		plan.Add("undo", "within one major version: %s", o.undoCommand())
	}
}

// commandToUpgrade returns the command that upgrades the databases to a newer major version, or "" if the operator does
// that by itself.
func (o *Options) commandToUpgrade(view server.View) string {
	switch {
	case view.Group != nil && !view.Group.ManualMajorVersion():
		return ""
	case hasSecondaries(view):
		return o.Command("failover", o.Name)
	}

	return o.Command("restart", o.Name)
}

// earlierImage returns the image that the servers had before the update, or a placeholder if an earlier call has
// changed the spec and the status no longer has it.
func (o *Options) earlierImage() string {
	image := imageStatus(o.before)

	for _, candidate := range []string{image.Previous, image.Accepted, o.before.ServerSpec().Image} {
		if candidate != "" && candidate != o.Image {
			return candidate
		}
	}

	return "EARLIER_IMAGE"
}

func (o *Options) undoCommand() string {
	return o.Command("patch", o.Name, "--image", o.earlierImage())
}

func imageStatus(view server.View) *v1alpha1.ImageStatus {
	return cmp.Or(view.Status().Image, &v1alpha1.ImageStatus{})
}

func hasSecondaries(view server.View) bool {
	return view.Group != nil && change.DataReplicas(view.Group) > 1
}

// upgradedReplicas returns the replicas that run a newer major version than the primary.
func upgradedReplicas(view server.View) (names []string) {
	for _, name := range view.ReplicaNames() {
		if view.Group != nil && change.Upgraded(view.Group, name) {
			names = append(names, name)
		}
	}

	return names
}
