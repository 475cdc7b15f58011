package login

import (
	"cmp"
	"context"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/declared"
)

// Item is one login.
type Item struct {
	Name string `json:"name"`
	// DeclaredBy is the name of its object.
	DeclaredBy string `json:"declaredBy"`
	// Databases are the declared ones, and Rights is spec.rights.
	Databases []v1alpha1.LoginDatabase `json:"databases"`
	Rights    v1alpha1.LoginRights     `json:"rights"`
	// ActualDatabases are those in which the login has a user, with its roles; nil while they are not known.
	ActualDatabases []v1alpha1.LoginDatabase `json:"actualDatabases"`
	// Secret that applications mount; empty before the login can be used.
	Secret string `json:"secret"`
	Ready  bool   `json:"ready"`
	// Reason and Message are empty when it is ready.
	Reason  string `json:"reason"`
	Message string `json:"message"`
}

var listCommand = declared.List[Item]{
	What:   "login",
	Kind:   "LoginList",
	Short:  "List the declared logins of a group or instance, with their databases and connection Secrets",
	Header: []string{"LOGIN", "DATABASES", "SECRET", "REASON"},
	Row:    func(x Item) []string { return []string{x.Name, x.describeAccess(), x.Secret, x.Reason} },
	None:   "has no declared logins. Logins that were created with T-SQL are not listed.",
	Items: func(ctx context.Context, c *change.Call) ([]Item, error) {
		all, err := declared.Logins(ctx, c.Client, c.Namespace, c.Name)
		out := make([]Item, 0, len(all))
		for i := range all {
			out = append(out, newItem(&all[i]))
		}

		return out, err
	},
}

func newItem(l *v1alpha1.SQLServerLogin) Item {
	x := Item{
		Name:       l.LoginName(),
		DeclaredBy: l.Name,
		Databases:  l.Spec.Databases,
		Rights:     cmp.Or(l.Spec.Rights, v1alpha1.RightsAdditive),
	}
	if x.Databases == nil {
		x.Databases = []v1alpha1.LoginDatabase{}
	}

	if r := l.Status.Rights; r != nil && r.Known {
		x.ActualDatabases = make([]v1alpha1.LoginDatabase, 0, len(r.Databases))
		for _, d := range r.Databases {
			x.ActualDatabases = append(x.ActualDatabases, v1alpha1.LoginDatabase(d))
		}
	}

	if b := l.Status.Binding; b != nil {
		x.Secret = b.Name
	}

	switch r := change.ReadyOf(l); {
	case r == nil:
		x.Reason = "NotChecked"
		x.Message = "the operator has not checked the login yet"
	case r.Status == "True":
		x.Ready = true
	default:
		x.Reason = r.Reason
		x.Message = r.Message
	}

	return x
}

// describeAccess is what the login really has. Where that is not known, it is what the login should have,
// marked as such.
func (x Item) describeAccess() string {
	if x.ActualDatabases == nil && len(x.Databases) > 0 {
		return "declared: " + formatDatabases(x.Databases)
	}

	return formatDatabases(x.ActualDatabases)
}

// formatDatabases is "orders (db_datareader, db_datawriter), crm".
func formatDatabases(all []v1alpha1.LoginDatabase) string {
	out := make([]string, 0, len(all))
	for _, d := range all {
		text := d.Name
		if len(d.Roles) > 0 {
			text += " (" + strings.Join(d.Roles, ", ") + ")"
		}

		out = append(out, text)
	}

	return strings.Join(out, ", ")
}
