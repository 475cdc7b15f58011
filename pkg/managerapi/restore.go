package managerapi

import (
	"errors"
	"fmt"
	"net/url"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// PlanQuery asks [PathRestorePlan] what a restore would do.
type PlanQuery struct {
	// Archive is empty for the current one, and At zero for the latest moment.
	Archive, Database string
	At                time.Time
	// Backup is the name of a backup, in the place of At.
	Backup string
	// Name is that of the new database. If it is empty, no name is checked.
	Name string
}

// Values returns the query's form in a URL.
func (q PlanQuery) Values() url.Values {
	v := url.Values{"database": {q.Database}, "archive": {q.Archive}, "name": {q.Name}}
	if q.Backup != "" {
		v.Set("backup", q.Backup)
	}

	if !q.At.IsZero() {
		v.Set("at", q.At.UTC().Format(time.RFC3339Nano))
	}

	return v
}

// maxName is the length in bytes that a name of 128 characters can have.
const maxName = 4 * 128

// ParsePlanQuery is the reverse of [PlanQuery.Values].
func ParsePlanQuery(values url.Values) (PlanQuery, error) {
	query := PlanQuery{
		Archive:  values.Get("archive"),
		Database: values.Get("database"),
		Name:     values.Get("name"),
		Backup:   values.Get("backup"),
	}
	if query.Database == "" ||
		max(len(query.Archive), len(query.Database), len(query.Name), len(query.Backup)) > maxName {
		return query, errors.New("expected a database, and names of at most 128 characters")
	}

	if at := values.Get("at"); at != "" {
		var err error
		if query.At, err = time.Parse(time.RFC3339, at); err != nil {
			return query, fmt.Errorf("expected a time in RFC 3339, got %.40q", at)
		}
	}

	return query, nil
}

// validateRestore returns an error if a task to restore or import one database lacks a required field or has an invalid
// one.
func validateRestore(task *ag.RestoreTask) error {
	switch {
	case task == nil || task.Identity == "":
		return errors.New("task: restore.identity is required")
	case task.Cancel:
		return nil
	case task.Import != nil:
		return validateImport(task)
	case task.Name == "" || task.Source.Database == "":
		return errors.New("task: restore.name and restore.source.database are required")
	case task.Outcome != ag.RestoreBeside && task.Outcome != ag.RestoreOrdinary && task.Outcome != ag.RestoreCopy:
		return fmt.Errorf("task: restore.outcome %q is unknown", task.Outcome)
	case task.Source.Store != nil && task.Source.Archive == "":
		return errors.New("task: restore.source.archive is required with a store")
	}

	return nil
}

func validateImport(task *ag.RestoreTask) error {
	followsWithoutStore := task.Import.Follow && task.Source.Store == nil
	if task.Name == "" || task.Outcome != ag.RestoreOrdinary || followsWithoutStore {
		return errors.New("task: restore.import needs restore.name, the outcome Ordinary, and a store to follow")
	}

	return nil
}

// validateRecover returns an error if a task to restore a whole server has an unknown step, or lacks a field that its
// step needs.
func validateRecover(task *ag.RecoverTask) error {
	switch {
	case task == nil:
		return errors.New("task: recover.step is required")
	case task.Step == ag.RecoverCheck, task.Step == ag.RecoverFinish:
		return nil
	case task.Step != ag.RecoverRestore && task.Step != ag.RecoverCertificates:
		return fmt.Errorf("task: recover.step %q is unknown", task.Step)
	case task.Store != nil && task.Rebuild != nil:
		return nil
	case task.Store == nil || (task.From.Archive == "") == (task.From.Server == ""):
		return errors.New("task: recover.store and one of recover.from.archive and recover.from.server are required")
	}

	return nil
}
