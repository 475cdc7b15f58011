package sql

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

// PasswordVariable is where scripts put the password. It replaces that of sa, too.
const PasswordVariable = "MSSQL_PASSWORD"

// loginFailureHint is the way in where the server refuses sa: people disable it, rename it, or give
// it a password that is not in its Secret.
func (o *Options) loginFailureHint(secret string, err error) string {
	e := mssql.AsError(err)
	if e.Has(msgCannotOpenDefaultDatabase) {
		return "the default database of the login is unavailable on this replica: add -d master"
	}

	if e.Has(msgLoginDisabled) && o.Login == "sa" && o.loginDatabase() != "" {
		return o.enableContainedSAHint()
	}

	if hint := o.containedLoginHint(e); hint != "" &&
		(o.Login != "sa" || (o.loginDatabase() != "" && o.Getenv(PasswordVariable) == "")) {
		return hint
	}

	if o.Login != "sa" || e.Kind != ag.ErrLogin {
		return ""
	}

	other := "use another login: " + o.Factory.Program().Command("sql", o.Name, "--login", "NAME")
	if e.Has(18456) && o.Getenv(PasswordVariable) != "" {
		return fmt.Sprintf("the password came from %s: unset it to use the one in Secret %s", PasswordVariable, secret)
	}

	if e.Has(18456) {
		return fmt.Sprintf("sa was renamed, or its password is not the one in Secret %s; %s", secret, other)
	}

	return other
}

const msgLoginDisabled = 18470

// enableContainedSAHint is the way back into a contained group, whose sa the operator disables with the server's
// and never enables.
func (o *Options) enableContainedSAHint() string {
	p := o.Factory.Program()
	namespace, _, _ := o.Factory.Namespace() // the group was found in it
	read := p.Kubectl("get secret %s -n %s -o jsonpath='{.data.%s}'",
		v1alpha1.MachineKeySecretName(o.Name), namespace, v1alpha1.MachineKeyLoginEntry)

	return fmt.Sprintf(
		`sa is disabled inside the contained group. Use another --login, or enable the server's sa with --outside and then run: %s="$(%s | base64 -d)" %s`,
		PasswordVariable,
		read,
		p.Command("sql", o.Name, "--login", ag.InsideLogin, "-Q", tsql.EnableSAManually),
	)
}

// readPassword of every login comes from the environment, if it is there; or else that of sa from the Secret, and of
// another login from the terminal.
func (o *Options) readPassword(ctx context.Context, c client.Client, ns, secret, key string) (string, error) {
	if v := o.Getenv(PasswordVariable); v != "" {
		ui.WarnOfPasswordFlaw(o.Streams, PasswordVariable, v)
		return v, nil
	}

	if o.Login == "sa" {
		var s corev1.Secret
		if err := c.Get(ctx, client.ObjectKey{Namespace: ns, Name: secret}, &s); err != nil {
			return "", fmt.Errorf("read the password of sa from Secret %s: %w", secret, err)
		}

		v, ok := s.Data[key]
		if !ok {
			return "", exit.Errorf(exit.NotFound, "", "Secret %s has no key %s", secret, key)
		}

		return textfile.SharedPassword(v), nil
	}

	return ui.Password(o.Streams, o.Login, PasswordVariable)
}
