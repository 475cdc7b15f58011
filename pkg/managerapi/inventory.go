package managerapi

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// PathInventory is on the port of [PathReport], and needs the same token. It answers with an [Inventory] that was read
// after the request arrived, or with a status other than 200 and the reason as text.
const PathInventory = "/inventory"

// ParameterHistory is the query parameter of [PathInventory] that asks for the backups that msdb records.
const ParameterHistory = "history"

// Inventory lists the user databases of one server.
type Inventory struct {
	Replica   string           `json:"replica"`
	Databases []ListedDatabase `json:"databases"`
	// HistoryProblem is why the backups that msdb records are unknown, although they were asked for.
	HistoryProblem string `json:"historyProblem,omitempty"`
}

// ListedDatabase is a user database in any state.
type ListedDatabase struct {
	Name    string `json:"name"`
	InGroup bool   `json:"inGroup,omitempty"`
	// State and RecoveryModel are in SQL Server's words, and empty if they are unknown.
	State         ag.DatabaseState `json:"state"`
	RecoveryModel string           `json:"recoveryModel"`
	// SizeBytes is the size of its data and log files, or null if that is unknown.
	SizeBytes *int64 `json:"sizeBytes"`
	// LastBackup is the end of the newest backup of any type that this server has taken, according to its msdb.
	LastBackup time.Time `json:"lastBackup,omitzero"`
	// Kept is set if this server's record of a replacement has this name for the replaced database.
	Kept *KeptDatabase `json:"kept,omitempty"`
}

// KeptDatabase is what a server has recorded of a database that a replacement has set aside.
type KeptDatabase struct {
	// FormerName is the name that the database had, and RequestedAt is when its replacement was requested.
	FormerName  string    `json:"formerName"`
	RequestedAt time.Time `json:"requestedAt"`
	// GUID is the database_guid of the replaced database. It is empty if the replacement has left this server and
	// come back.
	GUID string `json:"guid,omitempty"`
	// HasEnded is true once the replacement has ended on this server. Another primary may still continue it.
	HasEnded bool `json:"hasEnded,omitempty"`
}
