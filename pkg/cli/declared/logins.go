package declared

import (
	"cmp"
	"context"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
)

// Logins lists the logins that are declared for a server, sorted by name. It returns none if the operator
// is too old to have the kind.
func Logins(ctx context.Context, c client.Client, namespace, server string) ([]v1alpha1.SQLServerLogin, error) {
	var all v1alpha1.SQLServerLoginList
	if err := change.ListObjects(ctx, c, namespace, "logins", &all); err != nil {
		return nil, err
	}

	mine := slices.DeleteFunc(all.Items, func(l v1alpha1.SQLServerLogin) bool {
		return l.Spec.ServerRef.Name != server
	})
	slices.SortFunc(mine, func(a, b v1alpha1.SQLServerLogin) int {
		return strings.Compare(a.LoginName(), b.LoginName())
	})

	return mine, nil
}

// LoginNamed finds a login by its name in SQL Server, or returns nil. Like the operator, it ignores case, but it
// prefers an exact match.
func LoginNamed(all []v1alpha1.SQLServerLogin, name string) *v1alpha1.SQLServerLogin {
	if l := firstLogin(all, func(l v1alpha1.SQLServerLogin) bool { return l.LoginName() == name }); l != nil {
		return l
	}

	return firstLogin(all, func(l v1alpha1.SQLServerLogin) bool { return strings.EqualFold(l.LoginName(), name) })
}

func firstLogin(all []v1alpha1.SQLServerLogin, is func(v1alpha1.SQLServerLogin) bool) *v1alpha1.SQLServerLogin {
	if i := slices.IndexFunc(all, is); i >= 0 {
		return &all[i]
	}

	return nil
}

// FindLogin finds a login of the call's server by its name in SQL Server or, failing that, by the name of its object.
// An empty name selects the only login. If no login is selected, it returns an error with a hint.
func FindLogin(ctx context.Context, c *change.Call, name string) (*v1alpha1.SQLServerLogin, error) {
	all, err := Logins(ctx, c.Client, c.Namespace, c.Name)
	if err != nil {
		return nil, err
	}

	names := make([]string, 0, len(all))
	for i := range all {
		names = append(names, all[i].LoginName())
	}

	if name == "" && len(all) == 1 {
		return &all[0], nil
	}

	if l := cmp.Or(LoginNamed(all, name), firstLogin(all, func(l v1alpha1.SQLServerLogin) bool {
		return l.Name == name
	})); name != "" && l != nil {
		return l, nil
	}

	const access = " --database DATABASE --role ROLE"
	switch {
	case name != "" && len(all) > 0:
		return nil, exit.Errorf(exit.NotFound, "logins: "+strings.Join(names, ", "), "%s has no declared login %s",
			c.Name, name)
	case name != "":
		return nil, exit.Errorf(exit.NotFound, c.Command("login add", c.Name, name)+access,
			"%s has no declared login %s", c.Name, name)
	case len(all) == 0:
		return nil, exit.Errorf(exit.NotFound, c.Command("login add", c.Name, "LOGIN")+access,
			"%s has no declared login for applications", c.Name)
	}

	return nil, exit.Errorf(exit.Usage, "logins: "+strings.Join(names, ", "),
		"%s has %d logins: choose one with --login", c.Name, len(all))
}

// inProgressReasons lists the reasons for which a login is not ready yet but needs no action from the user.
var inProgressReasons = []string{"LoginInProgress", "WaitingForDatabase"}

// LoginStuck returns why a login cannot become ready without the user's action. It returns "" if the
// login is ready or in progress.
func LoginStuck(ready *metav1.Condition) string {
	if ready == nil || ready.Status != metav1.ConditionFalse || slices.Contains(inProgressReasons, ready.Reason) {
		return ""
	}

	return ready.Message
}
