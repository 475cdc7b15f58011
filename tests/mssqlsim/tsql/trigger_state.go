package tsql

import (
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/errs"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql/parse"
)

// switchTrigger enables or disables DDL triggers of the current database. That fires no trigger.
func (ex *exec) switchTrigger(s *parse.SwitchTriggerStmt) error {
	return ex.ddl(func() error {
		db, _ := ex.in.CurrentDatabase(ex.s.id)

		all, err := ex.in.DatabaseTriggers(ex.hst, ex.s.id, db)
		if err != nil {
			return err
		}

		permitted := ex.in.DatabasePermitted(ex.s.id, db, 0, "ALTER")
		found := s.Name == ""
		for _, m := range all {
			if permitted && (s.Name == "" || equalName(m.Name, s.Name)) {
				next := *m
				next.Disabled = !s.Enable
				found = true

				if _, err := ex.in.PutModule(ex.hst, ex.s.id, db, next); err != nil {
					return err
				}
			}
		}

		if !permitted || !found {
			return errs.New(1088, 16, 119,
				"Cannot find the object \"%s\" because it does not exist or you do not have permissions.", s.Name)
		}

		return nil
	})
}
