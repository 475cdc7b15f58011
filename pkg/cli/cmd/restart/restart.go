// Package restart is `kubectl mssql restart`: restart one replica, or all of a group one at a time.
package restart

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/imagepull"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/forecast"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/steps"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Options holds the arguments, the flags and the state of one call of the command.
type Options struct {
	change.Call
	// Target is the replica to restart, or "" for all replicas.
	Target         string
	imagePullWatch imagepull.Watch
	// plansUpgrade is true if the plan has named an upgrade to a newer major version.
	plansUpgrade bool
	// plansEncryption is true if the plan has said that clients must encrypt afterwards.
	plansEncryption bool
}

// New returns the restart command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &Options{Call: change.Call{Factory: f, Streams: s, Verb: "restart"}}
	cmd := &cobra.Command{
		Use:   "restart NAME [REPLICA]",
		Short: "Restart one replica, or all replicas of a group one at a time",
		Long: `Restart one replica, all replicas of an availability group one at a time, or a standalone instance.

Secondaries are restarted first, each after the previous one has caught up. Then comes one switchover, and the
old primary is restarted last. If the settings of the group let no other replica take over automatically, the
plan says so, and writes stop while the primary restarts. The request is stored in the group: the operator
continues if this command, or the operator itself, is interrupted.

If status.clientEncryption is Pending, a restart of all replicas makes SQL Server force encryption. The plan then
names the sessions that are not encrypted.`,
		Example: fmt.Sprintf(`  # all replicas, with one switchover
  %[1]s restart demo --reason "new kernel"

  # one replica
  %[1]s restart demo demo-2`, f.Name()),
		Args: arguments.Between(1, 2, "group or instance name, replica"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			if len(args) == 2 {
				o.Target = args[1]
				if o.Target == "" { // it would mean all of them
					return exit.Errorf(exit.Usage,
						"check the variable that it comes from, or leave it out to restart all replicas",
						"the name of the replica is empty")
				}
			}

			return o.Run(cmd.Context())
		},
	}
	o.AddTo(cmd, 15*time.Minute)

	return cmd
}

// Run checks that the restart is safe, asks for confirmation, sends the request and follows it.
func (o *Options) Run(ctx context.Context) error {
	return o.Do(ctx, &change.Result{Target: o.Target}, o.run)
}

// run restarts an instance, one replica, or a whole group: it shows the plan, sends a request to the operator, and
// waits for the result. If the same request is already pending, it only follows that one.
func (o *Options) run(ctx context.Context, result *change.Result) error {
	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	if err := o.CheckMayStopReplicas(); err != nil {
		return err
	}

	o.LookForOperator(ctx)

	if o.Instance != nil {
		return o.restartInstance(ctx, result)
	}

	if o.Target != "" {
		if err := o.CheckReplicaExists(o.Target); err != nil {
			return err
		}
	}

	result.From = o.Group.Status.PrimaryReplica
	result.Order = o.restartOrder()

	pending, err := o.FindSamePendingRequest(func(request *v1alpha1.Request) bool {
		return request.Kind == v1alpha1.RequestRestart && request.Target == o.Target
	})
	if err != nil {
		return err
	}

	if pending == nil {
		plan, err := o.checkAndPlan(ctx)
		if err != nil {
			return err
		}

		if pending, err = o.confirmAndSend(ctx, result, plan); err != nil || pending == nil {
			return err
		}
	}

	o.plansEncryption = pending.ForceEncryption
	result.RequestID = pending.ID
	result.Request = pending

	return o.followRestart(ctx, result, pending.ID)
}

// restartOrder returns the replicas to restart, in the order of their restarts.
func (o *Options) restartOrder() []string {
	if o.Target != "" {
		return []string{o.Target}
	}

	return change.RestartOrder(o.Group)
}

