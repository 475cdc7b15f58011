package chain

import (
	"slices"
	"time"
)

// Kind is the kind of a backup.
type Kind string

// The kinds of backups.
const (
	Full         Kind = "Full"
	Differential Kind = "Differential"
	Log          Kind = "Log"
)

// Simple is the [Set.RecoveryModel] of a database that has no log backups.
const Simple = "SIMPLE"

// Set is one backup. As JSON it is the manifest. GUIDs are compared as text, so all must have the same letter case.
type Set struct {
	FormatVersion int    `json:"formatVersion"`
	ID            string `json:"id"`
	Kind          Kind   `json:"kind"`
	Database      string `json:"database"`
	Family        string `json:"family"`
	// Server is set only for a database outside the group: it names the replica that has it.
	Server  string `json:"server,omitempty"`
	SetGUID string `json:"setGUID"`
	// BaseGUID is the SetGUID of the full backup that a differential needs.
	BaseGUID string `json:"baseGUID,omitempty"`

	FirstLSN      LSN    `json:"firstLSN"`
	LastLSN       LSN    `json:"lastLSN"`
	CheckpointLSN LSN    `json:"checkpointLSN,omitzero"`
	FirstFork     string `json:"firstFork"`
	LastFork      string `json:"lastFork"`
	ForkPointLSN  LSN    `json:"forkPointLSN,omitzero"`

	Start time.Time `json:"start"`
	// End is the last moment whose commits are all inside: the later of last_valid_restore_time and Start.
	End time.Time `json:"end"`
	// Finish must not be before any commit inside. SQL Server cuts its own to whole seconds, so that one is rounded up.
	Finish time.Time `json:"finish"`
	// Zone is the IANA name of the writing server's time zone. Empty means UTC.
	Zone string `json:"zone,omitempty"`
	// UTCOffset is by how many minutes the server's clock was ahead of UTC at Finish. It wins over Zone, for which SQL
	// Server has rules of its own. Release 0.3.0 did not record it.
	UTCOffset *int `json:"utcOffset,omitempty"`

	// Epoch and the next five members repeat the [Term] in which the set was taken. They are zero for an instance and
	// outside the group. TermStartLSN is also zero for a database that entered the group during the term.
	Epoch         int64     `json:"epoch,omitempty"`
	PreviousEpoch int64     `json:"previousEpoch,omitempty"`
	TermSince     time.Time `json:"termSince,omitzero"`
	TermStartLSN  LSN       `json:"termStartLSN,omitzero"`
	TermForced    bool      `json:"termForced,omitempty"`
	TermFork      string    `json:"termFork,omitempty"`
	Replica       string    `json:"replica,omitempty"`
	// Run identifies the process of the instance manager that took the backup.
	Run string `json:"run,omitempty"`
	// ServerSet is the key, relative to the archive, of the newest copy of the logins and jobs when the backup began.
	// It shows a recovery that this copy is lost.
	ServerSet string `json:"serverSet,omitempty"`
	// Quiet is set behind a hole. It keeps the idle time before the hole restorable, which no log backup covers.
	Quiet Quiet `json:"quiet,omitzero"`

	CopyOnly   bool `json:"copyOnly,omitempty"`
	BulkLogged bool `json:"bulkLogged,omitempty"`
	Damaged    bool `json:"damaged,omitempty"`
	// RecoveryModel is FULL, BULK-LOGGED or [Simple].
	RecoveryModel   string `json:"recoveryModel,omitempty"`
	Version         string `json:"version,omitempty"`
	DatabaseVersion int    `json:"databaseVersion,omitempty"`
	Compression     string `json:"compression,omitempty"`
	// Broker says whether Service Broker was on, if that is known. A restore turns it off.
	Broker *bool `json:"broker,omitempty"`
	// Encryptor and TDE are the thumbprints, in hex, of the certificates that a restore needs.
	Encryptor string `json:"encryptor,omitempty"`
	TDE       string `json:"tde,omitempty"`
	// InterimTDE has the thumbprints of certificates that protected the database during a log backup's time, and were
	// replaced before any backup named them.
	InterimTDE []string `json:"interimTDE,omitempty"`
	// PartlyTDE is true if TDE had not encrypted all pages when the backup began.
	PartlyTDE bool `json:"partlyTDE,omitempty"`
	// RawBytes is the size of the backup without compression, and DatabaseBytes that of the database's
	// data and log files.
	RawBytes      int64 `json:"rawBytes,omitempty"`
	DatabaseBytes int64 `json:"databaseBytes,omitempty"`
	// LogBytes is the part of DatabaseBytes that the log files have.
	LogBytes int64  `json:"logBytes,omitempty"`
	Files    []File `json:"files"`
	// Sealed is set if the file in the store is encrypted for a recovery key.
	Sealed Sealed `json:"sealed,omitzero"`
	// Position is the number of the set in files that can hold several. It is zero in an archive, whose files hold one.
	Position int `json:"position,omitempty"`
	// MAC proves that a replica of the archive's server took the backup. Release 0.4.0 did not record it.
	MAC string `json:"mac,omitempty"`
}

