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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// answerGracePeriod is after how long without an answer an order that was taken back will get none:
// the operator looks at a group at least every two seconds.
const answerGracePeriod = 5 * time.Second

// Options of one call.
type Options struct {
	change.Call
	ID string
}

// New is the command.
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
	answer     *v1alpha1.LastRequestStatus
	// failoverStarted: the operation in progress belongs to this request.
	failoverStarted bool
	// database is set in place of request for a restore or an import.
	database *v1alpha1.SQLServerDatabase
}

func (g foundRequest) isFinished() bool {
	return g.answer != nil && g.answer.Result != v1alpha1.RequestRunning
}

func (o *Options) run(ctx context.Context, r *change.Result) error {
	g, err := o.findRequest(ctx)
	if err != nil {
		return err
	}

	o.Name = g.serverName
	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	if g.database != nil {
		r.Target = g.database.DatabaseName()
		return o.cancelDatabaseWork(ctx, r, g.database)
	}

	r.Target = g.request.Target
	status := o.Command("status", o.Name)
	switch {
	case g.isFinished():
		fmt.Fprintf(o.Streams.ErrOut, "%s %s is already finished: %s\n",
			o.Streams.Mark(iostreams.MarkOK), o.ID, answerText(g.answer))
		r.Result, r.Message = change.ResultAlreadySo, answerText(g.answer)

		return nil
	case g.failoverStarted:
		return exit.Errorf(exit.Refused, "follow it: "+status+" -w",
			"cannot cancel %s: the failover has started; it succeeds in time or is aborted", o.ID)
	}

	p := o.buildPlan(g)

	r.Plan = p.Lines
	r.Request = g.request
	if applied, err := o.Apply(r, p, v1alpha1.AnnotationRequest+"-", func() error {
		return o.removeRequest(ctx)
	}); !applied {
		return err
	}

	return o.followCancellation(ctx, r)
}

func answerText(a *v1alpha1.LastRequestStatus) string {
	if a.Message == "" {
		return a.Result
	}

	return a.Result + ", " + a.Message
}

// findRequest looks for the id in the groups, instances and databases of the namespace.
func (o *Options) findRequest(ctx context.Context) (foundRequest, error) {
	ns, _, err := o.Factory.Namespace()
	if err != nil {
		return foundRequest{}, err
	}

	c, err := o.Factory.Client()
	if err != nil {
		return foundRequest{}, err
	}

	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()

	var groups v1alpha1.SQLServerAvailabilityGroupList
	if err := c.List(ctx, &groups, client.InNamespace(ns)); err != nil {
		if meta.IsNoMatchError(err) {
			return foundRequest{}, exit.Errorf(exit.NotFound, o.Factory.Program().In("").Install(),
				"the operator is not installed in this cluster")
		}

		return foundRequest{}, fmt.Errorf("list availability groups: %w", err)
	}

	for i := range groups.Items {
		g := &groups.Items[i]
		if q := o.requestWithID(g); q != nil {
			last := server.Of(g).Answer(o.ID)
			moving := q.Kind == v1alpha1.RequestFailover && last != nil && last.Result == v1alpha1.RequestRunning

			return foundRequest{serverName: g.Name, request: q, answer: last, failoverStarted: moving}, nil
		}
	}

	var instances v1alpha1.SQLServerInstanceList
	if err := c.List(ctx, &instances, client.InNamespace(ns)); err != nil {
		return foundRequest{}, fmt.Errorf("list instances: %w", err)
	}

	for i := range instances.Items {
		x := &instances.Items[i]
		if q := o.requestWithID(x); q != nil {
			return foundRequest{serverName: x.Name, request: q, answer: server.Of(x).Answer(o.ID)}, nil
		}
	}

	hint := "status shows the IDs of running work; a request replaced by a newer one can no longer be canceled"
	var databases v1alpha1.SQLServerDatabaseList
	if err := change.ListObjects(ctx, c, ns, "databases", &databases); err != nil {
		hint = "restores and imports were not checked: " + err.Error()
	}

	for i := range databases.Items {
		if noun, _ := o.findDatabaseWork(&databases.Items[i]); noun != "" {
			return foundRequest{serverName: databases.Items[i].Spec.ServerRef.Name, database: &databases.Items[i]}, nil
		}
	}

	return foundRequest{}, exit.Errorf(exit.NotFound, hint, "no group or instance in namespace %s has a request %s", ns, o.ID)
}

// requestWithID returns the request in the annotations if it has the ID. An unreadable request matches no ID.
func (o *Options) requestWithID(x client.Object) *v1alpha1.Request {
	q := server.Request(x)
	if q == nil || q.ID != o.ID {
		return nil
	}

	return q
}

// buildPlan is what will happen.
func (o *Options) buildPlan(g foundRequest) *change.Plan {
	p := &change.Plan{
		Title: fmt.Sprintf("Cancel the %s of %s/%s: %s", g.request.Kind, o.Namespace, o.Name, o.ID),
		Level: change.Reversible,
	}
	if g.request.By != "" {
		p.Add("request", "sent by %s", g.request.By)
	}

	switch {
	case g.answer == nil:
		p.Add("effect", "the operator has not started it: nothing has changed")
	case g.request.Kind == v1alpha1.RequestRotateCertificates:
		p.Add("effect", "certificates that were replaced stay in use; the remaining ones are not replaced")
		p.Add("so far", "%s", answerText(g.answer))
	case g.request.Kind.OfBackups():
		p.Add("effect", "the operator stops following it; backups that have begun can still finish")
		p.Add("so far", "%s", answerText(g.answer))
	default:
		p.Add("effect", "a replica that is restarting comes back; the remaining ones are not restarted")
		p.Add("so far", "%s", answerText(g.answer))
	}

	return p
}

// removeRequest removes the order, if it is still the same one.
func (o *Options) removeRequest(ctx context.Context) error {
	return o.PatchServer(ctx, "cancel a request of", func(s server.View) error {
		if o.requestWithID(s.Object()) == nil {
			return exit.Errorf(exit.Conflict, "", "it has been replaced by another request")
		}

		delete(s.Meta().Annotations, v1alpha1.AnnotationRequest)

		return nil
	})
}

// followCancellation until the operator has answered, or has had time to see that it is gone. It may
// have begun in the very moment: then that is said.
func (o *Options) followCancellation(ctx context.Context, r *change.Result) error {
	t := o.StartProgress(r)
	defer t.Stop()
	t.Done("%s canceled", o.ID)
	began := o.Factory.Clock().Now()

	return o.FollowServer(ctx, t, func(s server.View) (bool, error) {
		a := s.Answer(o.ID)
		running := a != nil && a.Result == v1alpha1.RequestRunning
		switch {
		case running && a.Kind == string(v1alpha1.RequestFailover):
			return true, exit.Errorf(exit.Conflict, "follow it: "+o.Command("status", o.Name, "-w"),
				"too late: the operator has just started the failover, and continues")
		case running:
			t.Step("waiting for the operator to stop")
			return false, nil
		case a != nil:
			r.Result = change.ResultDone
			r.Reason = a.Reason
			r.Message = a.Message
			t.Done("the operator answered: %s", answerText(a))

			return true, nil
		case !o.Wait || o.Factory.Clock().Since(began) >= answerGracePeriod:
			r.Result = change.ResultDone
			return true, nil
		}

		t.Step("checking that the operator had not started it")

		return false, nil
	})
}
