package database

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// newDatabaseTask returns a task with the names of the database and its group. For an instance, the group is empty.
func newDatabaseTask(db *v1alpha1.SQLServerDatabase, s declared.Server) ag.DatabaseTask {
	t := ag.DatabaseTask{Name: db.DatabaseName()}
	if s.Group != nil {
		t.Group = s.Group.TSQLName()
	}

	return t
}

// isListedInGroupSpec reports whether the group lists the database in spec.databases.
func isListedInGroupSpec(s declared.Server, name string) bool {
	return s.Group != nil &&
		slices.ContainsFunc(s.Group.Spec.Databases, func(x v1alpha1.DatabaseSpec) bool {
			return strings.EqualFold(x.Name, name)
		})
}

// outsideDatabases returns the group's status.outsideDatabases: the databases that are not on every replica.
func outsideDatabases(s declared.Server) []v1alpha1.OutsideDatabase {
	if s.Group == nil {
		return nil
	}

	return s.Group.Status.OutsideDatabases
}

// isMissingOnSomeReplica reports whether the database is among those that outside returns.
func isMissingOnSomeReplica(s declared.Server, name string) bool {
	return slices.ContainsFunc(outsideDatabases(s), func(x v1alpha1.OutsideDatabase) bool {
		return strings.EqualFold(x.Name, name)
	})
}

// isSystemDatabase reports whether the database is the master or msdb of a contained group.
func isSystemDatabase(s declared.Server, name string) bool {
	return ag.Contained(s.Group.Contained()).System(name)
}
