package database

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Item is one database.
type Item struct {
	declared.Owner
	Name string `json:"name"`
	// Replicas are those that have a copy in the group. The list is empty for a database outside the group.
	Replicas []string `json:"replicas"`
	// OnlyOn are the replicas that have the database for themselves, such as a restored copy, an ignored database, or
	// one that a replacement has kept.
	OnlyOn []string `json:"onlyOn,omitempty"`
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

// listCommand defines `database list`.
var listCommand = declared.List[Item]{
	Noun:   "database",
	Kind:   "DatabaseList",
	Short:  "List the databases of a group or instance, and which of them a failover would leave behind",
	Header: []string{"DATABASE", "REPLICAS", "DECLARED BY", "REASON"},
	Row: func(item Item) []string {
		replicas := slices.Clone(item.Replicas)
		for _, replica := range item.OnlyOn {
			replicas = append(replicas, replica+" (not replicated)")
		}

		return []string{item.Name, strings.Join(replicas, ", "), item.DeclaredBy, item.Reason}
	},
	EmptyMessage: "has no databases that are declared or in the group.",
	OwnerOf:      func(item *Item) *declared.Owner { return &item.Owner },
	Items: func(ctx context.Context, call *change.Call) ([]Item, error) {
		objects, err := listDatabaseObjects(ctx, call)
		if err != nil {
			return nil, err
		}

		var copies []managerapi.Copy
		if call.Instance == nil && call.Group.Status.PrimaryReplica != "" {
			if copies, err = fetchCopies(ctx, call); err != nil {
				fmt.Fprintf(call.Streams.ErrOut, "%s cannot ask %s which databases it has: %v\n",
					call.Streams.Mark(iostreams.MarkWarn), call.Group.Status.PrimaryReplica, err)
			}
		}

		found := buildItems(call.View, copies, objects)
		for _, item := range found {
			for _, text := range item.listWarnings() {
				fmt.Fprintf(call.Streams.ErrOut, "%s %s: %s\n", call.Streams.Mark(iostreams.MarkWarn), item.Name, text)
			}
		}

		return found, nil
	},
}

// listWarnings returns the warnings that `database list` prints about a database, besides its row in the table: the
// progress of an import, why the database is stranded or unusable, and how it differs from its object.
func (item Item) listWarnings() []string {
	if item.Import != nil {
		return []string{item.Import.Text()}
	}

	if item.Reason == v1alpha1.ReasonStranded || item.Reason == v1alpha1.ReasonDatabaseUnusable {
		return append([]string{item.Message}, item.Differences...)
	}

	return item.Differences
}

// fetchCopies returns the database copies that the primary's instance manager sees.
func fetchCopies(ctx context.Context, call *change.Call) ([]managerapi.Copy, error) {
	config, err := call.Factory.RESTConfig()
	if err != nil {
		return nil, err
	}

	managers, err := cluster.NewManagers(config)
	if err != nil {
		return nil, err
	}

	primary := call.Group.Status.PrimaryReplica
	response := cluster.AskManagers(ctx, managers, call.Namespace, []string{primary})[primary]

	return response.Report.Copies, response.Err
}

// listDatabaseObjects returns the SQLServerDatabase objects that belong to the server.
func listDatabaseObjects(ctx context.Context, call *change.Call) ([]v1alpha1.SQLServerDatabase, error) {
	var all v1alpha1.SQLServerDatabaseList
	err := change.ListObjects(ctx, call.Client, call.Namespace, "databases", &all)

	return slices.DeleteFunc(all.Items, func(object v1alpha1.SQLServerDatabase) bool {
		return object.Spec.ServerRef.Name != call.Name
	}), err
}

// buildItems returns the rows of `database list`, sorted by name. It merges the copies that the primary reports, the
// server's spec and status, and the SQLServerDatabase objects. If several of them give a reason for one database, the
// later one wins, except that an object does not replace the reason Stranded (the database is on secondaries only,
// outside the group).
func buildItems(view server.View, copies []managerapi.Copy, objects []v1alpha1.SQLServerDatabase) []Item {
	var items []Item

	// itemFor returns the item of a database, and adds the item if it is missing.
	itemFor := func(name string) *Item {
		i := slices.IndexFunc(items, func(item Item) bool { return strings.EqualFold(item.Name, name) })
		if i < 0 {
			i = len(items)
			items = append(items, Item{Name: name, Replicas: []string{}})
		}

		return &items[i]
	}
	for _, replicaCopy := range copies {
		item := itemFor(replicaCopy.Database)
		// Only a copy with a synchronization state is listed.
		if replicaCopy.Sync != "" {
			item.Replicas = append(item.Replicas, replicaCopy.Replica)
		}
	}

	if group := view.Group; group != nil {
		for _, database := range group.Status.OutsideDatabases {
			item := itemFor(database.Name)
			item.Reason = database.Reason
			item.Message = database.Message
		}

		for _, entry := range group.Status.Unreplicated {
			for _, name := range entry.Databases {
				item := itemFor(name)
				item.OnlyOn = append(item.OnlyOn, entry.Replica)
			}
		}

		for _, database := range group.Spec.Databases {
			itemFor(database.Name).DeclaredBy = "spec.databases"
		}

		if contained := ag.Contained(group.Contained()); contained != "" {
			itemFor(contained.Master()).DeclaredBy = "spec.contained"
			itemFor(contained.MSDB()).DeclaredBy = "spec.contained"
		}
	} else {
		for _, name := range view.Instance.Status.InspectionCopies {
			itemFor(name)
		}
	}

	for i := range objects {
		item := itemFor(objects[i].DatabaseName())
		item.DeclaredBy = objects[i].Name

		item.Differences = objects[i].Status.Differences
		item.Import = status.ImportOf(&objects[i])

		ready := meta.FindStatusCondition(objects[i].Status.Conditions, v1alpha1.ConditionReady)
		if ready != nil && ready.Status != "True" && item.Reason != v1alpha1.ReasonStranded {
			item.Reason = ready.Reason
			item.Message = ready.Message
		}
	}

	for _, database := range view.UnavailableDatabases() {
		item := itemFor(database.Name)
		item.Reason = database.Reason
		item.Message = database.Message()
	}

	slices.SortFunc(items, func(a, b Item) int { return strings.Compare(a.Name, b.Name) })

	if items == nil {
		items = []Item{}
	}

	return items
}
