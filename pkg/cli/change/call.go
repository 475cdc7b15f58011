package change

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/gitops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/journal"
)

// FieldOwner is the field manager of the plugin's changes.
const FieldOwner = journal.PluginManager

// DryRun is the value of --dry-run.
type DryRun string

const (
	// DryRunNone makes the change.
	DryRunNone DryRun = ""
	// DryRunClient shows the plan and the request.
	DryRunClient DryRun = "client"
	// DryRunServer also has the API server validate the request; nothing is changed.
	DryRunServer DryRun = "server"
)

// Flags holds the flags that all changing verbs share.
type Flags struct {
	Yes     bool
	Confirm string
	DryRun  DryRun
	Wait    bool
	Timeout time.Duration
	Reason  string
	Quiet   bool
	Verbose bool
	Output  *ui.Output
}

// AddTo registers the flags. timeout is the default of --timeout; 0 means no limit.
func (f *Flags) AddTo(cmd *cobra.Command, timeout time.Duration) {
	f.Output = ui.NewOutput()
	f.Output.AddTo(cmd)
	flags := cmd.Flags()
	flags.BoolVarP(&f.Yes, "yes", "y", false, "Skip the confirmation prompt")
	flags.StringVar(&f.Confirm, "confirm", "", "Name to confirm with, for changes that ask you to type a name")
	flags.StringVar((*string)(&f.DryRun), "dry-run", "",
		"Change nothing. client: print the plan and the request; server: also have the API server validate the request")
	flags.Lookup("dry-run").NoOptDefVal = string(DryRunClient)
	flags.BoolVar(&f.Wait, "wait", true,
		"Wait for the result; with --wait=false, return once the operator has accepted the request")
	flags.DurationVar(&f.Timeout, "timeout", timeout,
		"Time to wait for the result, 0 for no limit; the operation continues after it")
	flags.StringVar(&f.Reason, "reason", "", "Reason to record with the change")
	flags.BoolVarP(&f.Quiet, "quiet", "q", false, "Suppress progress output")
	flags.BoolVarP(&f.Verbose, "verbose", "v", false, "Show every row of the plan, and the details of each step")
}

// Validate refuses invalid values before anything is asked or changed.
func (f *Flags) Validate() error {
	switch f.DryRun {
	case DryRunNone, DryRunClient, DryRunServer:
	default:
		return exit.Errorf(exit.Usage, "use --dry-run=client or --dry-run=server",
			"--dry-run must be client or server, got %q", f.DryRun)
	}

	if f.Timeout < 0 {
		return exit.Errorf(exit.Usage, "use 0 to wait without a limit",
			"--timeout must not be negative, got %s", f.Timeout)
	}

	return f.Output.Validate()
}

// Call is one run of a verb.
type Call struct {
	Flags
	Factory factory.Factory
	Streams *iostreams.IOStreams
	// Verb is the verb as the user types it, such as "fence on". Name is the name of the group or instance.
	Verb, Name string
	// HintWithoutOperator is an extra hint for when the operator does not respond. Only a verb that can work without
	// the operator sets it.
	HintWithoutOperator string
	// LacksOperator is true if no operator was running when the verb began. See [Call.LookForOperator].
	LacksOperator bool
	// ActsWithoutOperator is true if the instance managers carry out the change by themselves.
	ActsWithoutOperator bool
	// FollowsLease is true if the verb reads its result from the Lease while the operator cannot write the status.
	FollowsLease bool
	// WorksWithoutVolume is true if the verb is of use on an instance that has lost its volume.
	WorksWithoutVolume bool
	// OnOutdatedStatus is what the verb does if it would stop or discard something on a status that is out of date.
	OnOutdatedStatus OutdatedStatusPolicy

	// Namespace, Client and View are set by Load and LoadAny. View is the state that the user is shown.
	Namespace string
	Client    client.Client
	server.View

	// storedGroup is the group as the API server returned it. Verbs may modify Group, but not this copy.
	storedGroup *v1alpha1.SQLServerAvailabilityGroup
	// ignoresSequenceChange is true if the change does not depend on the configuration of the availability group.
	ignoresSequenceChange bool
	// plannedObjects lists the objects whose change of spec a plan has shown, each as KIND/NAME.
	plannedObjects []string
	// gitNotices is what the plans said about the tools that manage those objects.
	gitNotices []gitops.Notice
	intent     intent
	// user is the answer of [Call.WhoAmI], or nil until it has asked.
	user *string
	// written is what the call has written. It is read back before the verb reports success.
	written []*writtenObject
}

