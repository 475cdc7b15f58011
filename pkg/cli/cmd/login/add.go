package login

import (
	"context"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/connection"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// addOptions holds the arguments and flags of `login add`.
type addOptions struct {
	change.Call
	login         string
	databases     []string
	roles, grants *rightsFlag
	// access is what the flags give to the login.
	access []v1alpha1.LoginDatabase
}

// Run adds the login.
func (o *addOptions) Run(ctx context.Context) error {
	var err error
	if o.access, err = o.parseAccess(); err != nil {
		return err
	}

	return declared.Add[*v1alpha1.SQLServerLogin]{
		Object:          o.currentAndDesiredLogin,
		Plan:            o.addToPlan,
		WaitForOperator: o.waitUntilReady,
	}.Run(ctx, &o.Call, o.login)
}

// currentAndDesiredLogin returns the SQLServerLogin object of the login as it is now, or nil, and the object as it must
// be with the databases and rights of the flags. For a new login, a name like DOMAIN\name makes it a Windows login.
func (o *addOptions) currentAndDesiredLogin(
	ctx context.Context,
) (current, desired *v1alpha1.SQLServerLogin, err error) {
	logins, err := declared.Logins(ctx, o.Client, o.Namespace, o.Name)
	if err != nil {
		return nil, nil, err
	}

	current = declared.LoginNamed(logins, o.login)
	if current != nil {
		desired = current.DeepCopy()
	} else {
		objectName, specName, err := declared.NewName(ctx, &o.Call, &v1alpha1.SQLServerLoginList{}, o.login)
		if err != nil {
			return nil, nil, err
		}

		desired = &v1alpha1.SQLServerLogin{
			ObjectMeta: metav1.ObjectMeta{Name: objectName, Namespace: o.Namespace},
			Spec: v1alpha1.SQLServerLoginSpec{
				ServerRef: v1alpha1.ServerReference{Name: o.Name},
				Name:      specName,
			},
		}
		if strings.Contains(o.login, `\`) {
			desired.Spec.Type = v1alpha1.LoginWindows
		} else if user, realm, hasRealm := strings.Cut(o.login, "@"); hasRealm {
			domain, _, _ := strings.Cut(strings.ToUpper(realm), ".")
			fmt.Fprintf(o.Streams.ErrOut,
				"%s %s becomes a SQL login with a password; for a Windows account, write DOMAIN\\name, such as %s\n",
				o.Streams.Mark(iostreams.MarkWarn), o.login, advice.Quote(domain+`\`+user))
		}
	}

	desired.Spec.Databases = addAccess(desired.Spec.Databases, o.access)

	return current, desired, o.checkPassword(ctx, desired)
}

// checkPassword returns an error if the password in the login's Secret begins with a byte order mark, which some
// editors add unseen. A Windows login has no password to check.
func (o *addOptions) checkPassword(ctx context.Context, login *v1alpha1.SQLServerLogin) error {
	if login.IsWindows() {
		return nil
	}

	name, key, _ := login.PasswordSecret()
	secret := client.ObjectKey{Namespace: o.Namespace, Name: name}

	return connection.CheckPasswordSecret(ctx, o.Client, o.Streams, secret, key)
}

// addToPlan describes in the plan the login's access and its connection Secret.
func (o *addOptions) addToPlan(result *change.Result, plan *change.Plan, login *v1alpha1.SQLServerLogin) {
	if login.LoginName() != o.login {
		plan.Add("login", "%s, which differs from %s only in case", login.LoginName(), o.login)
	}

	if access := formatDatabases(login.Spec.Databases); access != "" {
		plan.Add("access", "%s", access)
	}

	plan.Add("secret", "%s, for the application to connect", login.ConnectionSecretName())

	// The result has the plan even if the object cannot be written.
	result.Plan = plan.Lines
}

// waitUntilReady waits until an application can use the login. It ignores its last argument, which says whether the
// object existed before the command.
func (o *addOptions) waitUntilReady(
	ctx context.Context,
	result *change.Result,
	login *v1alpha1.SQLServerLogin,
	_ bool,
) error {
	progress := o.StartProgress(result)
	defer progress.Stop()

	// The time limit covers both waits.
	ctx, cancel := o.WithTimeout(ctx)
	defer cancel()

	whyUnconfirmed, err := declared.CheckAgain(ctx, &o.Call, progress, login)
	if err != nil {
		return err
	}

	return change.FollowObject(ctx, &o.Call, progress, login, func(current *v1alpha1.SQLServerLogin) (bool, error) {
		ready := change.ReadyOf(current)
		isReady := ready != nil && ready.Status == metav1.ConditionTrue

		switch {
		case !o.Wait:
			result.Result = change.ResultRunning
			progress.Done("object %s is in place; to see when the login is ready: %s",
				current.Name, o.Command("login list", o.Name))

			return true, nil
		case ready == nil:
			progress.Step("waiting for the operator to check the login")
		case isReady:
			declared.ReportReady(progress, result, ready, whyUnconfirmed)

			for _, difference := range current.Status.Differences {
				progress.Warn("%s", difference)
			}

			progress.Done("applications connect with Secret %s, mounted at %s",
				current.ConnectionSecretName(), connection.Bindings+current.ConnectionSecretName())

			return true, nil
		case declared.WhyLoginIsStuck(ready) != "":
			return true, exit.Errorf(exit.Refused, o.hintIfStuck(current, ready.Reason), "login %s is not ready: %s",
				o.login, ready.Message)
		default:
			progress.Step("%s", ready.Message)
		}

		return false, nil
	})
}

// hintIfStuck returns the next step for a login that is not ready. Repeating the command cannot correct a role that
// SQL Server refuses, because the command only adds rights.
func (o *addOptions) hintIfStuck(login *v1alpha1.SQLServerLogin, reason string) string {
	if reason != v1alpha1.ReasonStatementFailed || len(login.Spec.Databases) == 0 {
		return o.Command("login list", o.Name)
	}

	edit := advice.On(login.Namespace, "sqllogin", login.Name).Edit()

	return "if a role is misspelled, correct it in spec.databases: " + o.Factory.Program().Adopt(edit)
}
