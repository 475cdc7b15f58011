package v1alpha1

// Database that clients cannot open.
type UnavailableDatabase struct {
	// Name in SQL Server.
	Name string `json:"name"`
	// SUSPECT, RECOVERY_PENDING, EMERGENCY, RECOVERING or OFFLINE.
	State string `json:"state"`
	// DatabaseUnusable, DatabaseRecovering or DatabaseOffline.
	Reason string `json:"reason"`
	// Replica that has reported it.
	Replica string `json:"replica"`
}

// Reasons for which clients cannot open a database, or reach an instance.
const (
	// ReasonDatabaseUnusable means that a database is SUSPECT, RECOVERY_PENDING or EMERGENCY.
	ReasonDatabaseUnusable = "DatabaseUnusable"
	// ReasonDatabaseRecovering means that SQL Server is recovering a database, as after a crash.
	ReasonDatabaseRecovering = "DatabaseRecovering"
	// ReasonDatabaseOffline means that a person has taken a database offline.
	ReasonDatabaseOffline = "DatabaseOffline"
	// ReasonNodeNotReady means that the node of an instance is not Ready.
	ReasonNodeNotReady = "NodeNotReady"
)

// Message describes the database for a condition, such as "database orders is SUSPECT on demo-0".
func (d UnavailableDatabase) Message() string {
	return "database " + d.Name + " is " + d.State + " on " + d.Replica
}
