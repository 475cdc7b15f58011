// Package rotate is `kubectl mssql rotate`: replace a secret by a new one.
package rotate

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// New is the command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "rotate",
		Short: "Replace certificates or a password",
		Args:  cobra.NoArgs,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newCertificatesCommand(f, s), newEncryptionCommand(f, s), newPasswordCommand(f, s))

	return cmd
}

// options of one call.
type options struct {
	change.Call
	login string
}

func newPasswordCommand(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &options{Call: change.Call{Factory: f, Streams: s, Verb: "rotate password"}}
	cmd := &cobra.Command{
		Use:   "password NAME [LOGIN]",
		Short: "Give the login of an application or of the operator a new random password",
		Long: `Give the login of an application a new random password, on every replica and in its Secrets.

Open connections stay. New connections with the old password fail until the application reads the connection Secret again:
a mounted Secret is updated within about a minute, environment variables only when the pod restarts.

Without LOGIN, the operator's own login kubectl_mssql gets a new password. Applications notice nothing.`,
		Example: fmt.Sprintf(`  %[1]s rotate password demo web

  # the operator's own login
  %[1]s rotate password demo`, f.Name()),
		Args: arguments.Between(1, 2, "group or instance, login"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			if len(args) == 1 {
				return o.Do(cmd.Context(), &change.Result{Target: operatorLogin}, o.rotateOperatorPassword)
			}

			o.login = args[1]

			return o.Do(cmd.Context(), &change.Result{Target: o.login}, o.rotateLoginPassword)
		},
	}
	o.AddTo(cmd, 5*time.Minute)

	return cmd
}

func (o *options) rotateLoginPassword(ctx context.Context, r *change.Result) error {
	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	l, err := declared.FindLogin(ctx, &o.Call, o.login)
	if err != nil {
		return err
	}

	o.login = l.LoginName() // the argument may be the name of its object
	if err := o.Held(); err != nil {
		return err
	}

	if l.IsWindows() {
		return exit.Errorf(exit.Refused, "change it in Active Directory",
			"cannot choose a password for login %s: it is a Windows login", o.login)
	}

	if secret, key, ours := l.PasswordSecret(); !ours {
		return exit.Errorf(exit.Refused,
			fmt.Sprintf("write the new password into the key %s of Secret %s: the operator then sets it", key, secret),
			"cannot choose a password for login %s: spec.passwordSecretRef names your own Secret", o.login)
	}

	q := pendingRotation(l)
	if q == nil {
		if q, err = o.requestLoginPassword(ctx, r, l); err != nil || q == nil {
			return err
		}
	}

	r.Request = q

	return o.followLoginRotation(ctx, r, l, q.ID)
}

// pendingRotation is a request for a new password that has no final answer yet: it is followed instead of sent again.
func pendingRotation(l *v1alpha1.SQLServerLogin) *v1alpha1.Request {
	if q := server.Request(l); q != nil && q.Kind == v1alpha1.RequestRotate {
		return server.Unanswered(q, l.Status.LastRequest)
	}

	return nil
}

// requestLoginPassword asks and requests; nil without an error after a dry run.
func (o *options) requestLoginPassword(ctx context.Context, r *change.Result, l *v1alpha1.SQLServerLogin) (*v1alpha1.Request, error) {
	p := &change.Plan{
		Title: fmt.Sprintf("New password for login %s of %s/%s", o.login, o.Namespace, o.Name),
		Level: change.Outage,
	}
	p.Add("effect",
		"new connections with the old password fail until the application reads Secret %s again; open ones stay",
		l.ConnectionSecretName())
	p.Add("pods", "those that take the Secret as environment variables must restart")

	return o.Send(r, p, func() v1alpha1.Request {
		return v1alpha1.Request{
			ID:     change.NewID("rotate"),
			Kind:   v1alpha1.RequestRotate,
			Reason: o.Reason,
			At:     o.Now(),
			By:     o.WhoAmI(ctx),
		}
	}, func(q v1alpha1.Request) error { return o.Request(ctx, l, q) })
}

// followLoginRotation waits for the operator's answer.
func (o *options) followLoginRotation(ctx context.Context, r *change.Result, l *v1alpha1.SQLServerLogin, id string) error {
	t := o.StartProgress(r)
	defer t.Stop()
	t.Done("requested %s", id)

	return change.FollowObject(ctx, &o.Call, t, l, func(now *v1alpha1.SQLServerLogin) (bool, error) {
		a := now.Status.LastRequest
		if a == nil || a.ID != id {
			t.Step("waiting for the operator to accept the request")
			return false, nil
		}

		r.Result = a.Result

		r.Reason = a.Reason
		r.Message = a.Message
		if a.Result != v1alpha1.RequestRunning {
			// not earlier: the hint of a watch that ends would name it to cancel, which works for groups only
			r.RequestID = id
		}

		switch {
		case a.Result == v1alpha1.RequestDone:
			t.Done("login %s has a new password, and Secret %s too", o.login, now.ConnectionSecretName())
			return true, nil
		case a.Result != v1alpha1.RequestRunning:
			return true, exit.Errorf(exit.Refused, o.Command("login list", o.Name),
				"cannot change the password of login %s: %s", o.login, a.Message)
		case !o.Wait:
			t.Done("accepted; the operator continues in the background")
			return true, nil
		}

		t.Step("%s", a.Message)

		return false, nil
	})
}
