// Package cancel is `kubectl mssql cancel`: cancel a pending request.
package cancel

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// answerGracePeriod is how long the command waits for an answer to a request that it has removed. No answer comes
// later, because the operator checks a group at least every two seconds.
const answerGracePeriod = 5 * time.Second

// listTimeout limits the search for the request.
const listTimeout = 30 * time.Second

// Options holds the argument and the flags of one call of the command.
type Options struct {
	change.Call
	ID string
}

// New returns the cancel command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &Options{Call: change.Call{Factory: f, Streams: s, Verb: "cancel"}}
	cmd := &cobra.Command{
		Use:   "cancel ID",
		Short: "Cancel a pending request, a restore or an import",
		Long: `Cancel a pending request, a restore or an import by its ID, which status shows.

A request that the operator has not started is canceled completely. When all replicas are being restarted,
the remaining ones are not restarted. A failover that has started cannot be canceled: it succeeds in time, or
the operator aborts it and the old primary stays the primary.`,
		Example: fmt.Sprintf(`  %[1]s cancel restart-91af03c2`, f.Name()),
		Args:    arguments.Between(1, 1, "request ID"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.ID = args[0]
			return o.Run(cmd.Context())
		},
	}
	o.AddTo(cmd, time.Minute)

	return cmd
}

// Run finds the request and cancels it.
func (o *Options) Run(ctx context.Context) error {
	return o.Do(ctx, &change.Result{RequestID: o.ID}, o.run)
}

// foundRequest is the request with the ID, and the resource that has it.
type foundRequest struct {
	serverName string
	request    *v1alpha1.Request
	// answer is nil until the operator has started the request.
	answer *v1alpha1.LastRequestStatus
	// failoverStarted is true if the request is a failover that the operator is performing.
	failoverStarted bool
	// database is set in place of request for a restore or an import.
	database *v1alpha1.SQLServerDatabase
}

func (f foundRequest) isFinished() bool {
	return f.answer != nil && f.answer.Result != v1alpha1.RequestRunning
}

// run cancels the request with the ID o.ID by removing its annotation, and waits for the operator's reaction. The ID
// can also be that of a database's restore or import.
func (o *Options) run(ctx context.Context, result *change.Result) error {
	found, err := o.findRequest(ctx)
	if err != nil {
		return err
	}

	o.Name = found.serverName
	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	if found.database != nil {
		result.Target = found.database.DatabaseName()
		return o.cancelDatabaseWork(ctx, result, found.database)
	}

	o.ID = found.request.ID // The user may have named a cutover by its closure.
	result.RequestID = o.ID

	result.Target = found.request.Target
	statusCommand := o.Command("status", o.Name)
	switch {
	case found.isFinished():
		fmt.Fprintf(o.Streams.ErrOut, "%s %s is already finished: %s\n",
			o.Streams.Mark(iostreams.MarkOK), o.ID, answerText(found.answer))
		result.Result = change.ResultAlreadySo
		result.Message = answerText(found.answer)

		return nil
	case found.failoverStarted:
		return exit.Errorf(exit.Refused, "follow it: "+statusCommand+" -w",
			"cannot cancel %s: the failover has started; it succeeds in time or is aborted", o.ID)
	}

	plan := o.buildPlan(ctx, found)

	result.Plan = plan.Lines
	result.Request = found.request

	remove := func() error { return o.removeRequest(ctx) }
	if applied, err := o.Apply(ctx, result, plan, v1alpha1.AnnotationRequest+"-", remove); !applied {
		return err
	}

	return o.followCancellation(ctx, result)
}

func answerText(answer *v1alpha1.LastRequestStatus) string {
	if answer.Message == "" {
		return answer.Result
	}

	return answer.Result + ", " + answer.Message
}

// findRequest searches the groups, instances and databases of the namespace for the request with the ID o.ID. The user
// gives only the ID, so the server is not known beforehand.
func (o *Options) findRequest(ctx context.Context) (foundRequest, error) {
	namespace, _, err := o.Factory.Namespace()
	if err != nil {
		return foundRequest{}, err
	}

	kube, err := o.Factory.Client()
	if err != nil {
		return foundRequest{}, err
	}

	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()

	var groups v1alpha1.SQLServerAvailabilityGroupList
	if err := kube.List(ctx, &groups, client.InNamespace(namespace)); err != nil {
		if meta.IsNoMatchError(err) {
			return foundRequest{}, exit.Errorf(exit.NotFound, o.Factory.Program().In("").Install(),
				"the operator is not installed in this cluster")
		}

		return foundRequest{}, fmt.Errorf("list availability groups: %w", err)
	}

	for i := range groups.Items {
		group := &groups.Items[i]
		if request := o.requestWithID(group); request != nil {
			lastAnswer := server.Of(group).Answer(o.ID)
			started := request.Kind == v1alpha1.RequestFailover &&
				lastAnswer != nil &&
				lastAnswer.Result == v1alpha1.RequestRunning

			return foundRequest{
				serverName:      group.Name,
				request:         request,
				answer:          lastAnswer,
				failoverStarted: started,
			}, nil
		}
	}

	var instances v1alpha1.SQLServerInstanceList
	if err := kube.List(ctx, &instances, client.InNamespace(namespace)); err != nil {
		return foundRequest{}, fmt.Errorf("list instances: %w", err)
	}

	for i := range instances.Items {
		instance := &instances.Items[i]
		if request := o.requestWithID(instance); request != nil {
			return foundRequest{
				serverName: instance.Name,
				request:    request,
				answer:     server.Of(instance).Answer(o.ID),
			}, nil
		}
	}

	hint := "status shows the IDs of running work; a request replaced by a newer one can no longer be canceled"
	var databases v1alpha1.SQLServerDatabaseList
	if err := change.ListObjects(ctx, kube, namespace, "databases", &databases); err != nil {
		hint = "restores and imports were not checked: " + err.Error()
	}

	for i := range databases.Items {
		if noun, _ := o.matchDatabaseWork(&databases.Items[i]); noun != "" {
			return foundRequest{serverName: databases.Items[i].Spec.ServerRef.Name, database: &databases.Items[i]}, nil
		}
	}

	return foundRequest{}, exit.Errorf(exit.NotFound, hint, "no group or instance in namespace %s has a request %s",
		namespace, o.ID)
}

