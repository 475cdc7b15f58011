package serverset

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

// Inside is what a contained group has in its own master and msdb, as far as that can be read without the recovery key.
type Inside struct {
	Logins   []ag.Login       `json:"logins,omitempty"`
	Messages []ag.UserMessage `json:"messages,omitempty"`
}

// InsideSecrets is the part of it that needs the key. The group's certificates are among those of the server, where SQL
// Server looks for them too.
type InsideSecrets struct {
	Hashes map[string]string `json:"hashes,omitempty"`
	Jobs   []ag.Job          `json:"jobs,omitempty"`
	// MachineKey is for a person who restores the group's master itself.
	MachineKey []byte `json:"machineKey,omitempty"`
}

// Containment returns the group's name if the set is that of a contained group.
func (s Set) Containment() ag.Contained { return ag.ContainedIf(s.Inside != nil, s.Group) }
