//go:build linux

package volume

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// RestoreNote ties a database to the restore that creates it. It is on the disk before the first RESTORE statement.
type RestoreNote struct {
	Identity string            `json:"identity" keep:"id"`
	Name     string            `json:"name"`
	Outcome  ag.RestoreOutcome `json:"outcome"`
	// Files are the paths of the files that the full backup creates, the database's first file first.
	Files []string `json:"files,omitempty"`
	// Source is the database whose backups are read. Simple is true if that was in SIMPLE recovery.
	Source string `json:"source,omitempty"`
	Simple bool   `json:"simple,omitempty"`
	// Broker says whether it had Service Broker on, if that is known.
	Broker *bool `json:"broker,omitempty"`

	// Digest covers the IDs of the first Steps sets of the plan. The database contains no other set, so any plan that
	// begins with them can continue.
	Steps  int    `json:"steps,omitempty"`
	Digest string `json:"digest,omitempty"`
	// DataSteps counts the full and differential backups that are applied. SQL Server knows which logs are.
	DataSteps int `json:"dataSteps,omitempty"`
	// Tries counts the attempts that began at the step Position.
	Position int `json:"position,omitempty"`
	Tries    int `json:"tries,omitempty"`
	// Following is set instead of Steps and Digest for a restore that takes each new backup.
	Following Following `json:"following,omitzero"`
	// Complete is true once all backups are applied. From then on the restore cannot be canceled.
	Complete bool `json:"complete,omitempty"`

	// Ended is when the restore finished, or when it had failed and left nothing behind.
	Ended   time.Time            `json:"ended,omitzero"`
	Failure *ag.Error            `json:"failure,omitempty"`
	Report  backup.RestoreReport `json:"report,omitzero"`
	// Marked is true if the database got the extended property of a copy to look at. Released is true
	// once it is no such copy.
	Marked   bool `json:"marked,omitempty"`
	Released bool `json:"released,omitempty"`
}

// Following is where a database stands that takes each new backup.
type Following struct {
	// Position is nil until the full backup is applied. Applying is a set of which the database can contain any part.
	Position *chain.Position `json:"position,omitempty"`
	Applying *chain.Set      `json:"applying,omitempty"`
	// Restarts counts how often the database was created again.
	Restarts int `json:"restarts,omitempty"`
}

// Beside reports whether the note's database is a copy to look at.
func (n RestoreNote) Beside() bool {
	return n.Outcome == ag.RestoreBeside && !n.Released && n.Failure == nil
}

// RestoreNotes are the notes of one server.
type RestoreNotes []RestoreNote

// Names returns the databases that must be left alone.
func (notes RestoreNotes) Names() (r ag.Restores) {
	for _, n := range notes {
		switch {
		case n.Beside():
			r.Beside = append(r.Beside, n.Name)
		case n.Ended.IsZero(), n.Outcome == ag.RestoreCopy && n.Failure == nil:
			r.Running = append(r.Running, n.Name)
		}
	}

	return r
}

// Recovered returns when a restore last opened a database of that name, or zero.
func (notes RestoreNotes) Recovered(name string) (last time.Time) {
	for _, n := range notes {
		if n.Name == name && n.Outcome != ag.RestoreCopy && n.Report.Finished.After(last) {
			last = n.Report.Finished
		}
	}

	return last
}
