//go:build linux

package backups

import (
	"cmp"
	"errors"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
)

// Testable returns, from memory, the online databases that get scheduled backups and have a full backup in the store.
func (k *Scheduler) Testable() ([]backup.Testable, error) {
	r := k.published.Load()
	switch s := k.Summary(); {
	case r == nil || s.Mode != backup.ModeManaged || !s.Known || !r.Known:
		return nil, errors.New(k.Identity.Pod + " has not compared its databases with the store yet")
	case k.Config.Group != "" && !r.primary:
		return nil, errors.New(k.Identity.Pod + " is not the primary")
	}

	var found []backup.Testable
	for _, db := range r.databases {
		if db.online && !db.full.IsZero() && !k.Config.Containment().System(db.name) {
			found = append(found, db.testable)
		}
	}

	return found, nil
}

// Databases returns, from memory, how many user databases the server has, without restored copies.
func (k *Scheduler) Databases() int { return cmp.Or(k.published.Load(), &report{}).all }
