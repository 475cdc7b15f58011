//go:build linux

package serverobjects

import (
	"context"
	"encoding/hex"
	"errors"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/leastprivilege"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// This file manages the database users of an application's login.

// loginDatabase is a database that a login's spec names, or in which the operator has granted it something.
type loginDatabase struct {
	// name is the database name as the server spells it.
	name            string
	online, trusted bool
	// declared is nil if the spec does not name the database.
	declared *ag.LoginDatabase
	granted  ag.LoginGrant
}

// findDatabases looks up the declared databases and those in granted, and merges names that the server resolves to the
// same database. The result missing lists the declared databases that do not exist.
func (a applicationLogin) findDatabases(
	ctx context.Context,
	granted []ag.LoginGrant,
) (all []*loginDatabase, missing []string, err error) {
	find := func(name string) (*loginDatabase, error) {
		row, err := mssql.FirstRow(a.query(ctx, tsql.OpenDatabase(name)))
		if err != nil || row == nil {
			return nil, err
		}

		name = row.Text(tsql.DatabaseName)
		if a.copier.Config.Containment().System(name) {
			return nil, nil
		}

		if i := slices.IndexFunc(all, func(d *loginDatabase) bool { return d.name == name }); i >= 0 {
			return all[i], nil
		}

		d := &loginDatabase{
			name:    name,
			online:  row.Bool(tsql.DatabaseOnline),
			trusted: row.Bool(tsql.DatabaseTrusted),
			granted: ag.LoginGrant{Database: name},
		}
		all = append(all, d)

		return d, nil
	}
	for _, want := range a.task.Databases {
		switch d, err := find(want.Name); {
		case err != nil:
			return nil, nil, err
		case d == nil:
			missing = append(missing, want.Name)
		case d.declared == nil:
			d.declared = &want
		default:
			d.declared.Roles = objectsync.JoinRoles(d.declared.Roles, want.Roles)
		}
	}

	for _, g := range granted {
		d, err := find(g.Database)
		if err != nil {
			return nil, nil, err
		}

		if d != nil {
			d.granted.User, d.granted.Roles = d.granted.User || g.User, objectsync.JoinRoles(d.granted.Roles, g.Roles)
		}
	}

	return all, missing, nil
}

// reconcileUsers gives the login its declared user and roles in each database, and writes the resulting rights to r.
func (a applicationLogin) reconcileUsers(ctx context.Context, l ag.Login, r *ag.LoginResult) error {
	granted := a.grantRecordOf(l.SID).listGrants()
	r.Rights = &ag.LoginRights{Granted: granted}

	all, missing, err := a.findDatabases(ctx, granted)
	if err != nil {
		return err
	}

	r.Missing = missing
	r.Rights = &ag.LoginRights{Complete: true}
	for _, d := range all {
		switch {
		case d.online:
			err = errors.Join(err, a.reconcileUser(ctx, d, l, r))
		case d.declared != nil:
			r.Missing = append(r.Missing, d.declared.Name)
			fallthrough
		default:
			r.Rights.Complete = false
		}

		r.Rights.Granted = objectsync.JoinGrants(r.Rights.Granted, []ag.LoginGrant{d.granted})
	}

	if unkept := a.grantRecordOf(l.SID).savePending(r.Rights.Granted); err == nil {
		return unkept
	}

	return err
}

func (a applicationLogin) grantRecordOf(sid string) grantRecord {
	return grantRecord{file: a.copier.Objects, task: a.task, sid: sid}
}

// reconcileUser reconciles the login's user and roles in one database, and adds the result to r.
func (a applicationLogin) reconcileUser(ctx context.Context, d *loginDatabase, l ag.Login, r *ag.LoginResult) error {
	f, unread := a.findUser(ctx, d, l)
	if unread == nil {
		unread = a.normalizeRoleNames(ctx, d)
	}

	if unread != nil {
		r.Rights.Complete = false
		return unread
	}

	if f.Taken && d.declared != nil {
		return ag.NeedPerson(ag.ReasonNameTaken, "database %s has a user or role %s that does not belong to the login",
			d.name, l.Name)
	}

	var change objectsync.UserChange
	if d.declared != nil {
		change = objectsync.ApplicationUser(*d.declared, a.task.Apply, l.Name, f)
	}

	var revoked []string
	var drop bool
	if a.task.Exact {
		revoked, drop = objectsync.Revoked(d.declared, d.granted, f)
	}

	var err error
	if steps := userSteps(l.Name, f, change, revoked); len(steps) > 0 || drop {
		d.granted.User, d.granted.Roles = d.granted.User || change.Create,
			objectsync.JoinRoles(d.granted.Roles, change.Roles)
		if err = a.grantRecordOf(l.SID).recordIntent(d.granted); err == nil {
			err = a.changeUser(ctx, d, steps...)
		}

		if err == nil && drop {
			_, err = a.dropUser(ctx, d, f.User)
		}

		f, unread = a.findUser(ctx, d, l)
		if unread != nil {
			r.Rights.Complete = false
			return errors.Join(err, unread)
		}
	}

	d.granted = objectsync.StillGranted(d.granted, f)
	reportUser(d, l.Name, f, r)

	if err == nil && change.Refused != "" {
		return ag.NeedPerson(ag.ReasonRoleRefused,
			"with role %s in database %s login %s could take over the whole server, "+
				"because the database is TRUSTWORTHY and belongs to a member of sysadmin. "+
				"Choose another role, or run: ALTER DATABASE %s SET TRUSTWORTHY OFF",
			change.Refused, d.name, l.Name, tsql.Ident(d.name))
	}

	return err
}

func userSteps(
	login string,
	f objectsync.FoundUser,
	change objectsync.UserChange,
	revoked []string,
) (steps []tsql.UserStep) {
	user := f.User
	switch {
	case change.Create:
		user = login
		steps = append(steps, tsql.CreateUser(login))
	case change.Adopt:
		user = login
		steps = append(steps, tsql.AdoptUser(login))
	}

	for _, role := range change.Roles {
		steps = append(steps, tsql.AddToRole(role, user))
	}

	for _, role := range revoked {
		steps = append(steps, tsql.DropFromRole(role, user))
	}

	return steps
}

// reportUser adds to r the login's roles in a database and how they differ from the spec.
func reportUser(d *loginDatabase, login string, f objectsync.FoundUser, r *ag.LoginResult) {
	has := ag.LoginDatabase{Name: d.name, Roles: f.RolesOf(f.User)}
	switch {
	case f.Owner:
		has.Roles = []string{"db_owner"}
	case f.User == "":
		return
	case d.declared != nil:
		r.Differences = append(r.Differences, objectsync.ApplicationUser(*d.declared, false, login, f).Differences...)
	case len(has.Roles) > 0:
		r.Differences = append(r.Differences,
			"user "+f.User+" is still in role "+strings.Join(has.Roles, ", ")+" of database "+d.name+
				", which is no longer declared")
	default:
		r.Differences = append(r.Differences,
			"user "+f.User+" is still in database "+d.name+", which is no longer declared")
	}

	r.Rights.Databases = append(r.Rights.Databases, has)
}

// dropUsers drops the users of a dropped login, so that a later login with the same name does not inherit their rights.
// It returns a message for each user that remains.
func (a applicationLogin) dropUsers(ctx context.Context) (left []string, err error) {
	all, _, err := a.findDatabases(ctx, a.grantRecordOf(a.task.SID).listGrants())
	if err != nil {
		return nil, err
	}

	for _, d := range all {
		if !d.online {
			left = append(left, "database "+d.name+" is not online, so its user stays with its roles")
			continue
		}

		f, err := a.findUser(ctx, d, ag.Login{Name: a.task.Name, SID: a.task.SID})
		if err != nil {
			return nil, err
		}

		if f.User == "" {
			continue
		}

		if err := a.changeUser(ctx, d,
			userSteps(a.task.Name, f, objectsync.UserChange{}, f.RolesOf(f.User))...); err != nil {
			return nil, err
		}

		why, err := a.dropUser(ctx, d, f.User)
		if err != nil {
			return nil, err
		}

		if why != "" {
			left = append(left, "user "+f.User+" stays in database "+d.name+" without roles: "+why)
		}
	}

	return left, nil
}

// dropUser drops a database user. If SQL Server refuses, for example because the user owns a schema, it
// returns the reason and no error.
func (a applicationLogin) dropUser(ctx context.Context, d *loginDatabase, user string) (why string, err error) {
	err = a.execConfined(ctx, d, tsql.DropUser(user))
	if e := mssql.AsError(err); e != nil && e.Kind == ag.ErrMsg {
		return e.Error(), nil
	}

	return "", err
}

func (a applicationLogin) changeUser(ctx context.Context, d *loginDatabase, steps ...tsql.UserStep) error {
	if len(steps) == 0 {
		return nil
	}

	err := a.execConfined(ctx, d, steps...)
	if err == nil || mssql.AsError(err).Kind == ag.ErrPerson {
		return err
	}

	e := *mssql.AsError(err)
	e.Message = "cannot change the rights of login " + a.task.Name + " in database " + d.name + ": " + e.Message

	return &e
}

func (a applicationLogin) execConfined(ctx context.Context, d *loginDatabase, steps ...tsql.UserStep) error {
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()

	return leastprivilege.Exec(ctx, a.copier.DialInside, d.name, tsql.ChangeUser(steps...))
}

// normalizeRoleNames replaces the declared role names with the database's spelling, because its collation may
// treat several spellings as equal.
func (a applicationLogin) normalizeRoleNames(ctx context.Context, d *loginDatabase) error {
	if d.declared == nil || len(d.declared.Roles) == 0 {
		return nil
	}

	results, err := a.query(ctx, tsql.SpelledRoles(d.name, d.declared.Roles))
	if err != nil {
		return err
	}

	if len(results) != len(d.declared.Roles) {
		return errors.New("the server did not tell the roles of database " + d.name)
	}

	roles := slices.Clone(d.declared.Roles)
	for i, r := range results {
		if len(r.Rows) > 0 {
			roles[i] = r.Row(0).Text(tsql.RoleColumn)
		}
	}

	d.declared.Roles = objectsync.JoinRoles(roles)

	return nil
}

func (a applicationLogin) findUser(
	ctx context.Context,
	d *loginDatabase,
	l ag.Login,
) (f objectsync.FoundUser, err error) {
	sid, err := hex.DecodeString(l.SID)
	if err != nil {
		return f, err
	}

	results, err := a.query(ctx, tsql.DatabaseUser(d.name, l.Name, sid))
	if err != nil {
		return f, err
	}

	if len(results) != tsql.DatabaseUserSets {
		return f, errors.New("the server did not tell the users of database " + d.name)
	}

	f.Trusted = d.trusted
	for _, row := range results[0].All() {
		switch {
		case !row.Bool(tsql.UserMapped):
			// Adopt an orphaned user only if its name differs at most in case. With another spelling, its
			// roles are not detected here.
			f.Orphan = row.Bool(tsql.UserOrphan) && strings.EqualFold(row.Text("name"), l.Name)
			f.Taken = !f.Orphan
		case row.Bool(tsql.UserOwner):
			f.Owner = true
		default:
			f.User, f.Permitted = row.Text("name"), row.Bool(tsql.UserPermitted)
		}
	}

	f.Taken = f.Taken && f.User == "" && !f.Owner
	for _, row := range results[1].All() {
		f.Members = append(f.Members, objectsync.RoleMember{
			Role:   row.Text(tsql.RoleColumn),
			Member: row.Text(tsql.RoleMember),
		})
	}

	return f, nil
}
