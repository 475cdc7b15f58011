package ag

import (
	"fmt"
	"io"
	"log/slog"
)

// Password of an application's login. However it is printed or logged, it is …: only JSON holds it, for the manager
// that sets it.
type Password string

// Format implements fmt.Formatter.
func (Password) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, "…") }

// LogValue implements slog.LogValuer.
func (Password) LogValue() slog.Value { return slog.StringValue("…") }

// LoginTask gives an application its login, on the primary, and a user in each of its databases.
type LoginTask struct {
	Name string `json:"name"`
	// Password that the login has afterwards.
	Password Password `json:"password,omitempty"`
	// Earlier are passwords that it may still have. A login that exists is the application's if it has one of them, or
	// Password: no other is touched.
	Earlier []Password `json:"earlier,omitempty"`
	// SID of the application's login, in hexadecimal digits, once there was one.
	SID string `json:"sid,omitempty"`
	// Asked: a person has asked for the new password. The login with the SID gets it whatever it has now, and is
	// created again if it was dropped.
	Asked bool `json:"asked,omitempty"`
	// Unused: applications wait for their first connection Secret, and a person has written the password.
	// The login with the SID gets it whatever it has now. For a Windows login: no task has succeeded yet,
	// so the login with the SID may not exist.
	Unused bool `json:"unused,omitempty"`
	// Apply: users get the roles that they lack. Otherwise a person has taken them away, and they are only told.
	Apply     bool            `json:"apply,omitempty"`
	Databases []LoginDatabase `json:"databases,omitempty"`
	// Object is the UID of the login's object. What the operator has granted for an earlier object is not
	// this one's to revoke.
	Object string `json:"object,omitempty"`
	// ObjectName is the name of that object. The backups record it, so that an object of this name gets the login again
	// on a server that was restored from them.
	ObjectName string `json:"objectName,omitempty"`
	// EarlierSID is that of the login that an earlier object of the same name had. That login is not newly adopted.
	EarlierSID string `json:"earlierSID,omitempty"`
	// Granted is what earlier answers have told of the operator's grants. Exact: what Databases does not
	// name of it is revoked.
	Granted []LoginGrant `json:"granted,omitempty"`
	Exact   bool         `json:"exact,omitempty"`
	// Delete: the login with the SID is dropped, and then its users in the databases of Databases and Granted.
	Delete bool `json:"delete,omitempty"`
}

// LoginDatabase is a database with the roles that the login's user has there.
type LoginDatabase struct {
	Name  string   `json:"name"`
	Roles []string `json:"roles,omitempty"`
}

// LoginGrant is what the operator itself has given a login in one database.
type LoginGrant struct {
	Database string `json:"database"`
	// User: the operator has created it.
	User  bool     `json:"user,omitempty"`
	Roles []string `json:"roles,omitempty"`
}

// LoginRights is what a login has in the databases that its task names.
type LoginRights struct {
	// Databases in which it has a user, with the roles of that user. Complete: all could be read.
	Databases []LoginDatabase `json:"databases,omitempty"`
	Complete  bool            `json:"complete,omitempty"`
	Granted   []LoginGrant    `json:"granted,omitempty"`
}

// LoginResult is what a [LoginTask] has found at its end. After Delete, Differences names the users that stay.
type LoginResult struct {
	SID string `json:"sid"`
	// LookedUp: the Windows login does not exist yet. A task with this SID creates it.
	LookedUp bool `json:"lookedUp,omitempty"`
	// Rights is nil from an instance manager of release 0.2.0, which also revokes nothing.
	Rights *LoginRights `json:"rights,omitempty"`
	// Kept says why Delete has not dropped the login; empty when it is gone.
	Kept string `json:"kept,omitempty"`
	// Missing databases are waited for.
	Missing []string `json:"missing,omitempty"`
	// Differences between the task and the server, for people.
	Differences []string `json:"differences,omitempty"`
	// Behind are replicas that do not have the login as it is now yet, Silent those that do not ask for it.
	Behind []string `json:"behind,omitempty"`
	Silent []string `json:"silent,omitempty"`
}

// Reasons for which a login waits for a person, beside [ReasonDropped] and [ReasonInUse].
const (
	// ReasonPasswordDiffers: none of the known passwords is the login's.
	ReasonPasswordDiffers = "PasswordDiffers"
	// ReasonWeakPassword: SQL Server does not accept the password.
	ReasonWeakPassword = "WeakPassword"
	// ReasonNameTaken: something else has the name of the login, or of its user in a database.
	ReasonNameTaken = "NameTaken"
	// ReasonRenamed: a person has given the login another name.
	ReasonRenamed = "Renamed"
	// ReasonRoleRefused: with that role the login could take over the server.
	ReasonRoleRefused = "RoleRefused"
	// ReasonLoginRefused: the login belongs to the server or to the operator, or has rights on the server.
	ReasonLoginRefused = "LoginRefused"
	// ReasonAccountNotFound: SQL Server does not find the name of a Windows login in the directory.
	ReasonAccountNotFound = "AccountNotFound"
	// ReasonDatabaseUnsafe: statements in a database cannot be confined to it.
	ReasonDatabaseUnsafe = "DatabaseUnsafe"
)
