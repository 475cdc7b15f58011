//go:build linux

package serverobjects

import (
	"fmt"
	"reflect"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

// grantRecord tracks the rights that the operator has granted to one login. The status of the login's object holds
// them, and each task carries a copy. Grants that are not in the status yet are stored on the volume, so that they are
// not mistaken for manual grants after a lost response or a restart.
type grantRecord struct {
	file *volume.ObjectsFile
	task ag.LoginTask
	sid  string
}

// listGrants returns the grants in the task together with those that are stored on the volume.
func (g grantRecord) listGrants() []ag.LoginGrant {
	return objectsync.JoinGrants(g.task.Granted, g.file.Get().Grants.Of(g.task.ObjectUID, g.sid))
}

// recordIntent records a grant. Call it before the grant is applied.
func (g grantRecord) recordIntent(grant ag.LoginGrant) error {
	return g.savePending(objectsync.JoinGrants(g.listGrants(), []ag.LoginGrant{grant}))
}

// savePending stores the grants that the object's status does not have yet; granted must be the full list. It
// writes only if they changed.
func (g grantRecord) savePending(granted []ag.LoginGrant) error {
	pending := objectsync.Unreported(granted, g.task.Granted)
	if reflect.DeepEqual(pending, g.file.Get().Grants.Of(g.task.ObjectUID, g.sid)) {
		return nil
	}

	if err := g.file.Update(func(r *volume.Objects) {
		r.Grants = r.Grants.With(g.task.ObjectUID, g.sid, pending)
	}); err != nil {
		return fmt.Errorf("record the rights of login %s: %w", g.task.Name, err)
	}

	return nil
}
