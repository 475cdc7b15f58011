package rotate

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/installation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

type certificateOptions struct{ change.Call }

func newCertificatesCommand(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &certificateOptions{change.Call{Factory: f, Streams: s, Verb: "rotate certificates"}}
	cmd := &cobra.Command{
		Use:   "certificates NAME",
		Short: "Replace the certificates of a group or an instance now",
		Long: `Replace the certificates of the mirroring endpoints, of the instance managers and for clients (TDS) now.
The operator renews all of them before they expire, so this is needed only if a key may have leaked or a policy demands it.

Nothing restarts. The secondaries reconnect one at a time, and a server presents its new TDS certificate after its next restart.
The certificate authority stays. If the command is interrupted, the rotation continues; run it again to follow it.`,
		Example: fmt.Sprintf(`  %[1]s rotate certificates demo

  # only show the plan
  %[1]s rotate certificates demo --dry-run`, f.Name()),
		Args: arguments.OneName("group or instance"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			return o.Do(cmd.Context(), &change.Result{}, o.run)
		},
	}
	o.AddTo(cmd, 15*time.Minute)

	return cmd
}

func (o *certificateOptions) run(ctx context.Context, r *change.Result) error {
	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	if err := o.Held(); err != nil {
		return err
	}

	q, err := o.Attach(func(p *v1alpha1.Request) bool { return p.Kind == v1alpha1.RequestRotateCertificates })
	switch {
	case err != nil:
		return err
	case q != nil && o.Dry():
		r.Result = change.ResultAlreadySo
		r.Message = "already in progress: " + q.ID
		t := o.StartProgress(r)
		defer t.Stop()
		t.Done("%s", r.Message)

		return nil
	case q == nil:
		if q, err = o.confirmAndSend(ctx, r); err != nil || q == nil {
			return err
		}
	}

	r.Request = q
	r.RequestID = q.ID

	return o.followRotation(ctx, r, q)
}

// confirmAndSend shows the plan and writes the request. It returns nil without an error after a dry run.
func (o *certificateOptions) confirmAndSend(ctx context.Context, r *change.Result) (*v1alpha1.Request, error) {
	if err := installation.RequireRequestAPI(
		ctx, o.Client, o.Namespace, o.Factory.Program(), manifests.RequestAPIBackup,
	); err != nil {
		return nil, err
	}

	return o.Submit(ctx, r, o.buildPlan(), "rotate", v1alpha1.Request{Kind: v1alpha1.RequestRotateCertificates})
}

func (o *certificateOptions) buildPlan() *change.Plan {
	p := &change.Plan{
		Title: fmt.Sprintf("Rotate the certificates of %s/%s", o.Namespace, o.Name),
		Level: change.Reversible,
	}
	if o.Instance != nil {
		p.Add("downtime", "none")
		o.planClients(p, o.Instance.Spec.TLS)
		p.Add("undo", "not needed: the old certificates stay valid")

		return p
	}

	planEndpoints(p, o.Group)
	o.planClients(p, o.Group.Spec.TLS)
	p.Add("undo", "not needed: old certificates stay valid until all replicas use the new ones")

	return p
}

func (o *certificateOptions) planClients(p *change.Plan, tls *v1alpha1.TLSSpec) {
	if tls != nil && tls.SecretName != "" {
		p.Add("clients", "keep getting your certificate from Secret %s", tls.SecretName)
		return
	}

	p.Add("clients", "get the new server certificate after the next restart; the CA stays")
}

// planEndpoints says in which order the endpoints change, and what writers and failovers notice of that.
func planEndpoints(p *change.Plan, g *v1alpha1.SQLServerAvailabilityGroup) {
	order := g.ReplicaNames()
	primary := g.Status.PrimaryReplica

	if len(order) == 1 {
		p.Add("downtime", "none")
		return
	}

	slices.Reverse(order)

	if i := slices.Index(order, primary); i >= 0 {
		order = append(slices.Delete(order, i, i+1), primary)
	}

	p.Add("order", "%s: one reconnect each", strings.Join(order, ", "))

	synchronous := 0
	for _, r := range g.Replicas() {
		if cmp.Or(r.AvailabilityMode, v1alpha1.SynchronousCommit) == v1alpha1.SynchronousCommit {
			synchronous++
		}
	}

	switch {
	case synchronous < 2:
		p.Add("downtime", "none")
	case g.NeedsEverySecondary():
		p.Raise(change.Outage)
		p.Add("downtime",
			"commits wait or fail during each reconnect, usually for seconds: they need every synchronous secondary")
	case g.Spec.ClusterType == v1alpha1.ClusterTypeNone:
		p.Raise(change.Outage)
		p.Add("downtime",
			"commits can wait up to 10s during each reconnect: with clusterType NONE a secondary cannot step aside")
	default:
		p.Add("downtime",
			"none for the secondaries; commits can wait or fail for a moment when the primary changes its certificate")

		if synchronous == 2 {
			p.Add("failover", "not possible for some seconds while the only synchronous secondary reconnects")
		}
	}

	if g.Status.Phase != v1alpha1.PhaseHealthy {
		p.Add("start", "when every replica follows the primary; the group is %s now",
			cmp.Or(g.Status.Phase, v1alpha1.PhasePending))
	}
}

func (o *certificateOptions) followRotation(ctx context.Context, r *change.Result, q *v1alpha1.Request) error {
	t := o.StartProgress(r)
	defer t.Stop()
	t.Done("request %s sent", q.ID)

	return o.FollowRequest(ctx, t, q, func(a v1alpha1.LastRequestStatus) (bool, error) {
		r.Result = a.Result

		r.Reason = a.Reason
		r.Message = a.Message
		switch {
		case a.Result == v1alpha1.RequestDone:
			t.Done("%s", a.Message)
			return true, nil
		case a.Result == v1alpha1.RequestCancelled:
			return true, exit.Errorf(
				exit.Conflict, o.Command("status", o.Name, "-v"), "the rotation %s was %s", q.ID, a.Message,
			)
		case a.Result != v1alpha1.RequestRunning:
			return true, exit.Errorf(exit.Unexpected,
				o.Factory.Name()+" explain "+v1alpha1.ReasonCertificateRotationFailed,
				"cannot rotate the certificates of %s: %s",
				o.Name, a.Message)
		case !o.Wait:
			t.Done("accepted; the rotation continues in the background")
			return true, nil
		}

		t.Step("%s", a.Message)

		return false, nil
	})
}
