package rotate

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/installation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// operatorLogin is the login with which operator and plugin work on the servers.
const operatorLogin = "kubectl_mssql"

// rotateOperatorPassword gives the operator's login a new password, or follows a rotation that is in progress.
func (o *options) rotateOperatorPassword(ctx context.Context, r *change.Result) error {
	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	if err := o.Held(); err != nil {
		return err
	}

	q, err := o.Attach(func(p *v1alpha1.Request) bool { return p.Kind == v1alpha1.RequestRotatePassword })
	begun := q != nil || o.Status().PasswordRotation != nil
	switch {
	case err != nil:
		return err
	case begun && o.Dry():
		r.Result = change.ResultAlreadySo
		r.Message = "a rotation is already in progress"
		t := o.StartProgress(r)
		defer t.Stop()
		t.Done("%s", r.Message)

		return nil
	case !begun:
		if q, err = o.requestOperatorPassword(ctx, r); err != nil || q == nil {
			return err
		}
	}

	t := o.StartProgress(r)
	defer t.Stop()

	if q == nil {
		t.Warn("a rotation is already in progress: following it instead of starting another")
	} else if err := o.awaitAnswer(ctx, t, r, q); err != nil {
		return err
	}

	return o.awaitServers(ctx, t, r)
}

// requestOperatorPassword shows the plan and writes the request. It returns nil without an error after a dry run.
func (o *options) requestOperatorPassword(ctx context.Context, r *change.Result) (*v1alpha1.Request, error) {
	if err := installation.RequireRequestAPI(
		ctx, o.Client, o.Namespace, o.Factory.Program(), manifests.RequestAPIBackup,
	); err != nil {
		return nil, err
	}

	p := &change.Plan{
		Title: fmt.Sprintf("New password for the operator's login %s of %s/%s", operatorLogin, o.Namespace, o.Name),
		Level: change.Reversible,
	}
	p.Add("effect", "Secret %s gets a new password, and each server within about two minutes",
		v1alpha1.OperatorSecretName(o.Name))
	p.Add("downtime", "none; no data is lost, and the logins of applications stay as they are")
	p.Add("undo", "not needed: the operator keeps the old password until every server has the new one")

	return o.Submit(ctx, r, p, "rotate", v1alpha1.Request{Kind: v1alpha1.RequestRotatePassword})
}

// awaitAnswer waits until the operator has written the new password into the Secret.
func (o *options) awaitAnswer(ctx context.Context, t *change.Progress, r *change.Result, q *v1alpha1.Request) error {
	r.Request = q
	t.Done("request %s sent", q.ID)

	return o.FollowRequest(ctx, t, q, func(a v1alpha1.LastRequestStatus) (bool, error) {
		r.Result = a.Result

		r.Reason = a.Reason
		r.Message = a.Message
		if a.Result != v1alpha1.RequestDone {
			return true, exit.Errorf(exit.Refused, o.Command("status", o.Name), "cannot change the password of %s: %s",
				operatorLogin, cmp.Or(a.Message, a.Result))
		}

		t.Done("Secret %s has the new password", v1alpha1.OperatorSecretName(o.Name))

		return true, nil
	})
}

// awaitServers waits until every server has the new password. Other requests, such as a failover, can run meanwhile.
func (o *options) awaitServers(ctx context.Context, t *change.Progress, r *change.Result) error {
	return o.FollowServer(ctx, t, func(s server.View) (bool, error) {
		p := s.Status().PasswordRotation
		if p == nil {
			r.Result = v1alpha1.RequestDone
			r.Message = "every server has the new password of " + operatorLogin
			t.Done("%s", r.Message)

			return true, nil
		}

		r.Result = v1alpha1.RequestRunning
		r.Message = "waiting for " + strings.Join(p.WaitingFor, ", ") +
			" to set the new password; a stopped or fenced server sets it when it starts"

		if !o.Wait {
			t.Done("accepted; the operator continues in the background")
			return true, nil
		}

		t.Step("%s", r.Message)

		return false, nil
	})
}