// Load reads the group, for a verb that does not apply to instances.
func (c *Call) Load(ctx context.Context) error {
	err := c.loadGroup(ctx)
	if exit.Of(err) != exit.NotFound {
		return err
	}

	key := client.ObjectKey{Namespace: c.Namespace, Name: c.Name}
	if isInstance := c.Client.Get(ctx, key, &v1alpha1.SQLServerInstance{}) == nil; !isInstance {
		return err
	}

	return exit.Errorf(exit.NotFound, c.Command("status")+" lists all groups and instances",
		"%s is an instance, and %s applies only to availability groups", c.Name, c.Verb)
}

func (c *Call) loadGroup(ctx context.Context) error {
	if err := c.createClient(); err != nil {
		return err
	}

	c.storedGroup = &v1alpha1.SQLServerAvailabilityGroup{}
	if err := c.getObject(ctx, c.storedGroup); err != nil {
		return err
	}

	c.Group = c.storedGroup.DeepCopy()
	if isChangingVerb := c.Output != nil; isChangingVerb {
		ReadLease(ctx, c.Client, c.Factory, c.Group).CorrectPrimary(c.Group, c.Streams.ErrOut)
	}

	return nil
}

// LoadAny reads the group with the call's name into c.Group or, if there is no such group, the instance into
// c.Instance.
func (c *Call) LoadAny(ctx context.Context) error {
	err := c.loadGroup(ctx)
	if exit.Of(err) != exit.NotFound {
		return err
	}

	instance := &v1alpha1.SQLServerInstance{}
	switch instanceErr := c.Client.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: c.Name}, instance); {
	case instanceErr == nil:
		c.Instance = instance
		return nil
	case apierrors.IsNotFound(instanceErr), meta.IsNoMatchError(instanceErr):
		return exit.Errorf(exit.NotFound, c.Command("status")+" lists all groups and instances",
			"there is no availability group or instance %s in namespace %s", c.Name, c.Namespace)
	case apierrors.IsForbidden(instanceErr):
		return exit.InstanceForbidden(c.Namespace, c.Name, instanceErr)
	default:
		return c.explainAPIError(instanceErr, "read", "get")
	}
}

// createClient sets Namespace and Client from the kubeconfig and the flags.
func (c *Call) createClient() error {
	ns, _, err := c.Factory.Namespace()
	if err != nil {
		return err
	}

	c.Namespace = ns
	c.Client, err = c.Factory.Client()

	return err
}

// readServer reads the loaded group or instance again.
func (c *Call) readServer(ctx context.Context) (client.Object, error) {
	var object client.Object = &v1alpha1.SQLServerAvailabilityGroup{}
	if c.Instance != nil {
		object = &v1alpha1.SQLServerInstance{}
	}

	return object, c.getObject(ctx, object)
}

// storedServer returns the group or instance as the API server returned it, without the edits that a verb has made to
// c.Group.
func (c *Call) storedServer() server.View {
	if c.Instance != nil {
		return server.Of(c.Instance)
	}

	return server.Of(c.storedGroup)
}

// getObject reads the group or instance of the call into object, and explains an error to the user.
func (c *Call) getObject(ctx context.Context, object client.Object) error {
	err := c.Client.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: c.Name}, object)
	switch {
	case err == nil:
		return nil
	case apierrors.IsNotFound(err), meta.IsNoMatchError(err):
		return exit.Errorf(exit.NotFound, c.Command("status")+" lists all groups and instances",
			"there is no %s %s in namespace %s", c.resourceNoun(), c.Name, c.Namespace)
	}

	return c.explainAPIError(err, "read", "get")
}

// resourceNoun returns the noun for the resource, for messages.
func (c *Call) resourceNoun() string {
	if c.Instance != nil {
		return "instance"
	}

	return "availability group"
}

// resourcePlural returns the name of the resource in the API, as a role names it.
func (c *Call) resourcePlural() string {
	if c.Instance != nil {
		return "sqlserverinstances"
	}

	return "sqlserveravailabilitygroups"
}

