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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/gitops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// FieldOwner is the field manager of the plugin's changes. Its name must not begin with kubectl, because Flux reverts
// the changes of such managers unless Git has them too.
const FieldOwner = "mssql-plugin"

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
	fl := cmd.Flags()
	fl.BoolVarP(&f.Yes, "yes", "y", false, "Skip the confirmation prompt")
	fl.StringVar(&f.Confirm, "confirm", "", "Name to confirm with, for changes that ask you to type a name")
	fl.StringVar((*string)(&f.DryRun), "dry-run", "",
		"Change nothing. client: print the plan and the request; server: also have the API server validate the request")
	fl.Lookup("dry-run").NoOptDefVal = string(DryRunClient)
	fl.BoolVar(&f.Wait, "wait", true,
		"Wait for the result; with --wait=false, return once the operator has accepted the request")
	fl.DurationVar(&f.Timeout, "timeout", timeout,
		"Time to wait for the result, 0 for no limit; the operation continues after it")
	fl.StringVar(&f.Reason, "reason", "", "Reason to record with the change")
	fl.BoolVarP(&f.Quiet, "quiet", "q", false, "Suppress progress output")
	fl.BoolVarP(&f.Verbose, "verbose", "v", false, "Show every row of the plan")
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
	// Alone is an extra hint for when the operator does not respond. Only a verb that can work without
	// the operator sets it.
	Alone string

	// Namespace, Client and View are set by Load and LoadAny. View is the state that the user is shown.
	Namespace string
	Client    client.Client
	server.View

	// loaded is the group as the API server returned it. Verbs may modify Group, but not this copy.
	loaded *v1alpha1.SQLServerAvailabilityGroup
	// anySequence is true if the change does not depend on the configuration of the availability group.
	anySequence bool
	// planned are the objects whose spec a plan has changed, and git is what those plans said about their owners.
	planned    []string
	gitNotices []gitops.Notice
	intent     intent
}

// Load reads the group.
func (c *Call) Load(ctx context.Context) error {
	if err := c.createClient(); err != nil {
		return err
	}

	c.loaded = &v1alpha1.SQLServerAvailabilityGroup{}
	if err := c.getObject(ctx, c.loaded); err != nil {
		return err
	}

	c.Group = c.loaded.DeepCopy()

	return nil
}

// LoadAny reads the group of that name, or the instance when there is no such group.
func (c *Call) LoadAny(ctx context.Context) error {
	err := c.Load(ctx)
	if exit.Of(err) != exit.NotFound {
		return err
	}

	i := &v1alpha1.SQLServerInstance{}
	switch other := c.Client.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: c.Name}, i); {
	case other == nil:
		c.Instance = i
		return nil
	case apierrors.IsNotFound(other), meta.IsNoMatchError(other), apierrors.IsForbidden(other):
		return exit.Errorf(exit.NotFound, c.Command("status")+" lists all groups and instances",
			"there is no availability group or instance %s in namespace %s", c.Name, c.Namespace)
	default:
		return c.explainAPIError(other, "read", "get")
	}
}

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
	var o client.Object = &v1alpha1.SQLServerAvailabilityGroup{}
	if c.Instance != nil {
		o = &v1alpha1.SQLServerInstance{}
	}

	return o, c.getObject(ctx, o)
}

// storedServer returns the server as the API server returned it.
func (c *Call) storedServer() server.View {
	if c.Instance != nil {
		return server.Of(c.Instance)
	}

	return server.Of(c.loaded)
}

func (c *Call) getObject(ctx context.Context, o client.Object) error {
	err := c.Client.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: c.Name}, o)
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

func (c *Call) resourcePlural() string {
	if c.Instance != nil {
		return "sqlserverinstances"
	}

	return "sqlserveravailabilitygroups"
}

// explainAPIError wraps an API error with what was attempted and, if a permission is missing, with the verb to ask for.
func (c *Call) explainAPIError(err error, what, verb string) error {
	if apierrors.IsForbidden(err) {
		return exit.With(exit.Forbidden,
			fmt.Sprintf("ask an administrator for %s on %s.%s in namespace %s; ready-made roles: "+
				"docs/reference/permissions.md", verb, c.resourcePlural(), v1alpha1.Group, c.Namespace),
			fmt.Errorf("you are not allowed to %s %s %s: %w", what, c.resourceNoun(), c.Name, err))
	}

	return fmt.Errorf("%s %s %s: %w", what, c.resourceNoun(), c.Name, err)
}

// Replica returns a NotFound error if name is not a replica of the group.
func (c *Call) Replica(name string) error {
	if slices.Contains(c.Group.ReplicaNames(), name) {
		return nil
	}

	return exit.Errorf(
		exit.NotFound, "replicas: "+strings.Join(c.Group.ReplicaNames(), ", "), "%s has no replica %s", c.Name, name,
	)
}

// Patch is PatchServer for a verb that has loaded a group.
func (c *Call) Patch(ctx context.Context, what string, apply func(*v1alpha1.SQLServerAvailabilityGroup) error) error {
	return c.PatchServer(ctx, what, func(s server.View) error { return apply(s.Group) })
}

// Annotate sets one annotation with PatchServer.
func (c *Call) Annotate(ctx context.Context, what, key, value string) error {
	return c.PatchServer(ctx, what, func(s server.View) error {
		metav1.SetMetaDataAnnotation(s.Meta(), key, value)
		return nil
	})
}

