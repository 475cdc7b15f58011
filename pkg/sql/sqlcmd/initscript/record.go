package initscript

import (
	"encoding/json"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Record is what a database stores about the run of its init scripts. The owner of the database can write it, so it
// must not be trusted to give that owner any right. At worst it lets a person drop this database, which its owner can
// do too.
type Record struct {
	ag.InitReport
	// Created is the database's create_date. A restored copy has another one.
	Created string `json:"created"`
	// Kept is true if the database was adopted although not all its scripts have run.
	Kept bool `json:"kept,omitempty"`
	// Open is true until the database has been handed over completely from the temporary login that runs the scripts.
	Open bool `json:"open,omitempty"`
	// Triggers are the DDL triggers to enable again after that handover.
	Triggers []string `json:"triggers,omitempty"`
}

// maxRunLength limits the identifier of a run, because it is copied into the status.
const maxRunLength = 253

// Parse returns the record in a text, or nil if the text is not a plausible record.
func Parse(text string) *Record {
	var record Record
	if err := json.Unmarshal([]byte(text), &record); err != nil {
		return nil
	}

	hasValidRun := record.Run != "" && len(record.Run) <= maxRunLength

	// Started and Ended count scripts, and there is one digest for each script.
	hasValidCounts := 0 <= record.Ended && record.Ended <= record.Started && record.Started <= len(record.Digests)
	if !hasValidRun || !hasValidCounts || len(record.Digests) > MaxScripts {
		return nil
	}

	return &record
}

func (r *Record) String() string {
	b, _ := json.Marshal(r) // strings and numbers always marshal
	return string(b)
}

// Finished reports whether all scripts have ended. A record without scripts is that of a run that was
// interrupted at once.
func (r *Record) Finished() bool { return r.Ended > 0 && r.Ended == len(r.Digests) }

// Report returns the state of the init scripts of a database with this record. The record is nil if the database has
// none. created is the database's present create_date, and grouped is true if it is in the group. An unfinished
// database counts as kept if it was adopted, has joined the group, or is a restored copy.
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
