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

// Parse decodes the JSON record that a database keeps of its init scripts. It returns nil if the text is not a
// plausible record. The checks are needed because the database's owner can write any text there.
func Parse(text string) *Record {
	var record Record
	if err := json.Unmarshal([]byte(text), &record); err != nil {
		return nil
	}

	hasValidRun := record.Run != "" && len(record.Run) <= maxRunLength

	// Started and Ended count scripts, and there is one digest for each script.
	scriptCount := len(record.Digests)
	hasValidCounts := 0 <= record.Ended && record.Ended <= record.Started && record.Started <= scriptCount
	if !hasValidRun || !hasValidCounts || scriptCount > MaxScripts {
		return nil
	}

	return &record
}

func (r *Record) String() string {
	b, _ := json.Marshal(r) // strings and numbers always marshal
	return string(b)
}

// Finished reports whether all init scripts have run to their end. Ended counts those scripts, and Digests has one
// entry for each script. A record without scripts is not finished: its run was interrupted before the first one.
func (r *Record) Finished() bool { return r.Ended > 0 && r.Ended == len(r.Digests) }

// Report returns the state of a database's init scripts, from the record that the database keeps of them. r is nil for
// a database without a record, which the operator has not initialized. createDate is the database's current
// create_date.
func (r *Record) Report(createDate string, isInGroup bool) ag.InitReport {
	if r == nil {
		return ag.InitReport{State: ag.InitForeign}
	}

	report := r.InitReport
	switch {
	case r.Finished():
		report.State = ag.InitFinished
	// The scripts have not finished, but the database must be kept: it was adopted, has joined the group, or is a
	// restored copy, which has another create_date.
	case r.Kept || isInGroup || r.Created != createDate:
		report.State = ag.InitKept
	default:
		report.State = ag.InitUnfinished
	}

	return report
}