// explainAPIError wraps an error of the API server for the user. action says what was attempted, such as "read". verb
// is the RBAC verb that this needs, such as "get", which the hint names if the request was forbidden.
func (c *Call) explainAPIError(err error, action, verb string) error {
	if apierrors.IsForbidden(err) {
		return exit.With(exit.Forbidden,
			fmt.Sprintf("ask an administrator for %s on %s.%s in namespace %s; ready-made roles: "+
				"docs/reference/permissions.md", verb, c.resourcePlural(), v1alpha1.Group, c.Namespace),
			fmt.Errorf("you are not allowed to %s %s %s: %w", action, c.resourceNoun(), c.Name, err))
	}

	return fmt.Errorf("%s %s %s: %w", action, c.resourceNoun(), c.Name, err)
}

// CheckReplicaExists returns a NotFound error if name is not a replica of the group.
func (c *Call) CheckReplicaExists(name string) error {
	if slices.Contains(c.Group.ReplicaNames(), name) {
		return nil
	}

	return exit.Errorf(
		exit.NotFound, "replicas: "+strings.Join(c.Group.ReplicaNames(), ", "), "%s has no replica %s", c.Name, name,
	)
}

// Patch lets apply edit the loaded group, and sends the edit to the API server. It is refused if the group is no longer
// as the user saw it.
func (c *Call) Patch(ctx context.Context, action string, apply func(*v1alpha1.SQLServerAvailabilityGroup) error) error {
	return c.PatchServer(ctx, action, func(s server.View) error { return apply(s.Group) })
}

// Annotate sets one annotation of the loaded group or instance in the cluster. action names the change in error
// messages.
func (c *Call) Annotate(ctx context.Context, action, key, value string) error {
	return c.PatchServer(ctx, action, func(s server.View) error {
		metav1.SetMetaDataAnnotation(s.Meta(), key, value)
		return nil
	})
}

// PatchServer applies a change to the group or instance with an optimistic lock. After a conflict it retries only if
// nothing that the user was shown has changed; otherwise it returns a Refused error. action names the change in error
// messages. A server-side dry run changes nothing.
func (c *Call) PatchServer(ctx context.Context, action string, apply func(server.View) error) error {
	shownToUser := c.storedServer()
	current := shownToUser.Object()
	for range maxPatchAttempts {
		modified := server.Of(current).Copy()
		if err := apply(modified); err != nil {
			return err
		}

		// This catches a bug in a verb: a change of the spec that its plan has not declared.
		if err := c.checkPlanned(current, modified.Object()); err != nil {
			return err
		}

		err := c.sendLockedPatch(ctx, current, modified.Object())
		switch {
		case err == nil:
			if !c.Dry() {
				// Later steps of the verb continue from the patched resource.
				c.storedGroup = modified.Group
				c.View = modified.Copy()
			}

			return nil
		case apierrors.IsInvalid(err):
			return exit.With(exit.Refused, "", fmt.Errorf("the API server rejected the change: %w", err))
		case ctx.Err() != nil:
			return exit.Errorf(exit.Interrupted, "run the same command again: it follows the request, or sends it",
				"interrupted while sending the request; it may or may not have been accepted")
		case !apierrors.IsConflict(err):
			return c.explainAPIError(err, action, "patch")
		}

		// The patch conflicted, possibly only with an update of the status.
		current, err = c.readServer(ctx)
		if err != nil {
			return err
		}

		if why := c.describeChange(shownToUser, server.Of(current)); why != "" {
			return exit.Errorf(exit.Refused, "check the current state: "+c.Command("status", c.Name),
				"%s has changed since it was read: %s", c.Name, why)
		}
	}

	return exit.Errorf(exit.Unexpected, "run the command again", "cannot %s %s: it changes too often", action, c.Name)
}

// sendLockedPatch sends the differences between two versions of an object as a merge patch. The API server reports a
// conflict if the object has changed since original was read. With --dry-run=server it only validates the patch.
func (c *Call) sendLockedPatch(ctx context.Context, original, modified client.Object) error {
	opts := []client.PatchOption{client.FieldOwner(FieldOwner)}
	if c.DryRun == DryRunServer {
		opts = append(opts, client.DryRunAll)
	}

	c.addNote(ctx, original, modified)

	patch := client.MergeFromWithOptions(original, client.MergeFromWithOptimisticLock{})

	sent := copyObject(modified)
	if err := c.Client.Patch(ctx, modified, patch, opts...); err != nil {
		return err
	}

	return c.rememberWrite(original, sent, modified)
}

// maxPatchAttempts limits the attempts of a patch that conflicts with status updates.
const maxPatchAttempts = 10

