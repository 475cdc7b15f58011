package ag

// DatabaseAccess says which user databases of a server applications can write to. It leaves out copies for inspection
// and databases in STANDBY mode, which are not meant to be written.
type DatabaseAccess struct {
	// HasOpen is true if nothing keeps the writers of some database out, or if the operator itself is working on one.
	HasOpen bool `json:"hasOpen,omitempty"`
	// Limited are the databases whose state or options keep writers out, at most 50. Those that are ONLINE and
	// READ_ONLY come last.
	Limited []LimitedDatabase `json:"limited,omitempty"`
}

// UserAccess says who may connect to a database, if not every user may.
type UserAccess string

const (
	SingleUser     UserAccess = "SINGLE_USER"
	RestrictedUser UserAccess = "RESTRICTED_USER"
)

// UserAccesses is user_access of sys.databases. MULTI_USER is the empty value.
var UserAccesses = []UserAccess{"", SingleUser, RestrictedUser}

// LimitedDatabase is a user database with its state and the options that can keep writers out.
type LimitedDatabase struct {
	Name       string        `json:"name"`
	State      DatabaseState `json:"state"`
	IsReadOnly bool          `json:"readOnly,omitempty"`
	UserAccess UserAccess    `json:"userAccess,omitempty"`
}

// AdmitsWriters reports whether at least some logins can write to the database.
func (d LimitedDatabase) AdmitsWriters() bool { return d.State == DatabaseOnline && !d.IsReadOnly }

// IsOpen reports whether every user of the database can write to it.
func (d LimitedDatabase) IsOpen() bool { return d.AdmitsWriters() && d.UserAccess == "" }

// IsOnlyReadable reports whether the database is ONLINE and READ_ONLY, which it can be on purpose.
func (d LimitedDatabase) IsOnlyReadable() bool { return d.State == DatabaseOnline && d.IsReadOnly }

// FileLimits is the result of a search for files that are full and may not grow.
type FileLimits struct {
	// Full has one file for each transaction log or filegroup without room, at most 50.
	Full []FullFile `json:"full,omitempty"`
	// IsOutdated is true if the last search has failed for some database, whose earlier result Full then has.
	IsOutdated bool `json:"outdated,omitempty"`
}

// FullFile is a file that is full, and that its own options keep from growing.
type FullFile struct {
	Database string `json:"database"`
	// Name is the logical name.
	Name  string `json:"name"`
	IsLog bool   `json:"log,omitempty"`
	// MaxBytes is its MAXSIZE, or 0 without one.
	MaxBytes int64 `json:"maxBytes,omitempty"`
	// IsFixed is true if its FILEGROWTH is 0.
	IsFixed bool `json:"fixed,omitempty"`
}

// Blocking is the result of a search for sessions that have kept others waiting for a minute.
type Blocking struct {
	Blockers []Blocker `json:"blockers,omitempty"`
	// IsOutdated is true if the last search has failed. Blockers is then the earlier result.
	IsOutdated bool `json:"outdated,omitempty"`
}

// Blocker is a session that holds locks which others wait for, and that waits for no lock itself.
type Blocker struct {
	Session int64  `json:"session"`
	Login   string `json:"login"`
	Host    string `json:"host,omitempty"`
	// LoginTime tells the session from a later one with its number. It is the server's local time as text; absent in
	// releases before 0.9.0.
	LoginTime string `json:"loginTime,omitempty"`
	// Database is that of the request that has waited longest.
	Database string `json:"database"`
}
