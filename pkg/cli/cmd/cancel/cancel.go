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

// settled is after how long without an answer an order that was taken back will get none:
// the operator looks at a group at least every two seconds.
const settled = 5 * time.Second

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

// given is the request with the ID, and the resource that has it.
type given struct {
	name    string
	request *v1alpha1.Request
	last    *v1alpha1.LastRequestStatus
	// moving: the operation in progress belongs to this request.
	moving bool
	// database is set in place of request for a restore or an import.
	database *v1alpha1.SQLServerDatabase
}

func (g given) answered() bool {
	return g.last != nil && g.last.Result != v1alpha1.RequestRunning
}

func (o *Options) run(ctx context.Context, r *change.Result) error {
	g, err := o.find(ctx)
	if err != nil {
		return err
	}

	o.Name = g.name
	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	if g.database != nil {
		r.Target = g.database.DatabaseName()
		return o.database(ctx, r, g.database)
	}

	r.Target = g.request.Target
	status := o.Command("status", o.Name)
	switch {
	case g.answered():
		fmt.Fprintf(o.Streams.ErrOut, "%s %s is already finished: %s\n",
			o.Streams.Mark(iostreams.MarkOK), o.ID, answerText(g.last))
		r.Result, r.Message = change.ResultAlreadySo, answerText(g.last)

		return nil
	case g.moving:
		return exit.Errorf(exit.Refused, "follow it: "+status+" -w",
			"cannot cancel %s: the failover has started; it succeeds in time or is aborted", o.ID)
	}

	p := o.plan(g)

	r.Plan = p.Lines
	r.Request = g.request
	if applied, err := o.Apply(r, p, v1alpha1.AnnotationRequest+"-", func() error {
		return o.takeBack(ctx)
	}); !applied {
		return err
	}

	return o.follow(ctx, r)
}

func answerText(a *v1alpha1.LastRequestStatus) string {
	if a.Message == "" {
		return a.Result
	}

	return a.Result + ", " + a.Message
}

// find looks for the id in the groups, instances and databases of the namespace.
func (o *Options) find(ctx context.Context) (given, error) {
	ns, _, err := o.Factory.Namespace()
	if err != nil {
		return given{}, err
	}

	c, err := o.Factory.Client()
	if err != nil {
		return given{}, err
	}

	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()

	var groups v1alpha1.SQLServerAvailabilityGroupList
	if err := c.List(ctx, &groups, client.InNamespace(ns)); err != nil {
		if meta.IsNoMatchError(err) {
			return given{}, exit.Errorf(exit.NotFound, o.Factory.Program().In("").Install(),
				"the operator is not installed in this cluster")
		}

		return given{}, fmt.Errorf("list availability groups: %w", err)
	}

	for i := range groups.Items {
		g := &groups.Items[i]
		if q := o.mine(g); q != nil {
			last := server.Of(g).Answer(o.ID)
			moving := q.Kind == v1alpha1.RequestFailover && last != nil && last.Result == v1alpha1.RequestRunning

			return given{name: g.Name, request: q, last: last, moving: moving}, nil
		}
	}

	var instances v1alpha1.SQLServerInstanceList
	if err := c.List(ctx, &instances, client.InNamespace(ns)); err != nil {
		return given{}, fmt.Errorf("list instances: %w", err)
	}

	for i := range instances.Items {
		x := &instances.Items[i]
		if q := o.mine(x); q != nil {
			return given{name: x.Name, request: q, last: server.Of(x).Answer(o.ID)}, nil
		}
	}

	hint := "status shows the IDs of running work; a request replaced by a newer one can no longer be canceled"
	var databases v1alpha1.SQLServerDatabaseList
	if err := change.ListObjects(ctx, c, ns, "databases", &databases); err != nil {
		hint = "restores and imports were not checked: " + err.Error()
	}

	for i := range databases.Items {
		if noun, _ := o.workOf(&databases.Items[i]); noun != "" {
			return given{name: databases.Items[i].Spec.ServerRef.Name, database: &databases.Items[i]}, nil
		}
	}

	return given{}, exit.Errorf(exit.NotFound, hint, "no group or instance in namespace %s has a request %s", ns, o.ID)
}

// mine returns the request in the annotations if it has the ID. An unreadable request matches no ID.
func (o *Options) mine(x client.Object) *v1alpha1.Request {
	q := server.Request(x)
	if q == nil || q.ID != o.ID {
		return nil
	}

	return q
}

// plan is what will happen.
func (o *Options) plan(g given) *change.Plan {
	p := &change.Plan{
		Title: fmt.Sprintf("Cancel the %s of %s/%s: %s", g.request.Kind, o.Namespace, o.Name, o.ID),
		Level: change.Reversible,
	}
	if g.request.By != "" {
		p.Add("request", "sent by %s", g.request.By)
	}

	switch {
	case g.last == nil:
		p.Add("effect", "the operator has not started it: nothing has changed")
	case g.request.Kind == v1alpha1.RequestRotateCertificates:
		p.Add("effect", "certificates that were replaced stay in use; the remaining ones are not replaced")
		p.Add("so far", "%s", answerText(g.last))
	case g.request.Kind.OfBackups():
		p.Add("effect", "the operator stops following it; backups that have begun can still finish")
		p.Add("so far", "%s", answerText(g.last))
	default:
		p.Add("effect", "a replica that is restarting comes back; the remaining ones are not restarted")
		p.Add("so far", "%s", answerText(g.last))
	}

	return p
}

// takeBack removes the order, if it is still the same one.
func (o *Options) takeBack(ctx context.Context) error {
	return o.PatchServer(ctx, "cancel a request of", func(s server.View) error {
		if o.mine(s.Object()) == nil {
			return exit.Errorf(exit.Conflict, "", "it has been replaced by another request")
		}

		delete(s.Meta().Annotations, v1alpha1.AnnotationRequest)

		return nil
	})
}

// follow until the operator has answered, or has had time to see that it is gone. It may
// have begun in the very moment: then that is said.
func (o *Options) follow(ctx context.Context, r *change.Result) error {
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
		case !o.Wait || o.Factory.Clock().Since(began) >= settled:
			r.Result = change.ResultDone
			return true, nil
		}

		t.Step("checking that the operator had not started it")

		return false, nil
	})
}
