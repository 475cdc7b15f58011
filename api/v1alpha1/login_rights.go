package v1alpha1

// LoginRights says what happens to rights that the spec of a login no longer names.
// +kubebuilder:validation:Enum=Additive;Exact
type LoginRights string

const (
	// RightsAdditive leaves rights that the spec does not list in place. It is the default.
	RightsAdditive LoginRights = "Additive"
	// RightsExact revokes the unlisted rights that the operator has granted.
	RightsExact LoginRights = "Exact"
)

// Reasons of a login's condition Ready.
const (
	// ReasonLoginRefused means that the login belongs to the server or to the operator, or has rights on the server.
	ReasonLoginRefused = "LoginRefused"
	// ReasonSecretRefused means that the spec names a Secret of the operator or of a server.
	ReasonSecretRefused = "SecretRefused"
	// ReasonDatabaseUnsafe means that statements in one of its databases cannot be confined to that database.
	ReasonDatabaseUnsafe = "DatabaseUnsafe"
)

// AnnotationLoginSID is on the connection Secret of a login: its SID. An object that is applied again recognizes its
// login by it.
const AnnotationLoginSID = Group + "/login-sid"

// LoginRightsStatus is what a login has in its databases, and what of it came from the operator.
type LoginRightsStatus struct {
	// True if databases was read from the server. It is false while a database cannot be read, and under an instance
	// manager of release 0.2.0.
	Known bool `json:"known,omitempty"`
	// Databases in which the login has a user, with the roles of that user. The operator reads the databases that
	// the spec names and those in granted.
	Databases []DatabaseRoles `json:"databases,omitempty"`
	// What the operator itself has granted. With rights Exact it revokes what the spec no longer names of this.
	Granted []LoginGrant `json:"granted,omitempty"`
}

// DatabaseRoles are the roles of a login's user in one database.
type DatabaseRoles struct {
	// Name of the database.
	Name string `json:"name"`
	// Roles of which the user is a direct member.
	Roles []string `json:"roles,omitempty"`
}

// LoginGrant is what the operator has granted a login in one database.
type LoginGrant struct {
	// Name of the database.
	Database string `json:"database"`
	// True if the operator has created the user.
	User bool `json:"user,omitempty"`
	// Roles to which the operator has added the user.
	Roles []string `json:"roles,omitempty"`
}
