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

// addOptions of one call.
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
		Object: o.findObject,
		Plan:   o.addToPlan,
		Follow: o.waitUntilReady,
	}.Run(ctx, &o.Call, o.login)
}

// findObject finds the login's object, nil when there is none, and says how it must be.
func (o *addOptions) findObject(ctx context.Context) (seen, want *v1alpha1.SQLServerLogin, err error) {
	all, err := declared.Logins(ctx, o.Client, o.Namespace, o.Name)
	if err != nil {
		return nil, nil, err
	}

	seen = declared.LoginNamed(all, o.login)
	if seen != nil {
		want = seen.DeepCopy()
	} else {
		name, own, err := declared.NewName(ctx, &o.Call, &v1alpha1.SQLServerLoginList{}, o.login)
		if err != nil {
			return nil, nil, err
		}

		want = &v1alpha1.SQLServerLogin{
			ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: o.Namespace},
			Spec: v1alpha1.SQLServerLoginSpec{
				ServerRef: v1alpha1.ServerReference{Name: o.Name},
				Name:      own,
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
func (o *addOptions) checkPassword(ctx context.Context, l *v1alpha1.SQLServerLogin) error {
	if l.IsWindows() {
		return nil
	}

	name, key, _ := l.PasswordSecret()
	secret := client.ObjectKey{Namespace: o.Namespace, Name: name}

	return connection.CheckPasswordSecret(ctx, o.Client, o.Streams, secret, key)
}

// addDatabaseRoles adds databases, and roles in each of them, to those that are there.
func addDatabaseRoles(have []v1alpha1.LoginDatabase, databases, roles []string) []v1alpha1.LoginDatabase {
	for _, name := range databases {
		i := slices.IndexFunc(have, func(d v1alpha1.LoginDatabase) bool { return d.Name == name })
		if i < 0 {
			have, i = append(have, v1alpha1.LoginDatabase{Name: name}), len(have)
		}

		for _, r := range roles {
			if !slices.Contains(have[i].Roles, r) {
				have[i].Roles = append(have[i].Roles, r)
			}
		}
	}

	return have
}

func (o *addOptions) addToPlan(r *change.Result, p *change.Plan, l *v1alpha1.SQLServerLogin) {
	if l.LoginName() != o.login {
		p.Add("login", "%s, which differs from %s only in case", l.LoginName(), o.login)
	}

	if access := formatDatabases(l.Spec.Databases); access != "" {
		p.Add("access", "%s", access)
	}

	p.Add("secret", "%s, for the application to connect", l.ConnectionSecretName())
	r.Plan = p.Lines // also when the object cannot be written
}

// waitUntilReady waits until an application can use the login.
func (o *addOptions) waitUntilReady(ctx context.Context, r *change.Result, l *v1alpha1.SQLServerLogin, _ bool) error {
	t := o.StartProgress(r)
	defer t.Stop()

	return change.FollowObject(ctx, &o.Call, t, l, func(now *v1alpha1.SQLServerLogin) (bool, error) {
		ready := change.ReadyOf(now)
		switch {
		case !o.Wait:
			r.Result = change.ResultRunning
			t.Done("object %s is in place; the operator continues in the background", now.Name)

			return true, nil
		case ready == nil:
			t.Step("waiting for the operator to check the login")
		case ready.Status == metav1.ConditionTrue:
			r.Result = change.ResultDone
			r.Message = ready.Message
			t.Done("%s", ready.Message)

			for _, difference := range now.Status.Differences {
				t.Warn("%s", difference)
			}

			t.Done("applications connect with Secret %s, mounted at %s",
				now.ConnectionSecretName(), connection.Bindings+now.ConnectionSecretName())

			return true, nil
		case declared.LoginStuck(ready) != "":
			return true, exit.Errorf(exit.Refused, o.Command("login list", o.Name), "login %s is not ready: %s",
				o.login, ready.Message)
		default:
			t.Step("%s", ready.Message)
		}

		return false, nil
	})
}