// confirmAndSend shows the plan, asks for confirmation and sends the request. It returns nil without an
// error after a dry run.
func (o *Options) confirmAndSend(
	ctx context.Context,
	result *change.Result,
	plan *change.Plan,
) (*v1alpha1.Request, error) {
	// Files outside the volumes are lost with a pod, and the user must accept that.
	losesFiles := o.AddLossOfFiles(plan, "restart")

	newRequest := func() v1alpha1.Request {
		request := o.StampRequest(ctx, v1alpha1.Request{
			ID:      change.NewID("re"),
			Kind:    v1alpha1.RequestRestart,
			Target:  o.Target,
			Upgrade: o.plansUpgrade,
		})
		request.AllowDataLoss = losesFiles
		request.ForceEncryption = o.plansEncryption
		// Expect no particular configuration sequence number, because it may change while replicas restart.
		request.ExpectedSequence = 0

		return request
	}

	return o.Send(ctx, result, plan, newRequest, func(request v1alpha1.Request) error {
		return o.WriteRequest(ctx, request)
	})
}

// checkAndPlan returns the plan for the restart in a group, or an error if the restart is not safe.
func (o *Options) checkAndPlan(ctx context.Context) (*change.Plan, error) {
	group := o.Group
	if err := o.refuseUnsafeRestart(ctx); err != nil {
		return nil, err
	}

	subject := o.Target

	if subject == "" {
		subject = "all replicas, one at a time"
	}

	plan := &change.Plan{
		Title:            fmt.Sprintf("Restart %s/%s: %s", group.Namespace, group.Name, subject),
		Level:            change.Reversible,
		ConfirmationText: group.Name,
	}
	if o.Target == "" && len(o.restartOrder()) > 1 {
		plan.Add("order", "%s", change.DescribeRestartOrder(group))
	}

	restartsPrimary := o.Target == "" || o.Target == group.Status.PrimaryReplica || o.namesDamagedPrimary()
	switch {
	case restartsPrimary && change.DataReplicas(group) == 1:
		plan.Add("effect", "writes stop until SQL Server has restarted: there is no other replica")
		plan.Raise(change.Outage)
	case o.restartsDamagedPrimaryInPlace():
		plan.Add("effect", "%s is the primary, and restarts without a switchover: writes stop until SQL Server has "+
			"restarted, or a failover has ended", o.Target)
		plan.Raise(change.Outage)
	case restartsPrimary:
		primaryNamedByUser := o.Target != ""
		o.AddRolloutEffect(ctx, plan, primaryNamedByUser)
		plan.Raise(change.Outage)

		if !o.namesDamagedPrimary() {
			change.AddRolloutWaits(plan, group)
		}
	case writesContinue(change.EffectOfStopping(group, o.Target)):
		plan.Add("effect", "its readers are disconnected; writes continue")
	default:
		plan.Add("effect", "its readers are disconnected")
	}

	if !o.restartsDamagedPrimaryInPlace() {
		change.AddFailoverGap(plan, group, o.restartOrder())
	}

	o.AddRevertWarning(ctx, plan, o.Target)
	o.addMissingPullSecret(ctx, plan, group)
	o.addRetryOfFailedSettings(plan)

	if restartsPrimary {
		if err := o.addPrimaryUpgrade(plan); err != nil {
			return nil, err
		}
	}

	o.addEffectOnWrites(plan)
	o.addForcedEncryption(ctx, plan)

	plan.Add("after",
		"each replica catches up before the next one restarts; the operator continues without this command")

	return plan, nil
}

// namesDamagedPrimary reports whether the target is the primary and has an unusable database. The operator restarts it
// although the group is unhealthy.
func (o *Options) namesDamagedPrimary() bool {
	return o.Target != "" && o.Target == o.ReplicaWithUnusableDatabase()
}

// restartsDamagedPrimaryInPlace reports whether the target is such a primary, and cannot switch over.
func (o *Options) restartsDamagedPrimaryInPlace() bool {
	opensNoDatabase := o.Group.Status.PrimaryReplica == ""
	lacksSuccessor := o.Group.RestartsInPlace(o.Target) != "" || len(change.SuccessorsBesides(o.Group, o.Target)) == 0

	return o.namesDamagedPrimary() && (opensNoDatabase || lacksSuccessor)
}

