//go:build linux

package serverrestore

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
)

const (
	recordFolder = spool.RecoveryFolder
	recordFile   = recordFolder + "/record.json"
)

// record is the recovery of this volume. It is written before the first change to the server, and has no secret.
type record struct {
	// UID is that of the resource that has asked last.
	UID     string               `json:"uid"`
	From    backup.Recovery      `json:"from"`
	Stage   backup.RecoveryStage `json:"stage"`
	Started time.Time            `json:"started"`
	Plan    serverplan.Plan      `json:"plan"`
	// Results has one entry for each database of the plan.
	Results []databaseResult `json:"results"`
	// Objects has the names of SQLServerLogin objects by SID.
	Objects      map[string]string `json:"objects,omitempty"`
	Certificates int               `json:"certificates,omitempty"`
	// Jobs are to be enabled as the last step.
	Jobs []string `json:"jobs,omitempty"`
	// LoginsInside is true once a contained group has its logins.
	LoginsInside bool `json:"loginsInside,omitempty"`
	// Settled is true once the logins, owners and jobs were applied. Notes say what of them is not restored.
	Settled bool     `json:"settled,omitempty"`
	Notes   []string `json:"notes,omitempty"`
	// Standby belongs to From.Follow.
	Standby standby `json:"standby,omitzero"`
}

// databaseResult is what has become of one database.
type databaseResult struct {
	// Until is set once it is restored.
	Until time.Time `json:"until,omitzero"`
	// Notes are those of its restore.
	Notes []string `json:"notes,omitempty"`
	// Failures counts the restores that have failed. Failure says why the last one did.
	Failures int    `json:"failures,omitempty"`
	Failure  string `json:"failure,omitempty"`
	// Placed is true once it is in the group, or is known to stay outside.
	Placed bool `json:"placed,omitempty"`
	// Slot takes the place of the index in its identity, because the databases of a standby change. Gone
	// ones are to be dropped.
	Slot int  `json:"slot,omitempty"`
	Gone bool `json:"gone,omitempty"`
}

func (x databaseResult) isRestored() bool { return !x.Until.IsZero() }

// isRestoring reports whether databases can still be restored.
func (r *record) isRestoring() bool { return r.Stage == backup.RecoveryRestoring }

// matchesRequest reports whether the restore in this record has the same source, time and databases as a request.
func (r *record) matchesRequest(request backup.Recovery) bool {
	recorded := r.From
	// A request names either the archive, or only the server that wrote it.
	isSameSource := request.Archive == r.Plan.Archive || (request.Archive == "" && request.Server == recorded.Server)
	isSameSelection := request.At.Equal(recorded.At) && slices.Equal(request.Databases, recorded.Databases)

	return isSameSource && isSameSelection && request.Follow == recorded.Follow
}

// restoreIdentity returns the ID of the current attempt to restore the plan's database i. It changes after each
// failure, so that a retry is a new restore. A standby uses the database's Slot instead of i, because its indexes
// shift.
func (r *record) restoreIdentity(i int) string {
	return fmt.Sprintf("recovery-%d-%d-%d", r.Started.UnixMilli(), cmp.Or(r.Results[i].Slot, i), r.Results[i].Failures)
}

// clone returns a record whose databases, results and notes can be changed.
func (r *record) clone() *record {
	next := *r
	next.Plan.Databases = slices.Clone(r.Plan.Databases)
	next.Results = slices.Clone(r.Results)
	next.Notes = slices.Clone(r.Notes)

	return &next
}

// indexesToJoin returns the plan's indexes of the restored databases that have yet to join the group. It leaves out
// those that are already settled (Placed), and those that are to stay Outside.
func (r *record) indexesToJoin() (indexes []int) {
	if r.Stage != backup.RecoveryJoining {
		return nil
	}

	for i, result := range r.Results {
		if result.isRestored() && !result.Placed && !r.Plan.Databases[i].Outside {
			indexes = append(indexes, i)
		}
	}

	return indexes
}

// readRecord returns the record on the volume, or nil if there is none.
func readRecord(disk spool.Disk) (*record, error) {
	text, err := disk.Read(recordFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}

	var r record
	if err == nil {
		err = json.Unmarshal(text, &r)
	}

	if err == nil && len(r.Results) != len(r.Plan.Databases) {
		err = errors.New("it is damaged")
	}

	if err != nil {
		return nil, fmt.Errorf("cannot read %s: %w", disk.Path(recordFile), err)
	}

	return &r, nil
}

// writeRecord saves the progress of a server's restore on the data volume, as JSON.
func writeRecord(disk spool.Disk, r *record) error {
	text, err := json.Marshal(r)
	if err == nil {
		err = disk.Prepare(recordFolder)
	}

	if err == nil {
		err = disk.Write(recordFile, text)
	}

	if err != nil {
		return fmt.Errorf("cannot record the progress on the data volume: %w", err)
	}

	return nil
}
