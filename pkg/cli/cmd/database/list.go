package database

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/declared"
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
	// Copies has an entry for each replica that is known to have a database of this name, also for an instance.
	Copies []Copy `json:"copies"`
	// UnknownOn are the replicas that have not listed their databases.
	UnknownOn []string `json:"unknownOn,omitempty"`

	// object is nil unless a SQLServerDatabase declares the database.
	object *v1alpha1.SQLServerDatabase
	rows   []row
}

// Copy is a database on one replica. What is unknown is empty or null.
type Copy struct {
	Replica       string           `json:"replica"`
	InGroup       bool             `json:"inGroup"`
	State         ag.DatabaseState `json:"state"`
	RecoveryModel string           `json:"recoveryModel"`
	// SizeBytes is the size of the data and log files.
	SizeBytes  *int64      `json:"sizeBytes"`
	LastBackup *LastBackup `json:"lastBackup"`
}

// LastBackup is the newest backup of a database, of any type.
type LastBackup struct {
	// At is when it ended. It is absent if there is no backup.
	At time.Time `json:"at,omitzero"`
	// Limit is set if the operator takes the backups, and cannot restore the database to every moment.
	Limit backup.Limit `json:"limit,omitempty"`
}

// listCommand defines `database list`.
var listCommand = declared.List[Item]{
	Noun:  "database",
	Kind:  "DatabaseList",
	Short: "List the databases of a group or instance, and which of them a failover would leave behind",
	Long: `List the user databases of every replica, with their state, recovery model, size and last backup. That includes restored copies, and the databases that restore --replace has kept.

SIZE counts the data and log files. LAST BACKUP is from the store if the operator takes the backups, and otherwise from msdb. A question mark means that a replica has not told.

If a server has more than ten rows, equal ones are folded into one, with their total size and the oldest of their last backups.`,
	NameOf:       func(item Item) string { return item.Name },
	Header:       listHeader,
	Rows:         tabulate,
	FoldedRows:   tabulateFolded,
	EmptyMessage: "has no known databases.",
	OwnerOf:      func(item *Item) *declared.Owner { return &item.Owner },
	Items:        readItems,
}

// readItems returns the databases of the call's server, and prints the warnings about them.
func readItems(ctx context.Context, call *change.Call) ([]Item, error) {
	objects, err := listDatabaseObjects(ctx, call)
	if err != nil {
		return nil, err
	}

	found, err := takeSurvey(ctx, call)
	if err != nil {
		return nil, err
	}

	mark := call.Streams.Mark(iostreams.MarkWarn)
	for _, text := range found.listWarnings() {
		fmt.Fprintf(call.Streams.ErrOut, "%s %s\n", mark, text)
	}

	items := buildItems(found, objects)
	for _, item := range items {
		for _, text := range item.listWarnings() {
			fmt.Fprintf(call.Streams.ErrOut, "%s %s: %s\n", mark, item.Name, text)
		}
	}

	return items, nil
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

// listDatabaseObjects returns the SQLServerDatabase objects that belong to the server.
func listDatabaseObjects(ctx context.Context, call *change.Call) ([]v1alpha1.SQLServerDatabase, error) {
	var all v1alpha1.SQLServerDatabaseList
	err := change.ListObjects(ctx, call.Client, call.Namespace, "databases", &all)

	return slices.DeleteFunc(all.Items, func(object v1alpha1.SQLServerDatabase) bool {
		return object.Spec.ServerRef.Name != call.Name
	}), err
}
