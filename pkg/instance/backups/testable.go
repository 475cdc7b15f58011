//go:build linux

package backups

import (
	"cmp"
	"errors"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
)

// Testable returns, from memory, the online databases that get scheduled backups and have a full backup in the store.
func (s *Scheduler) Testable() ([]backup.Testable, error) {
	r := s.published.Load()
	switch current := s.Summary(); {
	case r == nil || current.Mode != backup.ModeManaged || !current.Known || !r.Known:
		return nil, errors.New(s.Identity.Pod + " has not compared its databases with the store yet")
	case s.Config.Group != "" && !r.primary:
		return nil, errors.New(s.Identity.Pod + " is not the primary")
	}

	var found []backup.Testable
	for _, db := range r.databases {
		if db.online && !db.full.IsZero() && !s.Config.Containment().System(db.name) {
			found = append(found, db.testable)
		}
	}

	return found, nil
}

// Databases returns, from memory, how many user databases the server has, without restored copies.
func (s *Scheduler) Databases() int { return cmp.Or(s.published.Load(), &report{}).userDatabaseCount }