// addRetryOfFailedSettings warns if the target gets pod settings that have failed, and that no pod tries any more.
func (o *Options) addRetryOfFailedSettings(plan *change.Plan) {
	template := o.Group.Status.Template
	if o.Target != "" && template != nil && template.Failure != "" && template.TrialReplica == "" {
		plan.Add("risk", "%s tries the spec again, and may stay down: %s", o.Target, template.Failure)
	}
}

// writesContinue reports whether applications keep writing while a secondary is stopped.
func writesContinue(effect change.StopEffect) bool {
	return effect.Writes == forecast.WritesContinue && !effect.LacksQuorum()
}

// addEffectOnWrites says in the plan how writes wait while a replica is down, but each effect only once.
func (o *Options) addEffectOnWrites(plan *change.Plan) {
	mentioned := map[string]bool{}
	for _, name := range o.restartOrder() {
		// The plan has said already that writes stop while a primary restarts without a switchover.
		isPrimaryInPlace := name == o.Group.Status.PrimaryReplica && o.Group.RestartsInPlace(name) != ""
		if isPrimaryInPlace || o.restartsDamagedPrimaryInPlace() {
			continue
		}

		if text := change.EffectOfStopping(o.Group, name).DescribeWrites(); text != "" && !mentioned[text] {
			mentioned[text] = true
			plan.Add("writes", "while %s is down: %s", name, text)
			plan.Raise(change.Outage)
		}
	}
}

// refuseUnsafeRestart returns an error for a restart that the operator cannot perform, or that would stop writes
// because no replica can take over from the primary.
func (o *Options) refuseUnsafeRestart(ctx context.Context) error {
	group := o.Group
	statusCommand := o.Command("status", o.Name)
	if !group.Status.InitializationComplete {
		return exit.Errorf(exit.Refused, statusCommand, "%s is not initialized yet", o.Name)
	}

	for _, replica := range group.Status.ReplicaStatuses {
		if replica.Fenced && (o.Target == "" || o.Target == replica.Name) {
			return exit.Errorf(exit.Refused, o.Command("fence off", o.Name, replica.Name),
				"cannot restart %s: it is fenced, and its SQL Server is kept stopped", replica.Name)
		}
	}

	// Check for a conflict with other changes in progress. Without Replicas the intent is to restart all replicas,
	// which is refused during a rollout or a scaling.
	intent := running.Change{Kind: running.Restart}
	if o.Target != "" || change.DataReplicas(group) == 1 {
		intent.Replicas = o.restartOrder()
	}

	if err := o.DeclareChange(ctx, intent); err != nil {
		return err
	}

	primary := group.Status.PrimaryReplica
	if o.Target == "" && primary == "" {
		return exit.Errorf(exit.Refused, statusCommand+"; you can restart a single replica by name",
			"cannot restart all replicas: there is no primary")
	}

	if o.restartsDamagedPrimaryInPlace() {
		return nil // the restart may be the only repair
	}

	restartsPrimary := primary != "" && (o.Target == "" || o.Target == primary)
	// RestartsInPlace returns "" unless a setting keeps the operator from switching over.
	needsSwitchover := restartsPrimary && change.DataReplicas(group) > 1 && group.RestartsInPlace(primary) == ""
	hasOnlySwitchover := server.Of(group).FindBlock(ag.ReasonFailoverUnproven) != nil &&
		len(change.SwitchoverTargets(group)) > 0

	if needsSwitchover && len(change.SuccessorsBesides(group, primary)) == 0 && !hasOnlySwitchover {
		return exit.Errorf(exit.Refused,
			o.Command("failover", o.Name, "--dry-run", "-v")+" shows which rule refuses each replica",
			"cannot restart primary %s: no replica can take over without data loss: %s",
			primary, o.describeRefusals(group))
	}

	if databases := server.DatabasesBlockingSwitchover(group); needsSwitchover && len(databases) > 0 {
		return o.RefuseToLeaveBehind("restart primary "+primary, databases)
	}

	return nil
}

