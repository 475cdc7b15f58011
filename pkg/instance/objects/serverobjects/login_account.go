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

// domainSIDPrefix starts the SID of each account and group of a domain (S-1-5-21). Built-in ones such as Administrators
// have other SIDs, under whatever name they are looked up.
const domainSIDPrefix = "010500000000000515000000"

// ensureWindowsLogin creates the Windows login of a SQLServerLogin if it is missing, and returns it. It never takes
// over a login that exists, because no password can prove whose it is. So creation takes two tasks: the first only
// returns the account's SID as lookedUpSID, which the object records, and the second creates the login.
func (a applicationLogin) ensureWindowsLogin(
	ctx context.Context,
	login serverLogin,
) (_ serverLogin, lookedUpSID string, err error) {
	task := a.task
	// The object is the SQLServerLogin. A login belongs to it if it has the object's SID, or that of an earlier object
	// of the same name. A login that was restored with the server belongs to it if the backup names this object.
	restored := task.ObjectName != "" && a.copier.recovery.LoginObjectName(login.SID) == task.ObjectName
	belongsToObject := restored || login.SID == task.SID || login.SID == task.EarlierSID

	switch {
	case login.Name == "": // the login does not exist, and is created below
	case !strings.HasPrefix(login.SID, domainSIDPrefix) || !belongsToObject:
		return login, "", ag.NewPersonError(ag.ReasonNameTaken,
			"login %s exists, and the operator never takes over a Windows login. Manage it with T-SQL, or drop it",
			login.Name)
	case !restored && task.Unused && login.hasServerRights:
		return login, "", ag.NewPersonError(ag.ReasonLoginRefused,
			"login %s has a server role or a permission on the server. "+
				"Take these rights away until the object is ready", login.Name)
	default:
		return login, "", nil
	}

	// Unused is true until a task has succeeded. After that, a login that a user has dropped is not created again.
	if !task.Unused {
		switch found, err := a.inspectLogin(ctx, login); {
		case err != nil:
			return login, "", err
		case found.Dropped:
			return login, "", ag.NewPersonError(ag.ReasonDropped, "login %s existed and was dropped on the server",
				task.Name)
		}
	}

	sid, err := a.lookUpSID(ctx)
	if err != nil || (task.Unused && sid != task.SID) {
		return login, sid, err
	}

	a.copier.Log.Info("Windows login is created", "login", task.Name)

	if err := a.exec(ctx, tsql.CreateWindowsLogin(task.Name, task.SID).Text()); err != nil {
		return login, "", err
	}

	login, err = a.findLogin(ctx)

	return login, "", err
}

// lookUpSID returns the SID that Active Directory has for the task's account. It refuses an account that is built in,
// that has a login already, or that would gain dangerous rights through a login.
func (a applicationLogin) lookUpSID(ctx context.Context) (string, error) {
	name := a.task.Name

	row, err := mssql.FirstRow(a.query(ctx, tsql.AccountSID(name)))
	// A timeout is reported below, as an account that is not found.
	if e := mssql.AsError(err); e != nil && e.Kind != ag.ErrTimeout {
		return "", err
	}

	if row == nil || len(row.Bytes("sid")) == 0 {
		return "", ag.NewPersonError(ag.ReasonAccountNotFound,
			"%s does not find %s in the directory. Check the name, that the pod has its keytab, "+
				"and that it reaches a domain controller", a.copier.Identity.Pod, name)
	}

	sid := strings.ToUpper(hex.EncodeToString(row.Bytes("sid")))
	if !strings.HasPrefix(sid, domainSIDPrefix) {
		return "", ag.NewPersonError(ag.ReasonLoginRefused,
			"%s is a built-in account or group, and no object can have it. Name one of the domain", name)
	}

	switch existingLogin, err := a.loginNameOfSID(ctx, sid); {
	case err != nil:
		return "", err
	case existingLogin != "":
		return "", ag.NewPersonError(ag.ReasonNameTaken,
			"%s has the login %s, and the operator never takes over a Windows login. Manage it with T-SQL, or drop it",
			name, existingLogin)
	case !a.task.Unused: // the object had this login, so what it owns was given to it
		return sid, nil
	}

	right, err := a.findDormantRight(ctx, row.Bytes("sid"))
	if right != "" {
		return "", ag.NewPersonError(ag.ReasonLoginRefused,
			"%s %s, and a login would give it those rights. Remove them, or create the login with T-SQL", name, right)
	}

	return sid, err
}

// findDormantRight looks for a dangerous right that an account would gain as soon as it gets a login: it owns a
// database or a job, or has a user in a system or TRUSTWORTHY database. It returns a description of the right, or "".
func (a applicationLogin) findDormantRight(ctx context.Context, sid []byte) (string, error) {
	switch owned, err := mssql.FirstRow(a.query(ctx, tsql.OwnedBy(sid))); {
	case err != nil:
		return "", err
	case owned != nil:
		return "owns " + owned.Text("name"), nil
	}

	databases, err := mssql.Rows(a.query(ctx, tsql.PowerfulDatabases()))
	for _, database := range databases {
		login := ag.Login{Name: a.task.Name, SID: hex.EncodeToString(sid)}
		switch user, err := a.findUser(ctx, &loginDatabase{name: database.Text("name")}, login); {
		case err != nil:
			return "", err
		case user.User != "" || user.IsOwner:
			return "has a user in the system or TRUSTWORTHY database " + database.Text("name"), nil
		}
	}

	return "", err
}
