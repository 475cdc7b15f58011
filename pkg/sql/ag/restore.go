package ag

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
)

// RestoreTask creates one database from backups. It never changes a database that it did not create.
//
// The answers are: Running; Refused with obstacles, if nothing was begun; Failed, after everything was
// removed again; and Done. The manager remembers Done and Failed by Identity, also across restarts, so a
// restore happens at most once on a server. It keeps running without requests. After a restart of the
// manager it continues when the task is sent again.
type RestoreTask struct {
	// Identity names the restore for its whole life, for example by the UID of an object. Task.ID is not used for that.
	Identity string        `json:"identity"`
	Source   backup.Source `json:"source"`
	// Name is the name of the new database.
	Name    string         `json:"name"`
	Outcome RestoreOutcome `json:"outcome"`
	// Import is set if the backups are files of another server.
	Import *ImportTask `json:"import,omitempty"`
	// Cancel stops the restore and removes what it has created. Only Identity is needed. A restore that has finished is
	// left as it is, and its answer has the time of that.
	Cancel bool `json:"cancel,omitempty"`
}

// RestoreOutcome says how a restore leaves its database.
type RestoreOutcome string

const (
	// RestoreBeside leaves a copy for inspection: recovered, in SIMPLE recovery, and marked so that it neither joins
	// the group nor gets backups.
	RestoreBeside RestoreOutcome = "Beside"
	// RestoreOrdinary leaves a recovered database like any other.
	RestoreOrdinary RestoreOutcome = "Ordinary"
	// RestoreCopy leaves the database RESTORING, so that it can join the group as a secondary's copy.
	RestoreCopy RestoreOutcome = "Copy"
)

// Restores names the databases of a server that restores have created and that need other treatment than ordinary ones.
type Restores struct {
	// InspectionCopies are the copies for inspection (see [RestoreBeside]), finished or not.
	InspectionCopies []string `json:"beside,omitempty"`
	// Running are the other databases on which a restore, a replacement or a join from the store is still working.
	Running []string `json:"running,omitempty"`
}

// Has reports whether a database is being restored, or is a copy that was restored for inspection. Such a database
// neither joins the group nor gets backups.
func (r Restores) Has(name string) bool {
	return slices.Contains(r.InspectionCopies, name) || slices.Contains(r.Running, name)
}
