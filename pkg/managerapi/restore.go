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
func ParsePlanQuery(v url.Values) (PlanQuery, error) {
	q := PlanQuery{Archive: v.Get("archive"), Database: v.Get("database"), Name: v.Get("name"), Backup: v.Get("backup")}
	if q.Database == "" || max(len(q.Archive), len(q.Database), len(q.Name), len(q.Backup)) > maxName {
		return q, errors.New("expected a database, and names of at most 128 characters")
	}

	if at := v.Get("at"); at != "" {
		var err error
		if q.At, err = time.Parse(time.RFC3339, at); err != nil {
			return q, fmt.Errorf("expected a time in RFC 3339, got %.40q", at)
		}
	}

	return q, nil
}

func validateRestore(t *ag.RestoreTask) error {
	switch {
	case t == nil || t.Identity == "":
		return errors.New("task: restore.identity is required")
	case t.Cancel:
		return nil
	case t.Import != nil &&
		(t.Name == "" || t.Outcome != ag.RestoreOrdinary || (t.Import.Follow && t.Source.Store == nil)):
		return errors.New("task: restore.import needs restore.name, the outcome Ordinary, and a store to follow")
	case t.Import != nil:
		return nil
	case t.Name == "" || t.Source.Database == "":
		return errors.New("task: restore.name and restore.source.database are required")
	case t.Outcome != ag.RestoreBeside && t.Outcome != ag.RestoreOrdinary && t.Outcome != ag.RestoreCopy:
		return fmt.Errorf("task: restore.outcome %q is unknown", t.Outcome)
	case t.Source.Store != nil && t.Source.Archive == "":
		return errors.New("task: restore.source.archive is required with a store")
	}

	return nil
}

func validateRecover(t *ag.RecoverTask) error {
	switch {
	case t == nil:
		return errors.New("task: recover.step is required")
	case t.Step == ag.RecoverCheck, t.Step == ag.RecoverFinish:
		return nil
	case t.Step != ag.RecoverRestore && t.Step != ag.RecoverCertificates:
		return fmt.Errorf("task: recover.step %q is unknown", t.Step)
	case t.Store == nil || (t.From.Archive == "") == (t.From.Server == ""):
		return errors.New("task: recover.store and one of recover.from.archive and recover.from.server are required")
	}

	return nil
}
