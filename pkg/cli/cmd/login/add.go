package login

import (
	"context"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/connection"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// addOptions holds the arguments and flags of `login add`.
type addOptions struct {
	change.Call
	login            string
	databases, roles []string
}

// Run adds the login.
func (o *addOptions) Run(ctx context.Context) error {
	if len(o.roles) > 0 && len(o.databases) == 0 {
		return exit.Errorf(exit.Usage, "add --database DATABASE", "--role needs --database: roles belong to databases")
	}

	return declared.Add[*v1alpha1.SQLServerLogin]{
		Object:          o.findObject,
		Plan:            o.addToPlan,
		WaitForOperator: o.waitUntilReady,
	}.Run(ctx, &o.Call, o.login)
}

// findObject returns the login's SQLServerLogin as it is (seen, nil if there is none) and as it must be (want).
func (o *addOptions) findObject(ctx context.Context) (seen, want *v1alpha1.SQLServerLogin, err error) {
	logins, err := declared.Logins(ctx, o.Client, o.Namespace, o.Name)
	if err != nil {
		return nil, nil, err
	}

	seen = declared.LoginNamed(logins, o.login)
	if seen != nil {
		want = seen.DeepCopy()
	} else {
		objectName, specName, err := declared.NewName(ctx, &o.Call, &v1alpha1.SQLServerLoginList{}, o.login)
		if err != nil {
			return nil, nil, err
		}

		want = &v1alpha1.SQLServerLogin{
			ObjectMeta: metav1.ObjectMeta{Name: objectName, Namespace: o.Namespace},
			Spec: v1alpha1.SQLServerLoginSpec{
				ServerRef: v1alpha1.ServerReference{Name: o.Name},
				Name:      specName,
				Rights:    v1alpha1.RightsExact,
			},
		}
		if strings.Contains(o.login, `\`) {
			want.Spec.Type = v1alpha1.LoginWindows
		} else if user, realm, has := strings.Cut(o.login, "@"); has {
			domain, _, _ := strings.Cut(strings.ToUpper(realm), ".")
			fmt.Fprintf(o.Streams.ErrOut,
				"%s %s becomes a SQL login with a password; for a Windows account, write DOMAIN\\name, such as %s\n",
				o.Streams.Mark(iostreams.MarkWarn), o.login, advice.Quote(domain+`\`+user))
		}
	}

	want.Spec.Databases = addDatabaseRoles(want.Spec.Databases, o.databases, o.roles)

	return seen, want, o.checkPassword(ctx, want)
}

// checkPassword refuses a password with a byte order mark in the Secret that the login uses, or is going to use.
func (o *addOptions) checkPassword(ctx context.Context, login *v1alpha1.SQLServerLogin) error {
	if login.IsWindows() {
		return nil
	}

	name, key, _ := login.PasswordSecret()
	secret := client.ObjectKey{Namespace: o.Namespace, Name: name}

	return connection.CheckPasswordSecret(ctx, o.Client, o.Streams, secret, key)
}

// addDatabaseRoles returns access with the missing databases added, and with the roles added in each of
// those databases.
func addDatabaseRoles(access []v1alpha1.LoginDatabase, databases, roles []string) []v1alpha1.LoginDatabase {
	for _, name := range databases {
		i := slices.IndexFunc(access, func(d v1alpha1.LoginDatabase) bool { return d.Name == name })
		if i < 0 {
			i = len(access)
			access = append(access, v1alpha1.LoginDatabase{Name: name})
		}

		for _, role := range roles {
			if !slices.Contains(access[i].Roles, role) {
				access[i].Roles = append(access[i].Roles, role)
			}
		}
	}

	return access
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

// waitUntilReady waits until an application can use the login.
func (o *addOptions) waitUntilReady(
	ctx context.Context,
	result *change.Result,
	login *v1alpha1.SQLServerLogin,
	_ bool,
) error {
	progress := o.StartProgress(result)
	defer progress.Stop()

	return change.FollowObject(ctx, &o.Call, progress, login, func(current *v1alpha1.SQLServerLogin) (bool, error) {
		ready := change.ReadyOf(current)
		switch {
		case !o.Wait:
			result.Result = change.ResultRunning
			progress.Done("object %s is in place; the operator continues in the background", current.Name)

			return true, nil
		case ready == nil:
			progress.Step("waiting for the operator to check the login")
		case ready.Status == metav1.ConditionTrue:
			result.Result = change.ResultDone
			result.Message = ready.Message
			progress.Done("%s", ready.Message)

			for _, difference := range current.Status.Differences {
				progress.Warn("%s", difference)
			}

			progress.Done("applications connect with Secret %s, mounted at %s",
				current.ConnectionSecretName(), connection.Bindings+current.ConnectionSecretName())

			return true, nil
		case declared.WhyLoginIsStuck(ready) != "":
			return true, exit.Errorf(exit.Refused, o.Command("login list", o.Name), "login %s is not ready: %s",
				o.login, ready.Message)
		default:
			progress.Step("%s", ready.Message)
		}

		return false, nil
	})
}