// Sealed describes a backup whose only file is encrypted with age. [Set.Files] describes the encrypted object.
type Sealed struct {
	// Recipient is the public half of the recovery key.
	Recipient string `json:"recipient"`
	// Bytes and SHA256 are those of the file that SQL Server wrote. They are zero in the spool until it is sealed.
	Bytes  int64  `json:"bytes,omitempty"`
	SHA256 string `json:"sha256,omitempty"`
}

// Quiet records that a database was idle: at the time Until, its transaction log still ended at LSN. This holds for the
// term of the set whose manifest has the record.
type Quiet struct {
	LSN   LSN       `json:"lsn"`
	Fork  string    `json:"fork"`
	Until time.Time `json:"until"`
}

// IdleTimeLog returns an imaginary, empty log backup for the idle time that the set records, or nil if it records none.
// A plan uses the result to prove that nothing was committed in that time, but never restores it. The result has the ID
// of the real set, so that retention keeps that set while a plan needs the proof.
func (s *Set) IdleTimeLog() *Set {
	quiet := s.Quiet
	if quiet.Until.IsZero() || quiet.Until.After(s.End) {
		return nil
	}

	until := quiet.Until.Truncate(resolution)

	return &Set{
		ID:        s.ID,
		Kind:      Log,
		Database:  s.Database,
		Epoch:     s.Epoch,
		FirstLSN:  quiet.LSN,
		LastLSN:   quiet.LSN,
		FirstFork: quiet.Fork,
		LastFork:  quiet.Fork,
		End:       until,
		Finish:    until,
	}
}

// File is an object with what SQL Server wrote.
type File struct {
	// Key is relative to the archive.
	Key   string `json:"key"`
	Bytes int64  `json:"bytes"`
	// SHA256 is in hex.
	SHA256 string `json:"sha256,omitempty"`
}

// Bytes returns the size of the set in the store.
func (s *Set) Bytes() int64 {
	var total int64
	for _, file := range s.Files {
		total += file.Bytes
	}

	return total
}

// Certificates returns the thumbprints of the certificates that a restore of the set needs, without duplicates.
func (s *Set) Certificates() []string {
	var thumbprints []string

	for _, thumbprint := range append([]string{s.TDE, s.Encryptor}, s.InterimTDE...) {
		if thumbprint != "" && !slices.Contains(thumbprints, thumbprint) {
			thumbprints = append(thumbprints, thumbprint)
		}
	}

	return thumbprints
}

// RestorableUntil returns the latest moment to which the set restores. That is the finish of a backup inside which a
// restore cannot stop: a full, differential or bulk-logged one.
func (s *Set) RestorableUntil() time.Time {
	if s.Kind != Log || s.BulkLogged {
		return s.Finish
	}

	return s.End
}

// Term is the period during which one replica was the primary. As JSON it is the term document, which each primary
// writes before its first backup.
type Term struct {
	FormatVersion int   `json:"formatVersion"`
	Epoch         int64 `json:"epoch"`
	// PreviousEpoch is that of the last primary that can have written before this one, or zero if it is unknown.
	PreviousEpoch int64 `json:"previousEpoch,omitempty"`
	// Since must not be later than the first commit of the term.
	Since   time.Time `json:"since"`
	Replica string    `json:"replica,omitempty"`
	Run     string    `json:"run,omitempty"`
	// Forced is true if the failover can have lost acknowledged commits.
	Forced    bool           `json:"forced,omitempty"`
	Databases []TermDatabase `json:"databases,omitempty"`
	// Earlier is what this primary knows of the terms before it, which can have ended without a document.
	// Only the spool has it.
	Earlier []Term `json:"earlier,omitempty"`
	// Claim takes the place of PreviousEpoch after the Lease was lost, until the archive has confirmed it. Only the
	// spool has it.
	Claim *Claim `json:"claim,omitempty"`
}

// Claim names the term whose log a new primary has, according to its own memory or its volume.
type Claim struct {
	// LeaseEpoch is the epoch as the Lease counted it. The archive counts differently for each resource.
	LeaseEpoch int64  `json:"leaseEpoch"`
	Replica    string `json:"replica"`
	// At is a moment of that term.
	At time.Time `json:"at"`
}

// TermDatabase is where a database stood when a term began.
type TermDatabase struct {
	Database string `json:"database"`
	Family   string `json:"family"`
	// StartLSN is an LSN below which the new primary had all log of the previous one. It can have had more.
	StartLSN LSN `json:"startLSN,omitzero"`
	// Fork, ParentFork and ForkPointLSN are recovery_fork_guid, first_recovery_fork_guid and fork_point_lsn of
	// sys.database_recovery_status after the promotion. Without Fork the entry proves nothing.
	Fork         string `json:"fork"`
	ParentFork   string `json:"parentFork,omitempty"`
	ForkPointLSN LSN    `json:"forkPointLSN,omitzero"`
	// LastCommit is the time of the last commit that the new primary had received, if it is known.
	LastCommit time.Time `json:"lastCommit,omitzero"`
}

// Archive is what is known about one family of databases: its sets under all names, in any order, and the terms.
type Archive struct {
	Sets  []Set
	Terms []Term
}
