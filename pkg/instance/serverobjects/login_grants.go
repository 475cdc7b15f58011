//go:build linux

package serverobjects

import (
	"fmt"
	"reflect"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

// grantRecord is what the operator has granted to one login. The record is in the status of the login's object, and comes with
// each task. What is not there yet is on the volume: neither a lost answer nor a restart may turn a grant into a person's.
type grantRecord struct {
	file *volume.ObjectsFile
	task ag.LoginTask
	sid  string
}

func (g grantRecord) all() []ag.LoginGrant {
	return objectsync.JoinGrants(g.task.Granted, g.file.Get().Grants.Of(g.task.Object, g.sid))
}

// intend enters a grant before it is made.
func (g grantRecord) intend(grant ag.LoginGrant) error {
	return g.keep(objectsync.JoinGrants(g.all(), []ag.LoginGrant{grant}))
}

// keep enters all that is granted now. It writes only a change.
func (g grantRecord) keep(granted []ag.LoginGrant) error {
	pending := objectsync.Unreported(granted, g.task.Granted)
	if reflect.DeepEqual(pending, g.file.Get().Grants.Of(g.task.Object, g.sid)) {
		return nil
	}
	if err := g.file.Update(func(r *volume.Objects) { r.Grants = r.Grants.With(g.task.Object, g.sid, pending) }); err != nil {
		return fmt.Errorf("record the rights of login %s: %w", g.task.Name, err)
	}
	return nil
}
