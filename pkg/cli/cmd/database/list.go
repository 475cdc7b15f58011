package database

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Item is one database.
type Item struct {
	Name string `json:"name"`
	// Replicas that have a copy in the group; empty for a database outside of it.
	Replicas []string `json:"replicas"`
	// Reason is empty when the database is where it belongs.
	Reason  string `json:"reason"`
	Message string `json:"message"`
	// DeclaredBy is the name of its object, "spec.databases", "spec.contained" for the master and msdb of
	// such a group, or empty.
	DeclaredBy string `json:"declaredBy"`
	// Differences are those of its object, such as users without a login.
	Differences []string `json:"differences,omitempty"`
	// Import is set while the database is being imported, and after that has failed.
	Import *status.Import `json:"import,omitempty"`
}

var listCommand = declared.List[Item]{
	What:   "database",
	Kind:   "DatabaseList",
	Short:  "List the databases of a group or instance, and which of them a failover would leave behind",
	Header: []string{"DATABASE", "REPLICAS", "DECLARED BY", "REASON"},
	Row:    func(x Item) []string { return []string{x.Name, strings.Join(x.Replicas, ", "), x.DeclaredBy, x.Reason} },
	None:   "has no databases that are declared or in the group.",
	Items: func(ctx context.Context, c *change.Call) ([]Item, error) {
		all, err := listDatabaseObjects(ctx, c)
		if err != nil {
			return nil, err
		}

		var there []managerapi.Copy
		if c.Instance == nil && c.Group.Status.PrimaryReplica != "" {
			if there, err = fetchCopies(ctx, c); err != nil {
				fmt.Fprintf(c.Streams.ErrOut, "%s cannot ask %s which databases it has: %v\n",
					c.Streams.Mark(iostreams.MarkWarn), c.Group.Status.PrimaryReplica, err)
			}
		}

		found := buildItems(c.View, there, all)
		for _, x := range found {
			for _, text := range x.listWarnings() {
				fmt.Fprintf(c.Streams.ErrOut, "%s %s: %s\n", c.Streams.Mark(iostreams.MarkWarn), x.Name, text)
			}
		}

		return found, nil
	},
}

// listWarnings are what the table has no column for: where a stranded database is, the state of an unusable one, how
// far an import is, and the differences.
func (x Item) listWarnings() []string {
	if x.Import != nil {
		return []string{x.Import.Text()}
	}

	if x.Reason == v1alpha1.ReasonStranded || x.Reason == v1alpha1.ReasonDatabaseUnusable {
		return append([]string{x.Message}, x.Differences...)
	}

	return x.Differences
}

// fetchCopies are those that the primary's instance manager sees.
func fetchCopies(ctx context.Context, c *change.Call) ([]managerapi.Copy, error) {
	config, err := c.Factory.RESTConfig()
	if err != nil {
		return nil, err
	}

	asker, err := cluster.NewManagers(config)
	if err != nil {
		return nil, err
	}

	primary := c.Group.Status.PrimaryReplica
	a := cluster.AskManagers(ctx, asker, c.Namespace, []string{primary})[primary]

	return a.Report.Copies, a.Err
}

// listDatabaseObjects are those of the server's databases.
func listDatabaseObjects(ctx context.Context, c *change.Call) ([]v1alpha1.SQLServerDatabase, error) {
	var all v1alpha1.SQLServerDatabaseList
	err := change.ListObjects(ctx, c.Client, c.Namespace, "databases", &all)

	return slices.DeleteFunc(all.Items, func(x v1alpha1.SQLServerDatabase) bool {
		return x.Spec.ServerRef.Name != c.Name
	}), err
}

// buildItems joins what is declared, what is in the group and what is outside of it, by name.
func buildItems(v server.View, copies []managerapi.Copy, objects []v1alpha1.SQLServerDatabase) []Item {
	var out []Item

	at := func(name string) *Item {
		i := slices.IndexFunc(out, func(x Item) bool { return strings.EqualFold(x.Name, name) })
		if i < 0 {
			out, i = append(out, Item{Name: name, Replicas: []string{}}), len(out)
		}

		return &out[i]
	}
	for _, c := range copies {
		x := at(c.Database)
		if c.Sync != "" {
			x.Replicas = append(x.Replicas, c.Replica)
		}
	}

	if g := v.Group; g != nil {
		for _, d := range g.Status.OutsideDatabases {
			x := at(d.Name)
			x.Reason = d.Reason
			x.Message = d.Message
		}

		for _, d := range g.Spec.Databases {
			at(d.Name).DeclaredBy = "spec.databases"
		}

		if own := ag.Contained(g.Contained()); own != "" {
			at(own.Master()).DeclaredBy = "spec.contained"
			at(own.MSDB()).DeclaredBy = "spec.contained"
		}
	}

	for i := range objects {
		x := at(objects[i].DatabaseName())
		x.DeclaredBy = objects[i].Name

		x.Differences = objects[i].Status.Differences
		x.Import = status.ImportOf(&objects[i])
		if c := meta.FindStatusCondition(objects[i].Status.Conditions, v1alpha1.ConditionReady); c != nil &&
			c.Status != "True" &&
			x.Reason != v1alpha1.ReasonStranded {
			x.Reason = c.Reason
			x.Message = c.Message
		}
	}

	for _, d := range v.UnavailableDatabases() {
		x := at(d.Name)
		x.Reason, x.Message = d.Reason, d.Message()
	}

	slices.SortFunc(out, func(a, b Item) int { return strings.Compare(a.Name, b.Name) })

	if out == nil {
		out = []Item{}
	}

	return out
}
