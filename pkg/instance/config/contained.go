package config

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

// Containment returns the group's name if it is a contained group, one with its own master and msdb, and otherwise "".
// The result's methods give the names of those databases.
func (c Config) Containment() ag.Contained { return ag.ContainedIf(c.Contained, c.Group) }
