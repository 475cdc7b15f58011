package ag

// Users is what the manager of a primary, or of a standalone server, has found out about the users of its databases.
type Users struct {
	// Orphans are the databases that have users without a login.
	Orphans []DatabaseOrphans `json:"orphans,omitempty"`
	// Problem says why some databases, or all, were not read.
	Problem string `json:"problem,omitempty"`
}

// DatabaseOrphans are the users of one database whose login the server does not have.
type DatabaseOrphans struct {
	Database string `json:"database"`
	// Users are the first of those users, and Count is the number of all.
	Users []Orphan `json:"users"`
	Count int      `json:"count"`
}

// Orphan is a user without a login.
type Orphan struct {
	User string `json:"user"`
	// Login is a login that has the user's name but a different SID, or "" if there is none.
	Login string `json:"login,omitempty"`
}
