package login

import (
	"context"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/declared"
)

// Item is one login.
type Item struct {
	declared.Owner
	Name string `json:"name"`
	// DeclaredBy is the name of its object.
	DeclaredBy string `json:"declaredBy"`
	// Databases are the declared ones, and Rights is spec.rights.
	Databases []v1alpha1.LoginDatabase `json:"databases"`
	Rights    v1alpha1.LoginRights     `json:"rights"`
	// ActualDatabases are those in which the login has a user, with its roles; nil while they are not known.
	ActualDatabases []v1alpha1.LoginDatabase `json:"actualDatabases"`
	// Secret is the one that applications mount. It is empty before the login can be used.
	Secret string `json:"secret"`
	Ready  bool   `json:"ready"`
	// Reason and Message are empty when it is ready, unless grants wait for a schema.
	Reason  string `json:"reason"`
	Message string `json:"message"`
	// Differences say how the login differs from its spec.
	Differences []string `json:"differences,omitempty"`
}

// listCommand defines `login list`.
var listCommand = declared.List[Item]{
	Noun:         "login",
	Kind:         "LoginList",
	Short:        "List the declared logins of a group or instance, with their databases and connection Secrets",
	Header:       []string{"LOGIN", "DATABASES", "SECRET", "REASON"},
	Rows:         tabulate,
	NameOf:       func(item Item) string { return item.Name },
	EmptyMessage: "has no declared logins. Logins that were created with T-SQL are not listed.",
	OwnerOf:      func(item *Item) *declared.Owner { return &item.Owner },
	Items: func(ctx context.Context, call *change.Call) ([]Item, error) {
		all, err := declared.Logins(ctx, call.Client, call.Namespace, call.Name)
		items := make([]Item, 0, len(all))
		for i := range all {
			items = append(items, newItem(&all[i]))
		}

		return items, err
	},
}

// tabulate returns one row for each login.
func tabulate(items []Item) [][]string {
	rows := make([][]string, 0, len(items))
	for _, item := range items {
		if item.Reason == "" && len(item.Differences) > 0 {
			item.Reason = "differs from the spec (see -o yaml)"
		}

		rows = append(rows, []string{item.Name, item.describeAccess(), item.Secret, item.Reason})
	}

	return rows
}

// warningReasons are the reasons of a login that is ready, but can still fail its user.
var warningReasons = []string{v1alpha1.ReasonWaitingForSchema, v1alpha1.ReasonInvisibleCharacter}

// newItem converts a SQLServerLogin to its entry in `login list`: the declared and the actual access, the connection
// Secret, and whether the login is ready.
func newItem(login *v1alpha1.SQLServerLogin) Item {
	item := Item{
		Name:        login.LoginName(),
		DeclaredBy:  login.Name,
		Databases:   login.Spec.Databases,
		Rights:      login.EffectiveRights(),
		Differences: login.Status.Differences,
	}
	if item.Databases == nil {
		item.Databases = []v1alpha1.LoginDatabase{}
	}

	if rights := login.Status.Rights; rights != nil && rights.Known {
		item.ActualDatabases = make([]v1alpha1.LoginDatabase, 0, len(rights.Databases))
		for _, database := range rights.Databases {
			item.ActualDatabases = append(item.ActualDatabases, v1alpha1.LoginDatabase(database))
		}
	}

	if binding := login.Status.Binding; binding != nil {
		item.Secret = binding.Name
	}

	switch ready := change.ReadyOf(login); {
	case ready == nil:
		item.Reason = "NotChecked"
		item.Message = "the operator has not checked the login yet"
	case ready.Status == "True" && !slices.Contains(warningReasons, ready.Reason):
		item.Ready = true
	default:
		item.Ready = ready.Status == "True"
		item.Reason = ready.Reason
		item.Message = ready.Message
	}

	return item
}

// describeAccess returns the databases and roles that the login really has. If those are unknown, it returns the
// declared ones, marked as such.
func (item Item) describeAccess() string {
	if item.ActualDatabases == nil && len(item.Databases) > 0 {
		return "declared: " + formatDatabases(item.Databases)
	}

	return formatDatabases(item.ActualDatabases)
}

// formatDatabases returns a text such as "orders (db_datareader, EXECUTE:app), crm".
func formatDatabases(databases []v1alpha1.LoginDatabase) string {
	texts := make([]string, 0, len(databases))
	for _, database := range databases {
		text := database.Name
		if rights := slices.Concat(database.Roles, formatGrants(database.Grants)); len(rights) > 0 {
			text += " (" + strings.Join(rights, ", ") + ")"
		}

		texts = append(texts, text)
	}

	return strings.Join(texts, ", ")
}
