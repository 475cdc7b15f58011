package backup

import (
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// MaxProblems bounds the problems of a [Summary].
const MaxProblems = 20

// Summary is what one instance manager knows about the backups that it is responsible for: those of the
// group's databases on the primary, and those of databases outside the group on every server. Its size
// does not depend on the number of databases.
type Summary struct {
	Mode Mode `json:"mode"`
	// Store is the host of the store, for messages.
	Store string `json:"store,omitempty"`
	// Place is the [Location.Digest] of the store, by which a caller sees that a changed policy has arrived.
	Place   string `json:"place,omitempty"`
	Archive string `json:"archive,omitempty"`
	// Known is true once the manager has compared its databases with the archive. Until then, the absence
	// of problems proves nothing.
	Known bool `json:"known"`
	// Databases is how many databases the manager backs up, and Waiting how many of them have no first
	// full backup in the store yet.
	Databases int `json:"databases"`
	Waiting   int `json:"waiting,omitempty"`
	// From and Until are those of the [Headline] of these databases. Both are zero while one of them cannot be restored.
	From  time.Time `json:"from,omitzero"`
	Until time.Time `json:"until,omitzero"`
	// LastFull is the oldest of the databases' newest full backups.
	LastFull time.Time `json:"lastFull,omitzero"`
	// SpoolFiles and SpoolBytes count backups on this server's volume that are not in the store yet.
	SpoolFiles int   `json:"spoolFiles,omitempty"`
	SpoolBytes int64 `json:"spoolBytes,omitempty"`
	// NeededSizes has, by the kind of volume, the size in bytes at which its file system has room for the backups that
	// wait for space.
	NeededSizes map[string]int64 `json:"neededSizes,omitempty"`
	// NeedsNewArchive is true if another server writes to Archive, as a cluster does that was cloned with its etcd.
	NeedsNewArchive bool `json:"needsNewArchive,omitempty"`
	// Problems has at most MaxProblems entries, the worst first. MoreProblems counts the others.
	Problems     []Problem `json:"problems,omitempty"`
	MoreProblems int       `json:"moreProblems,omitempty"`
	// Obstacles says what would stand in the way of a backup of all databases now: a [SeverityNote] for a database that
	// it leaves out, and [SeverityFailing] for what makes it fail.
	Obstacles    []Problem     `json:"obstacles,omitempty"`
	ClosureCheck *ClosureCheck `json:"closureCheck,omitempty"`
	// Running describes the full or differential backup in progress.
	Running *Progress `json:"running,omitempty"`
	// NextTry is when a store that has failed is tried again.
	NextTry time.Time `json:"nextTry,omitzero"`
	// Access is nil without a store.
	Access *Access `json:"access,omitempty"`
	// Predecessors is nil until the primary has searched the store for them.
	Predecessors *Predecessors `json:"predecessors,omitempty"`
	// Encryption is zero unless the spec asks for some.
	Encryption Encryption `json:"encryption,omitzero"`
}

// Encryption says how far the backups comply with spec.encryption and spec.backup.encryption. Thumbprints
// are in upper case.
type Encryption struct {
	// Certificate encrypts new backups. Held is true if none are taken, because they wait for one.
	Certificate string `json:"certificate,omitempty"`
	Held        bool   `json:"held,omitempty"`
	// Plain counts the databases whose newest full backup should be encrypted with a certificate, and is not
	// known to be. Unread counts those of them whose backups have not been read. They are part of Plain, so that
	// a Plain of zero is an all-clear.
	Plain  int `json:"plain,omitempty"`
	Unread int `json:"unread,omitempty"`
	// NewestPlain is when the newest of those full backups ended that are known not to be encrypted.
	NewestPlain time.Time `json:"newestPlain,omitzero"`
	// Saved is the server's newest certificate once the archive has it, encrypted for Recipient. Unsaved
	// is why it does not.
	Saved     string `json:"saved,omitempty"`
	Recipient string `json:"recipient,omitempty"`
	Unsaved   string `json:"unsaved,omitempty"`
}

// KnownPlain counts the databases whose newest full backup was read, and is not encrypted although it should be.
func (e Encryption) KnownPlain() int { return e.Plain - e.Unread }

// ReasonAwaitsEncryption is the problem of an archive that gets no backups until they can be encrypted.
const ReasonAwaitsEncryption = "AwaitsEncryption"

// ReasonHole is the problem of a database whose newest log backups cannot be restored.
const ReasonHole = "Hole"

// Access is the result of the primary's check of its credentials, which lists, writes, reads and
// deletes one object.
type Access struct {
	// Checked is true once the store has responded. Origin is that of the [Credentials] that were checked.
	Checked bool   `json:"checked,omitempty"`
	Origin  string `json:"origin,omitempty"`
	// Versioned is true if the store keeps what is deleted.
	Versioned bool     `json:"versioned,omitempty"`
	Problem   *Problem `json:"problem,omitempty"`
}

// ReasonDeleteRefused is the problem of credentials with which backups work, and retention does not.
const ReasonDeleteRefused = "DeleteRefused"

// Severity says what a problem means for the condition BackupsHealthy.
type Severity string

const (
	// SeverityMissing means that no backups are taken of a log that fills.
	SeverityMissing Severity = "Missing"
	// SeverityFailing means that changes are not in the store in time, or that a full backup is overdue.
	SeverityFailing Severity = "Failing"
	// SeverityConflict means that another tool or another cluster interferes.
	SeverityConflict Severity = "Conflict"
	// SeverityNote is shown to people, and leaves the condition true.
	SeverityNote Severity = "Note"
)

// Problem is one thing that is wrong with backups. Message and Remedy hold no ages or counters, so that a status that
// contains them is not written again while the problem lasts.
type Problem struct {
	Severity Severity `json:"severity"`
	// Reason is a short code in CamelCase. It is also the label of mssql_backup_failures_total.
	Reason string `json:"reason"`
	// Database is empty if the problem concerns all of them.
	Database string `json:"database,omitempty"`
	// Message names the database, if there is one.
	Message string `json:"message"`
	// Remedy is the whole advice as one text. Steps has its parts if it holds a command. Read both with
	// [Problem.Explanation].
	Remedy string        `json:"remedy,omitempty"`
	Steps  []advice.Step `json:"steps,omitempty"`
	Since  time.Time     `json:"since,omitzero"`
	// LogPercent is how full the database's transaction log is, and LogFullAt when it will be full at its recent rate.
	// Both are zero if they are unknown or do not matter.
	LogPercent int       `json:"logPercent,omitempty"`
	LogFullAt  time.Time `json:"logFullAt,omitzero"`
}

// WithSteps returns the problem with these steps, and with their text as its remedy.
func (p Problem) WithSteps(steps ...advice.Step) Problem {
	p.Remedy = RemedyOf(steps...)
	p.Steps = steps

	return p
}

// Explanation returns the message with the steps.
func (p Problem) Explanation() advice.Explanation {
	return advice.Say(p.Message, StepsOf(p.Remedy, p.Steps...)...)
}

// StepsOf returns a copy of the steps. Without any, it returns the remedy as one step, or nil if that is empty too.
func StepsOf(remedy string, steps ...advice.Step) []advice.Step {
	if len(steps) > 0 || remedy == "" {
		return slices.Clone(steps)
	}

	return []advice.Step{advice.Do(strings.ToUpper(remedy[:1])+remedy[1:], "")}
}

// RemedyOf returns steps as one text that can follow a semicolon.
func RemedyOf(steps ...advice.Step) string {
	var texts []string
	for _, step := range steps {
		texts = append(texts, strings.ToLower(step.Action[:1])+step.String()[1:])
	}

	return strings.Join(texts, "; ")
}

// Progress is how far a backup or a restore has come.
type Progress struct {
	Database string `json:"database"`
	Step     string `json:"step"`
	Percent  int    `json:"percent"`
}

// MaxFulls bounds the full backups that a [DatabaseTimeline] lists.
const MaxFulls = 64

// Timeline says to which times the databases of one archive can be restored.
type Timeline struct {
	Archive   string             `json:"archive"`
	Databases []DatabaseTimeline `json:"databases"`
	// Absent are the databases of the server that was asked, of which the archive has no backups.
	Absent []Restorable `json:"absent,omitempty"`
}

// DatabaseTimeline is the history of one database in an archive. A name that was dropped and created again has several.
type DatabaseTimeline struct {
	Name   string `json:"name"`
	Family string `json:"family"`
	// Replica is set for a database outside the group: it names the server that has it.
	Replica string `json:"replica,omitempty"`
	// ListedFrom is set if older backups exist and were not read. Windows, Fulls and Bytes then leave them out.
	ListedFrom time.Time `json:"listedFrom,omitzero"`
	// Windows are in order of time. The time between two of them cannot be restored.
	Windows          []Window  `json:"windows"`
	LastFull         time.Time `json:"lastFull,omitzero"`
	LastDifferential time.Time `json:"lastDifferential,omitzero"`
	LastLog          time.Time `json:"lastLog,omitzero"`
	// Live is what the server that was asked says of this database. It is zero if that server does not have it.
	Live Restorable `json:"live,omitzero"`
	// Fulls has the ends of its newest full backups, oldest first and at most [MaxFulls].
	Fulls []time.Time `json:"fulls,omitempty"`
	// Bytes is the size of its backups in the store, and RawBytes that of its newest full backup without compression.
	Bytes    int64 `json:"bytes"`
	RawBytes int64 `json:"rawBytes"`
}

// Window is a span of time in which every moment can be restored. From equals Until for a backup without logs.
type Window struct {
	From  time.Time `json:"from"`
	Until time.Time `json:"until"`
	// Abandoned is true for commits that a forced failover has lost. They can be restored, but the
	// live database does not have them.
	Abandoned bool `json:"abandoned,omitempty"`
	// BesideGroup is true for a database outside the group while the group had one of that name. A restore by that name
	// does not use this window.
	BesideGroup bool `json:"besideGroup,omitempty"`
	// LiveLog is true if the log of the live database continues the window until now.
	LiveLog bool `json:"liveLog,omitempty"`
}

// Contains reports whether the store alone can restore a moment with this window.
func (w Window) Contains(at time.Time) bool { return !at.Before(w.From) && !at.After(w.Until) }

// WindowsOfName returns the spans of time to which the database can be restored by its name. It leaves out the spans in
// which the database was outside the group, while the name belonged to one of the group's databases.
func (d DatabaseTimeline) WindowsOfName() []Window {
	return slices.DeleteFunc(slices.Clone(d.Windows), func(w Window) bool { return w.BesideGroup })
}

// ReasonSurveyFailed is the reason of a [Problem] that the server's databases cannot be listed.
const ReasonSurveyFailed = "SurveyFailed"

// The reasons of a [Problem] with which a backup fails at once.
const (
	ReasonNoSpace      = "NoSpace"
	ReasonLogFull      = "LogFull"
	ReasonDamagedPages = "DamagedPages"
	ReasonBackupFailed = "BackupFailed"
)
