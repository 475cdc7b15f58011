package database

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// task returns a task with the names of the database and its group. For an instance, the group is empty.
func task(db *v1alpha1.SQLServerDatabase, s declared.Server) ag.DatabaseTask {
	t := ag.DatabaseTask{Name: db.DatabaseName()}
	if s.Group != nil {
		t.Group = s.Group.TSQLName()
	}

	return t
}

// declares reports whether the group lists the database in spec.databases.
func declares(s declared.Server, name string) bool {
	return s.Group != nil &&
		slices.ContainsFunc(s.Group.Spec.Databases, func(x v1alpha1.DatabaseSpec) bool {
			return strings.EqualFold(x.Name, name)
		})
}

// outside returns the group's status.outsideDatabases: the databases that are not on every replica.
func outside(s declared.Server) []v1alpha1.OutsideDatabase {
	if s.Group == nil {
		return nil
	}

	return s.Group.Status.OutsideDatabases
}

// lacks reports whether the database is among those that outside returns.
func lacks(s declared.Server, name string) bool {
	return slices.ContainsFunc(outside(s), func(x v1alpha1.OutsideDatabase) bool {
		return strings.EqualFold(x.Name, name)
	})
}

// system reports whether the database is the master or msdb of a contained group.
func system(s declared.Server, name string) bool {
	return ag.Contained(s.Group.Contained()).System(name)
}
