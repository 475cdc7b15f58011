package database

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// survey is what the replicas of a server have said about their databases.
type survey struct {
	server.View
	// primary is empty if the status names none.
	primary     string
	inventories map[string]cluster.InventoryAnswer
	reports     map[string]cluster.Answer
	// now is the time by which the ages of backups are counted. It is from an instance manager's clock if possible.
	now time.Time
}

// takeSurvey sends two requests to each replica, all at once: for its inventory and for its report.
func takeSurvey(ctx context.Context, call *change.Call) (survey, error) {
	managers, err := backups.Managers(call)
	if err != nil {
		return survey{}, err
	}

	s := survey{View: call.View, now: call.Factory.Clock().Now()}
	s.primary, _ = call.PrimaryAndEpoch()
	pods := call.ReplicaNames()

	var wg sync.WaitGroup
	wg.Go(func() { s.reports = cluster.AskManagers(ctx, managers, call.Namespace, pods) })
	s.inventories = managers.AskInventories(ctx, cluster.InventoryQuery{
		Namespace:   call.Namespace,
		Pods:        pods,
		WithHistory: !s.operatorTakesBackups(),
	})
	wg.Wait()

	s.now = cmp.Or(s.reports[s.primary].Report.Now, s.now)

	return s, nil
}

func (s survey) operatorTakesBackups() bool { return s.ServerSpec().Backup.Managed() }

// hasListed reports whether a replica has listed its databases.
func (s survey) hasListed(replica string) bool {
	inventory, wasAsked := s.inventories[replica]
	return wasAsked && inventory.Err == nil
}

// silentReplicas returns the replicas that have not listed their databases.
func (s survey) silentReplicas() []string { return slices.DeleteFunc(s.ReplicaNames(), s.hasListed) }

// isWitness reports whether a replica is meant to have no copy of the group's databases.
func (s survey) isWitness(replica string) bool {
	if s.Group == nil {
		return false
	}

	specs := s.Group.Replicas()
	i := slices.Index(s.ReplicaNames(), replica)

	return i >= 0 && i < len(specs) && specs[i].AvailabilityMode == v1alpha1.ConfigurationOnly
}

// listWarnings says what the list lacks, with at most one warning for each replica.
func (s survey) listWarnings() []string {
	var warnings []string

	for _, replica := range s.ReplicaNames() {
		inventory, reportErr := s.inventories[replica], s.reports[replica].Err

		switch {
		case inventory.Err != nil:
			warnings = append(
				warnings,
				fmt.Sprintf("cannot ask %s which databases it has, so the list may lack some: %v",
					replica, inventory.Err),
			)
		case inventory.HistoryProblem != "":
			warnings = append(warnings, fmt.Sprintf("cannot read the backup history of %s: %s",
				replica, inventory.HistoryProblem))
		case reportErr != nil && s.operatorTakesBackups():
			warnings = append(warnings, fmt.Sprintf("cannot ask %s for its backups: %v", replica, reportErr))
		}
	}

	return warnings
}

// findDatabase returns the database with exactly this name in a replica's inventory.
func (s survey) findDatabase(replica, name string) (managerapi.ListedDatabase, bool) {
	for _, database := range s.inventories[replica].Databases {
		if database.Name == name {
			return database, true
		}
	}

	return managerapi.ListedDatabase{}, false
}

// findLastBackup returns the newest backup of a database, or nil if that is unknown. All copies in the group have the
// same one.
func (s survey) findLastBackup(name string, of Copy) *LastBackup {
	switch {
	case s.operatorTakesBackups() && of.InGroup:
		return s.lastBackupInStore(name, s.primary, of.InGroup)
	case s.operatorTakesBackups():
		return s.lastBackupInStore(name, of.Replica, of.InGroup)
	case of.InGroup:
		return s.lastBackupInHistory(name, slices.DeleteFunc(s.ReplicaNames(), s.isWitness), of.InGroup)
	default:
		return s.lastBackupInHistory(name, []string{of.Replica}, of.InGroup)
	}
}

// lastBackupInStore returns the newest backup in the store, as the replica that takes the backups reports it.
func (s survey) lastBackupInStore(name, replica string, inGroup bool) *LastBackup {
	for _, entry := range s.reports[replica].Report.Restorable {
		// An entry with a replica is about that server's own database, and not about the group's.
		if entry.Database != name || (inGroup && entry.Replica != "") {
			continue
		}

		if entry.Limit == backup.LimitUnread {
			return nil
		}

		return &LastBackup{At: entry.LastBackup, Limit: entry.Limit}
	}

	return nil
}

// lastBackupInHistory returns the newest backup that the msdb of one of the replicas records. That there is none is
// known only if all of them have answered.
func (s survey) lastBackupInHistory(name string, replicas []string, inGroup bool) *LastBackup {
	var newest time.Time
	isComplete := true

	for _, replica := range replicas {
		if !s.hasListed(replica) || s.inventories[replica].HistoryProblem != "" {
			isComplete = false
		}

		database, found := s.findDatabase(replica, name)
		if found && database.InGroup == inGroup && database.LastBackup.After(newest) {
			newest = database.LastBackup
		}
	}

	if newest.IsZero() && !isComplete {
		return nil
	}

	return &LastBackup{At: newest}
}
