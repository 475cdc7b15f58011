package backup

import (
	"slices"
	"strings"
)

// LastBackups says what would become of each user database if a server took the last backups of a cutover now.
type LastBackups struct {
	// Ready names the databases whose last backup can be taken, and continues what the store has.
	Ready   []string  `json:"ready,omitempty"`
	Unready []Unready `json:"unready,omitempty"`
}

// Unready is a reason why a standby would not get the last backup of a database.
type Unready struct {
	// Database is empty if the reason concerns the whole server.
	Database string      `json:"database,omitempty"`
	Kind     UnreadyKind `json:"kind"`
	Message  string      `json:"message"`
}

// UnreadyKind says what becomes of the last backup of a database that is not ready.
type UnreadyKind string

const (
	// UnreadyLeftOut means that the database gets no backups, on purpose: it is excluded, a copy or OFFLINE.
	UnreadyLeftOut UnreadyKind = "LeftOut"
	// UnreadyRestoring means that it gets none because it is RESTORING or in STANDBY.
	UnreadyRestoring UnreadyKind = "Restoring"
	// UnreadyForNow means that its last backup is not known to be of use yet. That passes by itself.
	UnreadyForNow UnreadyKind = "ForNow"
	// UnreadyFails means that its backup fails, so that the last backups never end, even if it is given up.
	UnreadyFails UnreadyKind = "Fails"
)

// CutoverScope says which databases of its source a standby waits for.
type CutoverScope struct {
	// Followed names databases that the standby is to open. It need not name all.
	Followed []string `json:"followed,omitempty"`
	// Without names the databases that are given up. With WithoutOthers, so are all that Followed does not name.
	Without       []string `json:"without,omitempty"`
	WithoutOthers bool     `json:"withoutOthers,omitempty"`
}

// ClosureCheck is an instance manager's answer to a request to close its server for a cutover.
type ClosureCheck struct {
	// Closure is the ID of the request. It is empty until the first answer.
	Closure string `json:"closure,omitempty"`
	// Refusal is why the server must stay open, or empty if it can take its last backups.
	Refusal string `json:"refusal,omitempty"`
}

// FindObstacle returns why the source of a cutover must stay open, or nil if each database in the scope is ready.
//
// Plugins up to 0.4.0 name no scope. With nil, only the databases that are left out on purpose count as given up.
func (l LastBackups) FindObstacle(scope *CutoverScope) *Unready {
	if scope == nil {
		scope = &CutoverScope{Without: l.leftOutOnPurpose()}
	}

	for _, unready := range l.Unready {
		if unready.Kind == UnreadyFails || scope.waitsFor(unready.Database) {
			return &unready
		}
	}

	for _, name := range scope.Followed {
		if !slices.Contains(l.Ready, name) {
			return &Unready{Database: name, Kind: UnreadyForNow, Message: "its primary has no database " + name}
		}
	}

	return nil
}

func (l LastBackups) leftOutOnPurpose() (names []string) {
	for _, unready := range l.Unready {
		if unready.Kind == UnreadyLeftOut {
			names = append(names, unready.Database)
		}
	}

	return names
}

func (s CutoverScope) waitsFor(database string) bool {
	// A name can come from spec.backup.excludedDatabases, where its letter case does not count.
	isGivenUp := slices.ContainsFunc(s.Without, func(name string) bool { return strings.EqualFold(name, database) })

	return slices.Contains(s.Followed, database) || (!isGivenUp && !s.WithoutOthers)
}
