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

// recordIntent stores on the volume a grant that the operator is about to make. After a crash, the grant is then not
// mistaken for a manual one.
func (g grantRecord) recordIntent(grant ag.LoginGrant) error {
	return g.savePending(objectsync.JoinGrants(g.listGrants(), []ag.LoginGrant{grant}))
}

// savePending stores on the volume those of the operator's grants that the SQLServerLogin's status does not list yet.
// They would otherwise be forgotten if the task's answer is lost. It writes only if they have changed.
func (g grantRecord) savePending(allGrants []ag.LoginGrant) error {
	pending := objectsync.Unreported(allGrants, g.task.Granted)
	if reflect.DeepEqual(pending, g.file.Get().Grants.Of(g.task.ObjectUID, g.sid)) {
		return nil
	}

	if err := g.file.Update(func(objects *volume.Objects) {
		objects.Grants = objects.Grants.With(g.task.ObjectUID, g.sid, pending)
	}); err != nil {
		return fmt.Errorf("record the rights of login %s: %w", g.task.Name, err)
	}

	return nil
}
