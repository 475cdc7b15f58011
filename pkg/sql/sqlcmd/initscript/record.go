package initscript

import (
	"encoding/json"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Record is what a database keeps of its init scripts. The owner of the database can write it, so it proves nothing
// that would give that owner a right: at worst it lets a person drop this database, which its owner can do too.
type Record struct {
	ag.InitReport
	// Created is the database's create_date. A restored copy has another one.
	Created string `json:"created"`
	// Kept: the database was adopted without all its scripts.
	Kept bool `json:"kept,omitempty"`
	// Open: the database has not been handed over from the temporary login completely.
	Open bool `json:"open,omitempty"`
	// Triggers are the DDL triggers to enable again after that.
	Triggers []string `json:"triggers,omitempty"`
}

// maxRunLength bounds what reaches the status.
const maxRunLength = 253

// Parse returns nil for a text that is not a record.
func Parse(text string) *Record {
	var r Record
	if json.Unmarshal([]byte(text), &r) != nil ||
		r.Run == "" ||
		len(r.Run) > maxRunLength ||
		len(r.Digests) > MaxScripts ||
		r.Ended < 0 ||
		r.Started < r.Ended ||
		r.Started > len(r.Digests) {
		return nil
	}

	return &r
}

func (r *Record) String() string {
	b, _ := json.Marshal(r) // strings and numbers always marshal
	return string(b)
}

// Finished reports whether all scripts have ended. A record without scripts is that of a run that was
// interrupted at once.
func (r *Record) Finished() bool { return r.Ended > 0 && r.Ended == len(r.Digests) }

// Report returns the state of a database with this record, which can be nil.
func (r *Record) Report(created string, grouped bool) ag.InitReport {
	if r == nil {
		return ag.InitReport{State: ag.InitForeign}
	}

	report := r.InitReport
	switch {
	case r.Finished():
		report.State = ag.InitFinished
	case r.Kept || grouped || r.Created != created:
		report.State = ag.InitKept
	default:
		report.State = ag.InitUnfinished
	}

	return report
}