// describeChange says how a group or an instance has changed since the user saw it, or returns "". It looks only at
// what could make the user decide differently, so a routine update of the status does not count.
func (c *Call) describeChange(seen, current server.View) string {
	seenMeta := seen.Meta()

	currentMeta := current.Meta()
	differs := func(annotation string) bool {
		return seenMeta.Annotations[annotation] != currentMeta.Annotations[annotation]
	}
	switch {
	case seenMeta.UID != currentMeta.UID:
		return "the resource was recreated"
	case seenMeta.Generation != currentMeta.Generation:
		return "its spec has changed"
	case differs(v1alpha1.AnnotationRequest):
		return "another request was sent"
	case differs(v1alpha1.AnnotationFenced) && current.Instance != nil:
		return "it was fenced or unfenced"
	case differs(v1alpha1.AnnotationPaused):
		return "it was paused or resumed"
	case differs(v1alpha1.AnnotationHibernated):
		return "it was hibernated or woken"
	case current.Instance != nil:
	// The remaining cases apply only to a group.
	case differs(v1alpha1.AnnotationFenced):
		return "a replica was fenced or unfenced"
	case seen.Group.Status.PrimaryReplica != current.Group.Status.PrimaryReplica:
		return "the primary is now " + cmp.Or(current.Group.Status.PrimaryReplica, "none")
	case !c.ignoresSequenceChange && Sequence(seen.Group) != Sequence(current.Group):
		return "the configuration of the availability group has changed"
	case operationID(seen.Group) != operationID(current.Group):
		return "another operation has started"
	}

	return ""
}

// Sequence is the primary's configuration sequence number as the status shows it, 0 when
// it is not known.
func Sequence(group *v1alpha1.SQLServerAvailabilityGroup) int64 {
	if primary := cluster.StatusOf(group, group.Status.PrimaryReplica); primary != nil && primary.Role == "PRIMARY" {
		return primary.SequenceNumber
	}

	return 0
}

// Operation returns the role change in progress, or nil.
func Operation(group *v1alpha1.SQLServerAvailabilityGroup) *v1alpha1.OperationStatus {
	if group.Status.Authority == nil {
		return nil
	}

	return group.Status.Authority.Operation
}

func operationID(g *v1alpha1.SQLServerAvailabilityGroup) string {
	if op := Operation(g); op != nil {
		return op.ID
	}

	return ""
}

// Do runs a verb: it validates the shared flags, calls run, and then completes the result document and prints it if -o
// asks for it.
func (c *Call) Do(ctx context.Context, result *Result, run func(context.Context, *Result) error) error {
	if err := c.Validate(); err != nil {
		return err
	}

	return c.Finish(result, run(ctx, result))
}

// Finish ends a verb. It records the outcome err in the result document, and prints that document if -o asks for it,
// also after a failure. It returns err, joined with any error from printing.
func (c *Call) Finish(result *Result, err error) error {
	result.recordOutcome(err)

	if c.Output == nil || c.Output.IsText() {
		return err
	}

	if plan := c.intent.planWithRunningWork; plan != nil {
		result.Plan = plan.Lines
	}

	result.fillFromCall(c)

	qualifiedName := strings.TrimSuffix(c.resourcePlural(), "s") + "." + v1alpha1.Group + "/" + c.Name
	const compact = false
	if printErr := c.Output.Write(c.Streams.Out, result, compact, qualifiedName); printErr != nil {
		return errors.Join(err, printErr)
	}

	return err
}

// recordOutcome sets the exit code from the error that ended a verb. After a failure it also fills in the result and
// the message, unless the verb has set them.
func (r *Result) recordOutcome(err error) {
	r.ExitCode = int(exit.Of(err))
	if err != nil {
		// The result stays Running only if the error stopped the waiting and not the operation.
		noLongerRunning := r.Result == ResultRunning && !stoppedOnlyWaiting(err)
		if r.Result == "" || noLongerRunning {
			r.Result = resultOf(exit.Of(err))
		}

		if r.Message == "" {
			r.Message = err.Error()
		}
	}
}

// stoppedOnlyWaiting reports whether err means that the plugin stopped waiting while the operation continues.
func stoppedOnlyWaiting(err error) bool {
	code := exit.Of(err)
	return code == exit.Timeout || code == exit.Interrupted || errors.Is(err, errResultUnreadable)
}