// describeRefusals returns why no replica can take over from the primary. It names the databases that are still joining
// the group, and the reason why the operator would not promote each secondary.
func (o *Options) describeRefusals(group *v1alpha1.SQLServerAvailabilityGroup) string {
	const maxNamedDatabases = 3

	var reasons []string
	for _, replica := range group.Status.ReplicaStatuses {
		if len(replica.DamagedDatabases) > 0 && replica.Name != group.Status.PrimaryReplica {
			reasons = append(reasons, replica.Name+" has damaged pages")
		}
	}

	for _, database := range group.Status.OutsideDatabases {
		// A database that is still outside the group on some replicas prevents no promotion.
		if database.Reason == v1alpha1.ReasonJoining && len(database.Replicas) == 0 {
			reasons = append(reasons, "database "+database.Name+" is still joining the group")
		}
	}

	reasons = humanize.First(reasons, maxNamedDatabases)
	for _, replica := range group.Status.ReplicaStatuses {
		if replica.Name != group.Status.PrimaryReplica && replica.FailoverRefusal != "" {
			reasons = append(reasons, replica.Name+": "+o.DescribeRefusal(replica.FailoverRefusal))
		}
	}

	return strings.Join(reasons, "; ")
}

// followRestart waits until the operator reports that all replicas have restarted, and all of them are synchronized.
func (o *Options) followRestart(ctx context.Context, result *change.Result, requestID string) error {
	progress := o.StartProgress(result)
	defer progress.Stop()
	progress.Done("request %s sent", requestID)
	progress.Track(o.describeWork(result), o.View)

	return o.Follow(ctx, progress, func(group *v1alpha1.SQLServerAvailabilityGroup) (bool, error) {
		answer := server.Of(group).Answer(requestID)
		if answer == nil {
			return false, nil
		}

		if err := o.recordAnswer(result, answer); err != nil {
			return true, err
		}

		if !o.Wait {
			progress.Done("accepted; the operator continues in the background")
			return true, nil
		}

		result.To = group.Status.PrimaryReplica
		if answer.Result == v1alpha1.RequestDone && o.isRestartComplete(group) {
			progress.Done("%s restarted", strings.Join(result.Order, ", "))
			return true, nil
		}

		return false, o.checkImagePulls(ctx, progress, "sqlserveravailabilitygroup", group)
	})
}

// describeWork returns what the verb waits for, once the result has the request's ID and the order of the restarts.
func (o *Options) describeWork(result *change.Result) steps.Work {
	work := steps.Work{Job: steps.Restart, RequestID: result.RequestID, Restarts: result.Order}
	if len(result.Order) > 1 && !o.plansEncryption {
		work.WayOut = "to restart no more replicas: " + o.Command("cancel", result.RequestID)
	}

	return work
}

// recordAnswer copies the operator's answer into the result. It returns an error unless the restart is running or done.
func (o *Options) recordAnswer(result *change.Result, answer *v1alpha1.LastRequestStatus) error {
	result.Result = answer.Result
	result.Reason = answer.Reason
	result.Message = answer.Message
	statusCommand := o.Command("status", o.Name)

	switch answer.Result {
	case v1alpha1.RequestRunning, v1alpha1.RequestDone:
		return nil
	case v1alpha1.RequestRefused:
		return exit.Errorf(exit.Refused, statusCommand, "the operator refused the request: %s", answer.Message)
	case v1alpha1.RequestCancelled:
		return exit.Errorf(exit.Conflict, statusCommand, "the restart %s has ended early: %s",
			answer.ID, answer.Message)
	}

	return exit.Errorf(exit.Refused, statusCommand, "the restart has failed: %s", answer.Message)
}

// isRestartComplete reports whether the restarted replicas are synchronized again and, after a restart of all, the
// rollout has finished.
func (o *Options) isRestartComplete(group *v1alpha1.SQLServerAvailabilityGroup) bool {
	for _, name := range o.restartOrder() {
		if !steps.IsBackFromRestart(group, cluster.StatusOf(group, name)) {
			return false
		}
	}

	if o.Target != "" || running.IsRolloutHeldByImage(server.Of(group)) {
		return true
	}

	return change.RolledOut(change.Condition(group, v1alpha1.ConditionRollingChange))
}