// requestWithID returns the request in the object's annotations if its ID is o.ID, the one to cancel. Otherwise it
// returns nil. A planned cutover also goes by the ID of its closure, which is the only one that its source knows.
func (o *Options) requestWithID(object client.Object) *v1alpha1.Request {
	request := server.Request(object)
	if request == nil {
		return nil
	}

	hasClosure := request.Cutover != nil && request.Cutover.Closure != "" && request.Cutover.Closure == o.ID
	if request.ID != o.ID && !hasClosure {
		return nil
	}

	return request
}

// buildPlan returns the plan that says what the cancellation does, which depends on how far the request is.
func (o *Options) buildPlan(ctx context.Context, found foundRequest) *change.Plan {
	plan := &change.Plan{
		Title: fmt.Sprintf("Cancel the %s of %s/%s: %s", found.request.Kind, o.Namespace, o.Name, o.ID),
		Level: change.Reversible,
	}
	if found.request.By != "" {
		plan.Add("request", "sent by %s", found.request.By)
	}

	switch whyUnwritten := o.WhyStatusIsUnwritten(ctx, o.Object()); {
	case found.request.Cutover != nil && found.request.Cutover.Hold:
		plan.Add("effect", "the standby keeps following; a source that is closed stays closed until you reopen it")
	case whyUnwritten != "":
		plan.Add("effect", "the request is removed, and what it has done stays; "+
			"the status does not show how far it is, because %s", whyUnwritten)
	case found.answer == nil:
		plan.Add("effect", "the operator has not started it: nothing has changed")
	case found.request.Kind == v1alpha1.RequestRotateCertificates:
		plan.Add("effect", "certificates that were replaced stay in use; the remaining ones are not replaced")
		plan.Add("so far", "%s", answerText(found.answer))
	case found.request.Kind.OfBackups():
		plan.Add("effect", "the operator stops following it; backups that have begun can still finish")
		plan.Add("so far", "%s", answerText(found.answer))
	default:
		plan.Add("effect", "a replica that is restarting comes back; the remaining ones are not restarted")
		plan.Add("so far", "%s", answerText(found.answer))
	}

	return plan
}

// removeRequest removes the request from the annotations, unless another request has replaced it.
func (o *Options) removeRequest(ctx context.Context) error {
	return o.PatchServer(ctx, "cancel a request of", func(view server.View) error {
		if o.requestWithID(view.Object()) == nil {
			return exit.Errorf(exit.Conflict, "", "it has been replaced by another request")
		}

		delete(view.Meta().Annotations, v1alpha1.AnnotationRequest)

		return nil
	})
}

// followCancellation waits for the operator's reaction after the request has been removed. If the operator had not
// started the request, no answer ever comes, so the wait ends after answerGracePeriod. It returns an error if the
// operator started a failover just before the removal, or has finished the request.
func (o *Options) followCancellation(ctx context.Context, result *change.Result) error {
	progress := o.StartProgress(result)
	defer progress.Stop()
	removedAt := o.Factory.Clock().Now()

	return o.FollowServer(ctx, progress, func(view server.View) (bool, error) {
		answer := view.Answer(o.ID)
		isRunning := answer != nil && answer.Result == v1alpha1.RequestRunning
		switch {
		case isRunning && answer.Kind == string(v1alpha1.RequestFailover):
			return true, exit.Errorf(exit.Conflict, "follow it: "+o.Command("status", o.Name, "-w"),
				"too late: the operator has just started the failover, and continues")
		case isRunning:
			progress.Step("waiting for the operator to stop")
			return false, nil
		case answer != nil && answer.Result == v1alpha1.RequestDone:
			return true, exit.Errorf(exit.Conflict, "see the result: "+o.Command("status", o.Name),
				"too late: %s has finished: %s", o.ID, answerText(answer))
		case answer != nil:
			result.Result = change.ResultDone
			result.Reason = answer.Reason
			result.Message = answer.Message
			progress.Done("%s has ended; the operator answered: %s", o.ID, answerText(answer))

			return true, nil
		case !o.Wait:
			result.Result = change.ResultDone
			progress.Done("%s canceled, unless the operator has just started it", o.ID)

			return true, nil
		case o.Factory.Clock().Since(removedAt) >= answerGracePeriod:
			result.Result = change.ResultDone
			progress.Done("%s canceled", o.ID)

			return true, nil
		}

		progress.Step("checking that the operator had not started it")

		return false, nil
	})
}
