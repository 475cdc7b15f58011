package database

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/connection"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// foundDatabase is a database in the inventory of a replica.
type foundDatabase struct {
	managerapi.ListedDatabase
	replica string
}

// search is the result of asking all replicas for one database.
type search struct {
	// kept has the databases that a replacement has kept. There can be several if the primary changed during the swap.
	kept []foundDatabase
	// others has the databases that merely have the name.
	others []foundDatabase
	// failures has an error for each replica that has not answered.
	failures []error
}

// dropKept asks for confirmation, and drops a database that restore --replace has kept.
func (o *dropOptions) dropKept(ctx context.Context, result *change.Result, objects []v1alpha1.SQLServerDatabase) error {
	if isKeptByRunningReplacement(objects, o.database) {
		return o.replacementRunsError()
	}

	found, err := o.searchReplicas(ctx)
	if err != nil {
		return err
	}

	if err := o.checkKept(found); err != nil {
		return err
	}

	admin, err := connection.AsAdmin(ctx, &o.Call)
	if err != nil {
		return err
	}

	plan := o.planDropOfKept(found)
	result.Plan = plan.Lines
	if confirmed, err := o.Propose(ctx, result, plan); !confirmed {
		return err
	}

	o.NoteReason(ctx, o.Object())

	progress := o.StartProgress(result)
	defer progress.Stop()

	for _, database := range found.kept {
		err := admin.Exec(ctx, database.replica, tsql.DropKeptDatabase(database.Name, database.Kept.GUID))
		if err != nil {
			return o.explainFailedDrop(err, database.replica, database.Name,
				"it is in the group, or is no longer the online, read-only database that was kept")
		}

		result.Message = fmt.Sprintf("dropped database %s on %s", backups.Printable(database.Name), database.replica)
		progress.Done("%s", result.Message)
	}

	result.Result = change.ResultDone

	return nil
}

// isKeptByRunningReplacement reports whether a replacement that has not ended keeps its old database under this name.
// A former primary does not know that, because its own part has ended.
func isKeptByRunningReplacement(objects []v1alpha1.SQLServerDatabase, name string) bool {
	for i := range objects {
		object := &objects[i]
		if !object.Replacing() {
			continue
		}

		task := ag.ReplaceTask{
			Source: backup.Source{Database: object.DatabaseName()},
			At:     object.Status.Replacement.RequestedAt.Time,
		}
		if strings.EqualFold(task.KeptName(), name) {
			return true
		}
	}

	return false
}

func (o *dropOptions) replacementRunsError() error {
	return exit.Errorf(exit.Refused, "to watch it: "+o.Command("status", o.Name, "-w"),
		"cannot drop %s: the replacement that keeps it has not ended", backups.Printable(o.database))
}

// searchReplicas asks all replicas whether they have the database, and whether their records say that it was kept.
func (o *dropOptions) searchReplicas(ctx context.Context) (search, error) {
	managers, err := backups.Managers(&o.Call)
	if err != nil {
		return search{}, err
	}

	inventories := managers.AskInventories(ctx, cluster.InventoryQuery{Namespace: o.Namespace, Pods: o.ReplicaNames()})

	var found search
	for _, replica := range o.ReplicaNames() {
		if err := inventories[replica].Err; err != nil {
			found.failures = append(found.failures, fmt.Errorf("cannot ask %s: %w", replica, err))
		}

		database, exists := findByName(inventories[replica].Databases, o.database)
		switch {
		case exists && database.Kept != nil && !database.InGroup:
			found.kept = append(found.kept, foundDatabase{ListedDatabase: database, replica: replica})
		case exists:
			found.others = append(found.others, foundDatabase{ListedDatabase: database, replica: replica})
		}
	}

	return found, nil
}

// findByName returns the database with exactly this name, or else one that has it in another case.
func findByName(databases []managerapi.ListedDatabase, name string) (found managerapi.ListedDatabase, exists bool) {
	for _, database := range databases {
		if database.Name == name {
			return database, true
		}

		if strings.EqualFold(database.Name, name) {
			found, exists = database, true
		}
	}

	return found, exists
}

// checkKept returns an error unless the search has found a kept database that may be dropped.
func (o *dropOptions) checkKept(found search) error {
	name := backups.Printable(o.database)
	listHint := "to see the databases: " + o.Command("database list", o.Name)

	for _, database := range found.kept {
		if !database.Kept.HasEnded {
			return o.replacementRunsError()
		}

		if database.Kept.GUID == "" {
			return exit.Errorf(exit.Refused, o.manualDropHint(database.replica, database.Name),
				"cannot drop %s: %s has no record of the kept database's identity", name, database.replica)
		}
	}

	switch {
	case len(found.kept) > 0:
		return nil
	case len(found.others) > 0:
		hint := listHint
		if other := found.others[0]; !other.InGroup {
			hint = o.manualDropHint(other.replica, other.Name)
		}

		return exit.Errorf(exit.Refused, hint,
			"cannot drop %s: it is neither a restored copy nor a database that restore --replace has kept", name)
	case len(found.failures) > 0:
		return exit.Errorf(exit.Refused, listHint, "cannot find %s: %w", name, errors.Join(found.failures...))
	default:
		return exit.Errorf(exit.NotFound, listHint, "%s has no database %s", o.Name, name)
	}
}

// planDropOfKept returns the plan that drops the kept databases.
func (o *dropOptions) planDropOfKept(found search) *change.Plan {
	first := found.kept[0]
	formerName := backups.Printable(first.Kept.FormerName)
	plan := &change.Plan{
		Title:            fmt.Sprintf("Drop database %s of %s/%s", backups.Printable(first.Name), o.Namespace, o.Name),
		Level:            change.Loss,
		ConfirmationText: first.Name,
	}

	replicas := make([]string, 0, len(found.kept))
	for _, database := range found.kept {
		replicas = append(replicas, database.replica)
	}

	plan.Add("kept", "the former %s, whose replacement was requested at %s, on %s",
		formerName, humanize.RFC3339(first.Kept.RequestedAt), humanize.Names(replicas))
	plan.Add(
		"lost",
		"the last commits in %s before the swap: this database is the only place that has them",
		formerName,
	)

	for _, failure := range found.failures {
		plan.Add("unknown", "%v; a database of that name stays there", failure)
	}

	return plan
}