// PatchServer applies a change to the group or instance with an optimistic lock. After a conflict it retries only if
// nothing that the user was shown has changed; otherwise it returns a Refused error. what is the action, for error
// messages. A server-side dry run changes nothing.
func (c *Call) PatchServer(ctx context.Context, what string, apply func(server.View) error) error {
	seen := c.storedServer()
	base := seen.Object()
	for range maxPatchAttempts {
		next := server.Of(base).Copy()
		if err := apply(next); err != nil {
			return err
		}

		if err := c.checkPlanned(base, next.Object()); err != nil {
			return err
		}

		opts := []client.PatchOption{client.FieldOwner(FieldOwner)}
		if c.DryRun == DryRunServer {
			opts = append(opts, client.DryRunAll)
		}

		err := c.Client.Patch(
			ctx, next.Object(), client.MergeFromWithOptions(base, client.MergeFromWithOptimisticLock{}), opts...,
		)
		switch {
		case err == nil:
			if !c.Dry() {
				c.loaded, c.View = next.Group, next.Copy()
			}

			return nil
		case apierrors.IsInvalid(err):
			return exit.With(exit.Refused, "", fmt.Errorf("the API server rejected the change: %w", err))
		case ctx.Err() != nil:
			return exit.Errorf(exit.Interrupted, "run the same command again: it follows the request, or sends it",
				"interrupted while sending the request; it may or may not have been accepted")
		case !apierrors.IsConflict(err):
			return c.explainAPIError(err, what, "patch")
		}

		if base, err = c.readServer(ctx); err != nil {
			return err
		}

		if why := c.describeChange(seen, server.Of(base)); why != "" {
			return exit.Errorf(exit.Refused, "check the current state: "+c.Command("status", c.Name),
				"%s has changed since it was read: %s", c.Name, why)
		}
	}

	return exit.Errorf(exit.Unexpected, "run the command again", "cannot %s %s: it changes too often", what, c.Name)
}

// maxPatchAttempts limits the attempts of a patch that conflicts with status updates.
const maxPatchAttempts = 10

// describeChange names the first thing that differs from what the user was shown; empty if nothing does.
func (c *Call) describeChange(seen, now server.View) string {
	was := seen.Meta()

	is := now.Meta()
	differs := func(annotation string) bool { return was.Annotations[annotation] != is.Annotations[annotation] }
	switch {
	case was.UID != is.UID:
		return "the resource was recreated"
	case was.Generation != is.Generation:
		return "its spec has changed"
	case differs(v1alpha1.AnnotationRequest):
		return "another request was sent"
	case differs(v1alpha1.AnnotationFenced) && now.Instance != nil:
		return "it was fenced or unfenced"
	case differs(v1alpha1.AnnotationPaused):
		return "it was paused or resumed"
	case now.Instance != nil:
	case differs(v1alpha1.AnnotationFenced):
		return "a replica was fenced or unfenced"
	case seen.Group.Status.PrimaryReplica != now.Group.Status.PrimaryReplica:
		return "the primary is now " + cmp.Or(now.Group.Status.PrimaryReplica, "none")
	case !c.anySequence && Sequence(seen.Group) != Sequence(now.Group):
		return "the configuration of the availability group has changed"
	case operationID(seen.Group) != operationID(now.Group):
		return "another operation has started"
	}

	return ""
}

// Sequence is the primary's configuration sequence number as the status shows it, 0 when
// it is not known.
func Sequence(g *v1alpha1.SQLServerAvailabilityGroup) int64 {
	if r := StatusOf(g, g.Status.PrimaryReplica); r != nil && r.Role == "PRIMARY" {
		return r.SequenceNumber
	}

	return 0
}

// StatusOf finds a replica's status, or nil.
func StatusOf(g *v1alpha1.SQLServerAvailabilityGroup, replica string) *v1alpha1.ReplicaStatus {
	for i := range g.Status.ReplicaStatuses {
		if g.Status.ReplicaStatuses[i].Name == replica {
			return &g.Status.ReplicaStatuses[i]
		}
	}

	return nil
}

// Operation returns the role change in progress, or nil.
func Operation(g *v1alpha1.SQLServerAvailabilityGroup) *v1alpha1.OperationStatus {
	if g.Status.Authority == nil {
		return nil
	}

	return g.Status.Authority.Operation
}

func operationID(g *v1alpha1.SQLServerAvailabilityGroup) string {
	if op := Operation(g); op != nil {
		return op.ID
	}

	return ""
}

// Do validates the flags, calls run, and passes the outcome to Finish.
func (c *Call) Do(ctx context.Context, r *Result, run func(context.Context, *Result) error) error {
	if err := c.Validate(); err != nil {
		return err
	}

	return c.Finish(r, run(ctx, r))
}

// Finish completes the result and, if -o selects a document, prints it, also after an error. It returns err, joined
// with any error from printing.
func (c *Call) Finish(r *Result, err error) error {
	r.ExitCode = int(exit.Of(err))
	if err != nil {
		if r.Result == "" || (r.Result == ResultRunning && !isDetached(err)) {
			r.Result = resultOf(exit.Of(err))
		}

		if r.Message == "" {
			r.Message = err.Error()
		}
	}

	if c.Output == nil || c.Output.Text() {
		return err
	}

	if p := c.intent.plan; p != nil {
		r.Plan = p.Lines
	}

	r.fillFromCall(c)

	if printErr := c.Output.Write(c.Streams.Out, r, false,
		strings.TrimSuffix(c.resourcePlural(), "s")+"."+v1alpha1.Group+"/"+c.Name); printErr != nil {
		return errors.Join(err, printErr)
	}

	return err
}

func isDetached(err error) bool {
	code := exit.Of(err)
	return code == exit.Timeout || code == exit.Interrupted || errors.Is(err, errUnwatched)
}
