package ag

import (
	"cmp"
	"slices"
	"time"
)

// Login is a login of a server, or one of the roles that people have made on it.
type Login struct {
	Name string    `json:"name"`
	Kind LoginKind `json:"kind"`
	// SID in hexadecimal digits, by which databases know their users. That of a role means nothing elsewhere.
	SID  string       `json:"sid,omitempty"`
	Hash PasswordHash `json:"hash,omitempty"`

	Disabled        bool   `json:"disabled,omitempty"`
	CheckPolicy     bool   `json:"checkPolicy,omitempty"`
	CheckExpiration bool   `json:"checkExpiration,omitempty"`
	Database        string `json:"database,omitempty"`
	Language        string `json:"language,omitempty"`

	// Roles that it is a member of, and its permissions on the server; both are sorted.
	Roles       []string           `json:"roles,omitempty"`
	Permissions []ServerPermission `json:"permissions,omitempty"`
}

// LoginKind is the letter in sys.server_principals.
type LoginKind string

const (
	LoginSQL          LoginKind = "S"
	LoginWindows      LoginKind = "U"
	LoginWindowsGroup LoginKind = "G"
	LoginEntra        LoginKind = "E"
	LoginEntraGroup   LoginKind = "X"
	LoginRole         LoginKind = "R"
)

// InDirectory reports whether SQL Server asks a directory when it creates the login.
func (l Login) InDirectory() bool { return l.Kind != LoginSQL && l.Kind != LoginRole }

// DirectoryLast orders such logins after the others.
func DirectoryLast(a, b Login) int {
	rank := map[bool]int{true: 1}
	return rank[a.InDirectory()] - rank[b.InDirectory()]
}

// SIDOfSA is that of the login sa, whatever it is called.
const SIDOfSA = "01"

// ServerPermission is one row of sys.server_permissions.
type ServerPermission struct {
	// State is GRANT, GRANT_WITH_GRANT_OPTION or DENY.
	State string `json:"state"`
	Name  string `json:"name"`
	// On is the login or role that it is about; empty stands for the server.
	On     string `json:"on,omitempty"`
	OnRole bool   `json:"onRole,omitempty"`
}

// precedenceRank orders what several people have said about one permission: DENY wins.
func (p ServerPermission) precedenceRank() int {
	return slices.Index([]string{"GRANT", "GRANT_WITH_GRANT_OPTION", "DENY"}, p.State)
}

func (p ServerPermission) compareSubject(o ServerPermission) int {
	return cmp.Or(cmp.Compare(p.On, o.On), cmp.Compare(p.Name, o.Name))
}

// Compare orders permissions, the strongest of each first.
func (p ServerPermission) Compare(o ServerPermission) int {
	return cmp.Or(p.compareSubject(o), -cmp.Compare(p.precedenceRank(), o.precedenceRank()))
}

// Sort orders roles and permissions, so that equal logins are equal values. A server has a permission once for each
// login that has granted it: the strongest one counts.
func (l *Login) Sort() {
	slices.Sort(l.Roles)
	slices.SortFunc(l.Permissions, ServerPermission.Compare)
	l.Permissions = slices.CompactFunc(l.Permissions, func(a, b ServerPermission) bool {
		return a.compareSubject(b) == 0
	})
}

// ServerObjects is what a manager says of the logins on its server.
type ServerObjects struct {
	// Logins that the group has in common.
	Logins int `json:"logins"`
	// SyncedAgo is how long ago they were last compared with the primary's, or read on the primary.
	SyncedAgo time.Duration `json:"syncedAgo"`
	// Complete is false while the server may lack what another replica has.
	Complete bool `json:"complete,omitempty"`
	// Differences that stay, at most fifty, and their number.
	Differences []LoginDifference `json:"differences,omitempty"`
	Count       int               `json:"count,omitempty"`
	// Jobs of SQL Server Agent that differ, at most fifty, and their number.
	Jobs     []string `json:"jobs,omitempty"`
	JobCount int      `json:"jobCount,omitempty"`
	// Running are jobs that have run for a minute or longer, at most fifty.
	Running []string `json:"running,omitempty"`
	// Idle are backup jobs, at most fifty, that are enabled on this primary alone and back up nothing, because the
	// group prefers another replica for backups.
	Idle []string `json:"idle,omitempty"`
	// Lost are logins that were changed here, as the last primary, too late for the new one. They are told for
	// some minutes.
	Lost []string `json:"lost,omitempty"`
	// Notices are what else has happened to logins in the last minutes.
	Notices []LoginNotice `json:"notices,omitempty"`
	// Problem is why logins or jobs are not copied, or not all of them, and ProblemFor how long that has been so.
	Problem    string        `json:"problem,omitempty"`
	ProblemFor time.Duration `json:"problemFor,omitempty"`
}

// LoginDifference is one login, job or message that is not as on the primary, and stays so.
type LoginDifference struct {
	Login string `json:"login"`
	// What differs, for people.
	What string `json:"what"`
}

// LoginNotice is what has happened to some logins at one time, for an event.
type LoginNotice struct {
	Reason string    `json:"reason" keep:"id"`
	Names  []string  `json:"names"`
	At     time.Time `json:"at" keep:"id"`
}

// Reasons of notices.
const (
	// NoticeChangeLost: they were changed here too late for the new primary.
	NoticeChangeLost = "LoginChangeLost"
	// NoticeReplaced: they had another SID than the primary's of that name, and were renamed.
	NoticeReplaced = "LoginReplaced"
	// NoticeDropped: a person has dropped them on the primary.
	NoticeDropped = "LoginDropped"
)
