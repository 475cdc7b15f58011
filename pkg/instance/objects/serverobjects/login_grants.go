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

func (g grantRecord) all() []ag.LoginGrant {
	return objectsync.JoinGrants(g.task.Granted, g.file.Get().Grants.Of(g.task.Object, g.sid))
}

// intend records a grant. Call it before the grant is applied.
func (g grantRecord) intend(grant ag.LoginGrant) error {
	return g.keep(objectsync.JoinGrants(g.all(), []ag.LoginGrant{grant}))
}

// keep stores the grants that the object's status does not have yet; granted must be the full list. It
// writes only if they changed.
func (g grantRecord) keep(granted []ag.LoginGrant) error {
	pending := objectsync.Unreported(granted, g.task.Granted)
	if reflect.DeepEqual(pending, g.file.Get().Grants.Of(g.task.Object, g.sid)) {
		return nil
	}

	if err := g.file.Update(func(r *volume.Objects) {
		r.Grants = r.Grants.With(g.task.Object, g.sid, pending)
	}); err != nil {
		return fmt.Errorf("record the rights of login %s: %w", g.task.Name, err)
	}

	return nil
}
