package backup

import "time"

// Mode says who takes the backups of a server.
type Mode string

const (
	// ModeManaged means that the instance managers back up to a store.
	ModeManaged Mode = "Managed"
	// ModeExternal means that other software takes the backups, and the operator only watches.
	ModeExternal Mode = "External"
	// ModeDiscardLog means that the transaction log is discarded, so nothing can be restored.
	ModeDiscardLog Mode = "DiscardLog"
)

// Never is the schedule that has no slots.
const Never = "Never"

// Policy is what the operator tells the instance managers about backups, in instance.json. All defaults are filled in.
// Managers read it again when the file changes.
type Policy struct {
	Mode Mode `json:"mode"`
	// The other members, except Excluded, are set only in ModeManaged.
	Store Location `json:"store,omitzero"`
	// Archive is the folder below the store's prefix that holds this server's history.
	Archive string `json:"archive,omitempty"`
	// EarlierArchives are the server's other archives. They are only read.
	EarlierArchives []string `json:"earlierArchives,omitempty"`
	// Origin is how the server began, if the operator knows that.
	Origin Origin `json:"origin,omitempty"`
	// Recreated counts how often the resource was deleted and created again on the volumes of this archive.
	Recreated int64 `json:"recreated,omitempty"`
	// Full and Differential are five-field cron expressions in Zone, or [Never].
	Full         string `json:"full,omitempty"`
	Differential string `json:"differential,omitempty"`
	// Zone is the IANA name of the servers' time zone. Empty means UTC.
	Zone               string   `json:"zone,omitempty"`
	LogIntervalSeconds int32    `json:"logIntervalSeconds,omitempty"`
	RetentionDays      int32    `json:"retentionDays,omitempty"`
	Excluded           []string `json:"excluded,omitempty"`
	// MaxLogsPerDay is zero for the default.
	MaxLogsPerDay int32 `json:"maxLogsPerDay,omitempty"`
	// Sleeps are the hibernations whose time counts neither towards the retention nor towards an overdue backup.
	Sleeps Sleeps `json:"sleeps,omitempty"`
	// Keep says which full backups outlast RetentionDays.
	Keep Keep `json:"keep,omitzero"`
	// Recipient is the public half of the recovery key, in the text form of age.
	Recipient string `json:"recipient,omitempty"`
	// Encrypt asks for encrypted backups. Encryptor is the thumbprint of the certificate for them, once
	// that may be used.
	Encrypt   bool   `json:"encrypt,omitempty"`
	Encryptor string `json:"encryptor,omitempty"`
}

// Keep says for how many weeks, months and years the first full backup of each such period is kept. Zero keeps none.
type Keep struct {
	Weekly  int32 `json:"weekly,omitempty"`
	Monthly int32 `json:"monthly,omitempty"`
	Yearly  int32 `json:"yearly,omitempty"`
}

// epochsPerResource is more epochs than the Lease of one resource ever reaches.
const epochsPerResource = 10_000_000

// ArchiveEpoch returns the number that an epoch of the Lease has in the archive. A resource that is created again
// counts its epochs from 1 again, while those of its archive must keep rising.
func (p Policy) ArchiveEpoch(epoch int64) int64 { return p.Recreated*epochsPerResource + epoch }

// LeaseEpoch converts an epoch as the archive numbers it to the epoch of the Lease. It removes the offset that the
// archive adds each time the resource is created again.
func LeaseEpoch(archiveEpoch int64) int64 { return archiveEpoch % epochsPerResource }

// LogInterval returns the time between two log backups of a database that changes.
func (p Policy) LogInterval() time.Duration { return time.Duration(p.LogIntervalSeconds) * time.Second }

// Retention returns for how long a time awake every moment stays restorable.
func (p Policy) Retention() time.Duration { return time.Duration(p.RetentionDays) * 24 * time.Hour }

// Tolerance returns how old the newest change that is not in the store may be before backups count as failing.
func (p Policy) Tolerance() time.Duration { return 2*p.LogInterval() + 2*time.Minute }
