package database

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// task names the database and its group. An instance has none.
func task(db *v1alpha1.SQLServerDatabase, s declared.Server) ag.DatabaseTask {
	t := ag.DatabaseTask{Name: db.DatabaseName()}
	if s.Group != nil {
		t.Group = s.Group.TSQLName()
	}
	return t
}

// declares tells whether the group names the database in spec.databases.
func declares(s declared.Server, name string) bool {
	return s.Group != nil && slices.ContainsFunc(s.Group.Spec.Databases, func(x v1alpha1.DatabaseSpec) bool { return strings.EqualFold(x.Name, name) })
}

// outside is what the group says of databases that are not on every replica.
func outside(s declared.Server) []v1alpha1.OutsideDatabase {
	if s.Group == nil {
		return nil
	}
	return s.Group.Status.OutsideDatabases
}

// lacks tells whether the database is one of them.
func lacks(s declared.Server, name string) bool {
	return slices.ContainsFunc(outside(s), func(x v1alpha1.OutsideDatabase) bool { return strings.EqualFold(x.Name, name) })
}
