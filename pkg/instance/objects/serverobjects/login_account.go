//go:build linux

package serverobjects

import (
	"context"
	"encoding/hex"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// sidOfDomain starts the SID of each account and group of a domain (S-1-5-21). Built-in ones such as Administrators
// have others, whatever name leads to them.
const sidOfDomain = "010500000000000515000000"

// ensureWindowsLogin creates a Windows login, and returns it. No password proves that such a login is an object's, and
// its SID is the same for everyone. So a first task only returns the SID as lookedUp, which the object records before
// the next task creates the login.
func (a applicationLogin) ensureWindowsLogin(
	ctx context.Context,
	l serverLogin,
) (_ serverLogin, lookedUp string, err error) {
	t := a.task
	switch restored := t.ObjectName != "" && a.copier.Restored(l.SID) == t.ObjectName; {
	case l.Name == "":
	case !strings.HasPrefix(l.SID, sidOfDomain), !restored && l.SID != t.SID && l.SID != t.EarlierSID:
		return l, "", ag.NeedPerson(ag.ReasonNameTaken,
			"login %s exists, and the operator never takes over a Windows login. Manage it with T-SQL, or drop it",
			l.Name)
	case !restored && t.Unused && l.hasServerRights:
		return l, "", ag.NeedPerson(ag.ReasonLoginRefused,
			"login %s has a server role or a permission on the server. "+
				"Take these rights away until the object is ready", l.Name)
	default:
		return l, "", nil
	}

	if !t.Unused {
		switch f, err := a.inspectLogin(ctx, l); {
		case err != nil:
			return l, "", err
		case f.Dropped:
			return l, "", ag.NeedPerson(ag.ReasonDropped, "login %s existed and was dropped on the server", t.Name)
		}
	}

	sid, err := a.lookUpSID(ctx)
	if err != nil || (t.Unused && sid != t.SID) {
		return l, sid, err
	}

	a.copier.Log.Info("Windows login is created", "login", t.Name)

	if err := a.exec(ctx, tsql.CreateWindowsLogin(t.Name, t.SID).Text()); err != nil {
		return l, "", err
	}

	l, err = a.findLogin(ctx)

	return l, "", err
}

// lookUpSID returns the SID that the directory has for the task's name, unless a login would give it rights
// that no object can give.
func (a applicationLogin) lookUpSID(ctx context.Context) (string, error) {
	name := a.task.Name

	row, err := mssql.FirstRow(a.query(ctx, tsql.AccountSID(name)))
	if e := mssql.AsError(err); e != nil && e.Kind != ag.ErrTimeout {
		return "", err
	}

	if row == nil || len(row.Bytes("sid")) == 0 {
		return "", ag.NeedPerson(ag.ReasonAccountNotFound,
			"%s does not find %s in the directory. Check the name, that the pod has its keytab, "+
				"and that it reaches a domain controller", a.copier.Identity.Pod, name)
	}

	sid := strings.ToUpper(hex.EncodeToString(row.Bytes("sid")))
	if !strings.HasPrefix(sid, sidOfDomain) {
		return "", ag.NeedPerson(ag.ReasonLoginRefused,
			"%s is a built-in account or group, and no object can have it. Name one of the domain", name)
	}

	switch other, err := a.nameOf(ctx, sid); {
	case err != nil:
		return "", err
	case other != "":
		return "", ag.NeedPerson(ag.ReasonNameTaken,
			"%s has the login %s, and the operator never takes over a Windows login. Manage it with T-SQL, or drop it",
			name, other)
	case !a.task.Unused: // the object had this login, so what it owns was given to it
		return sid, nil
	}

	right, err := a.findDormantRight(ctx, row.Bytes("sid"))
	if right != "" {
		return "", ag.NeedPerson(ag.ReasonLoginRefused,
			"%s %s, and a login would give it those rights. Remove them, or create the login with T-SQL", name, right)
	}

	return sid, err
}

// findDormantRight names a right beyond ordinary databases that a SID has without a login, or returns "".
func (a applicationLogin) findDormantRight(ctx context.Context, sid []byte) (string, error) {
	switch owned, err := mssql.FirstRow(a.query(ctx, tsql.OwnedBy(sid))); {
	case err != nil:
		return "", err
	case owned != nil:
		return "owns " + owned.Text("name"), nil
	}

	databases, err := mssql.Rows(a.query(ctx, tsql.PowerfulDatabases()))
	for _, d := range databases {
		switch f, err := a.findUser(ctx, &loginDatabase{name: d.Text("name")}, ag.Login{
			Name: a.task.Name,
			SID:  hex.EncodeToString(sid),
		}); {
		case err != nil:
			return "", err
		case f.User != "" || f.Owner:
			return "has a user in the system or TRUSTWORTHY database " + d.Text("name"), nil
		}
	}

	return "", err
}
