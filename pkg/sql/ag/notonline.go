package ag

// NotOnline is a database that clients cannot open, other than one that is being restored.
type NotOnline struct {
	Name  string        `json:"name"`
	State DatabaseState `json:"state"`
}

// Failed reports whether the database has failed. One that is recovering, or that a person has taken offline, has not.
func (d NotOnline) Failed() bool { return d.State != DatabaseRecovering && d.State != DatabaseOffline }
