//go:build linux

package serverobjects

import (
	"context"
	"encoding/hex"
	"errors"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/task"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// AskLoginTask begins a task for a login, or reports its progress.
func (cp *Copier) AskLoginTask(t ag.Task) ag.TaskAnswer { return cp.loginTasks.StartOrPoll(t) }

// LoginTaskLoop carries out the tasks for logins, one at a time, until ctx ends. A task does not wait for the
// secondaries: the operator repeats it until all replicas have the login.
func (cp *Copier) LoginTaskLoop(ctx context.Context) { cp.serveLoginTasks(ctx, cp.loginTasks) }

// AskWindowsTask begins a task for a Windows login, or reports its progress.
func (cp *Copier) AskWindowsTask(t ag.Task) ag.TaskAnswer { return cp.windowsTasks.StartOrPoll(t) }

// WindowsTaskLoop carries out the tasks for Windows logins, one at a time, until ctx ends.
func (cp *Copier) WindowsTaskLoop(ctx context.Context) { cp.serveLoginTasks(ctx, cp.windowsTasks) }

// serveLoginTasks carries out the tasks of a queue until ctx ends. Each is for a SQL login, a Windows login or the
// login for monitoring tools.
func (cp *Copier) serveLoginTasks(ctx context.Context, queue *task.Queue) {
	queue.Serve(ctx, func(ctx context.Context, t ag.Task, progress func(string, int)) ag.TaskAnswer {
		progress("checking login "+t.Login.Name, 0)

		runTask := cp.runSQLLoginTask
		switch t.Kind {
		case ag.TaskMonitoringLogin:
			runTask = cp.runMonitoringTask
		case ag.TaskWindowsLogin:
			runTask = cp.runWindowsLoginTask
		default:
		}

		result, err := runTask(ctx, *t.Login)

		return task.Finished(ag.TaskAnswer{Login: result}, err)
	})
}

// LoginObjectNameOf returns the name of the SQLServerLogin that manages the login with this SID. It returns "" if no
// task has found that login since the container started.
func (cp *Copier) LoginObjectNameOf(sid string) string {
	value, _ := cp.objectNames.Load(sid)
	name, _ := value.(string)

	return name
}

// rememberPassword keeps a login's password for the backups, unless it is a user's own.
func (cp *Copier) rememberPassword(sid string, task ag.LoginTask) {
	var password ag.Password
	if task.IsGenerated {
		password = task.Password
	}

	cp.generatedPasswords.Store(sid, password)
}

// GeneratedPasswordOf returns the password that the operator has generated for the login with this SID, or "" if it has
// another one. isKnown is false if no task has found that login since the container started.
func (cp *Copier) GeneratedPasswordOf(sid string) (password ag.Password, isKnown bool) {
	value, isKnown := cp.generatedPasswords.Load(sid)
	password, _ = value.(ag.Password)

	return password, isKnown
}

// applicationLogin holds the state of one running login task.
type applicationLogin struct {
	copier *Copier
	conn   mssql.Conn
	task   ag.LoginTask
}

// requirePrimary returns an error if this server is in a group and is not known to be its primary.
func (cp *Copier) requirePrimary() error {
	if v := cp.View.Snapshot(); cp.Config.Group != "" && (!v.LocalKnown || v.Local.Role != ag.RolePrimary) {
		return &ag.Error{Kind: ag.ErrUnreachable, Message: cp.Identity.Pod + " is not the primary now"}
	}

	return nil
}

func (cp *Copier) runSQLLoginTask(ctx context.Context, t ag.LoginTask) (*ag.LoginResult, error) {
	const isWindows = false
	return cp.runLoginTask(ctx, t, isWindows)
}

func (cp *Copier) runWindowsLoginTask(ctx context.Context, t ag.LoginTask) (*ag.LoginResult, error) {
	const isWindows = true
	return cp.runLoginTask(ctx, t, isWindows)
}

// runLoginTask creates, updates or drops the login of a SQLServerLogin, and then reconciles its database users. It runs
// only on the primary.
func (cp *Copier) runLoginTask(ctx context.Context, task ag.LoginTask, isWindows bool) (*ag.LoginResult, error) {
	if err := cp.requirePrimary(); err != nil {
		return nil, err
	}

	conn, err := cp.dialInsideIfRestored(ctx)
	if err != nil {
		return nil, err
	}

	defer func() { _ = conn.Close() }()
	work := applicationLogin{copier: cp, conn: conn, task: task}

	login, err := work.findLogin(ctx)
	if err != nil {
		return nil, err
	}

	// Unused means that no task has succeeded yet. A login with rights on the server is then not the object's own.
	neverCreated := task.Unused && (login.Name == "" || login.hasServerRights)

	var lookedUpSID string
	switch {
	case task.Delete && isWindows && neverCreated:
		return &ag.LoginResult{WhyKept: "the object was never ready, and has not created it"}, nil
	case task.Delete:
		return work.dropLogin(ctx, login)
	case isWindows:
		login, lookedUpSID, err = work.ensureWindowsLogin(ctx, login)
	default:
		if work.wasRestoredForObject(login) {
			// The object's Secret or the login's password is lost, so the object takes the login back.
			work.task.SID = login.SID
			work.task.PasswordRequested = true
		}

		login, err = work.ensureSQLLogin(ctx, login)
	}

	if err != nil {
		return nil, err
	}

	// The first task for a Windows login only reports the SID. The next one creates the login.
	if lookedUpSID != "" {
		return &ag.LoginResult{SID: lookedUpSID, LookedUp: true, Rights: &ag.LoginRights{}}, nil
	}

	if task.ObjectName != "" {
		cp.objectNames.Store(login.SID, task.ObjectName)
		cp.rememberPassword(login.SID, task)
	}

	result := &ag.LoginResult{SID: login.SID, IsDisabled: login.Disabled, LacksConnect: login.lacksConnect}
	err = work.reconcileUsers(ctx, login.Login, result)
	if !cp.Config.Contained { // in a contained group, SQL Server replicates the login itself
		result.ReplicasBehind, result.ReplicasNotSyncing = cp.findLaggingReplicas(login.Login)
	}

	return result, err
}

// wasRestoredForObject reports whether the login was restored from a backup and belongs to the task's SQLServerLogin.
// There are two cases. A new object, without a SID yet, has the name that the backup recorded for the login. Or the
// object knows the SID, and the login was restored without its password.
func (a applicationLogin) wasRestoredForObject(login serverLogin) bool {
	if a.task.SID == "" &&
		a.task.ObjectName != "" &&
		a.copier.recovery.LoginObjectName(login.SID) == a.task.ObjectName {
		return true
	}

	return a.task.SID == login.SID && lacksPassword(login.Login)
}

// serverLogin is the login that the server finds under the wanted name.
type serverLogin struct {
	ag.Login
	hasServerRights bool
	lacksConnect    bool
}

func (l serverLogin) toFoundLogin() objectsync.FoundLogin {
	return objectsync.FoundLogin{
		Exists:          l.Name != "",
		Name:            l.Name,
		SID:             l.SID,
		IsSQLLogin:      l.Kind == ag.LoginSQL,
		HasServerRights: l.hasServerRights,
	}
}

// findLogin reads the task's login. It returns the zero value if the login does not exist.
func (a applicationLogin) findLogin(ctx context.Context) (login serverLogin, err error) {
	row, err := mssql.FirstRow(a.query(ctx, tsql.FindLogin(a.task.Name)))
	if err != nil {
		return login, err
	}

	if row == nil {
		return login, a.requireSightOfAllLogins(ctx)
	}

	return serverLogin{
		hasServerRights: row.Bool(tsql.LoginPowerful),
		lacksConnect:    row.Bool(tsql.LoginLacksConnect),
		Login: ag.Login{
			Name:     row.Text("name"),
			Kind:     ag.LoginKind(strings.TrimSpace(row.Text("type"))),
			SID:      strings.ToUpper(hex.EncodeToString(row.Bytes("sid"))),
			Hash:     row.Bytes("password_hash"),
			Disabled: row.Bool(tsql.LoginDisabled),
		},
	}, nil
}

// requireSightOfAllLogins returns an error unless a login that the session does not see is really missing.
func (a applicationLogin) requireSightOfAllLogins(ctx context.Context) error {
	row, err := mssql.FirstRow(a.query(ctx, tsql.SeesAllLogins()))
	if err != nil || (row != nil && row.Bool("sees_all")) {
		return err
	}

	return &ag.Error{
		Kind:    ag.ErrUnreachable,
		Message: "the instance manager does not see the logins, because " + ag.ManagerLogin + " is no member of sysadmin",
	}
}

// ensureSQLLogin creates the login or sets its password to the one in its Secret, and returns the resulting login. It
// returns an error if the operator must not create or take over the login.
func (a applicationLogin) ensureSQLLogin(ctx context.Context, login serverLogin) (serverLogin, error) {
	found, err := a.inspectLogin(ctx, login)
	if err != nil {
		return login, err
	}

	name := a.task.Name

	password := string(a.task.Password)
	var statement tsql.Secret
	switch objectsync.PlanApplicationLogin(a.task, found) {
	case objectsync.LoginNothing:
		return login, nil
	case objectsync.LoginDropped:
		return login, ag.NewPersonError(ag.ReasonDropped,
			"login %s existed and was dropped on the server: the operator does not create it again until a "+
				"person asks for it", name)
	case objectsync.LoginNoLogin:
		return login, ag.NewPersonError(ag.ReasonNameTaken,
			"the server has a role, or a login without a password, that is called %s", name)
	case objectsync.LoginReserved:
		return login, ag.NewPersonError(ag.ReasonLoginRefused,
			"login %s is sa, or another login of SQL Server or of the operator: no object can have it. "+
				"Choose another name", name)
	case objectsync.LoginPowerful:
		return login, ag.NewPersonError(ag.ReasonLoginRefused,
			"login %s exists and has a server role or a permission on the server, so the operator does not "+
				"take it over. "+
				"Choose another name, or take these rights away until the object is ready", name)
	case objectsync.LoginOtherName:
		return login, ag.NewPersonError(ag.ReasonNameTaken,
			"the server takes the name %s for its login %s. Write it as the server does, or choose another name",
			name, login.Name)
	case objectsync.LoginForeign:
		refusal := ag.NewPersonError(ag.ReasonPasswordDiffers,
			"login %s exists with another password than the one in its Secret, so the operator does not change it",
			name)
		if a.task.SID != "" && a.task.SID != login.SID {
			refusal.Cause = ag.CauseLoginRecreated
		}

		return login, refusal
	case objectsync.LoginCreate:
		statement = tsql.CreateApplicationLogin(name, password, a.task.SID)
		a.copier.Log.Info("Login of an application is created", "login", name)
	case objectsync.LoginPassword:
		statement = tsql.SetLoginPassword(login.Name, password)
		a.copier.Log.Info("Login of an application gets a new password", "login", name)
	}

	if err := a.exec(ctx, statement.Text()); err != nil {
		return login, a.redactRefusal(err)
	}

	return a.findLogin(ctx)
}

// inspectLogin collects the facts that decide whether the operator may manage the login: which known password it has
// or, if it is missing, whether a user dropped it.
func (a applicationLogin) inspectLogin(
	ctx context.Context,
	login serverLogin,
) (found objectsync.FoundLogin, err error) {
	found = login.toFoundLogin()
	if found.Refusal(a.task) != "" {
		return found, nil // do not test a password: the result reveals whether it is correct
	}

	if !found.Exists && a.task.SID != "" {
		name, err := a.loginNameOfSID(ctx, a.task.SID)
		if err != nil {
			return found, err
		}

		if name != "" {
			return found, ag.NewPersonError(ag.ReasonRenamed, "login %s was renamed to %s", a.task.Name, name)
		}

		found.Dropped, err = a.copier.wasDroppedByUser(a.task.SID)

		return found, err
	}

	if !found.IsSQLLogin {
		return found, nil
	}

	// Try the wanted password, and then the earlier ones.
	if found.HasWantedPassword, err = a.hasPassword(ctx, login.Login, a.task.Password); found.HasWantedPassword ||
		err != nil {
		return found, err
	}

	for _, earlier := range a.task.EarlierPasswords {
		if found.HasEarlierPassword, err = a.hasPassword(ctx, login.Login, earlier); found.HasEarlierPassword ||
			err != nil {
			return found, err
		}
	}

	return found, nil
}

// hasPassword reports whether a login has the given password. It checks the hash if it knows the hash's format. Only
// otherwise does it try to log in, because a wrong password leaves a failed login in the error log.
func (a applicationLogin) hasPassword(ctx context.Context, login ag.Login, password ag.Password) (bool, error) {
	if login.Hash.Known() {
		return a.copier.verified.isPasswordOf(login, password, login.Hash.Matches), nil
	}

	return a.copier.ApplicationPasswordWorks(ctx, login.Name, string(password))
}

// wasDroppedByUser reports whether a missing login was dropped by a user, as opposed to lost by this replica. The
// primary's record of logins tells that. It returns an error while the record is not current yet.
func (cp *Copier) wasDroppedByUser(sid string) (bool, error) {
	if cp.Config.Group == "" || cp.Config.Contained {
		return true, nil // logins are not copied here, so only a user can have removed it
	}

	cp.logins.mu.Lock()
	isPublishing := cp.logins.publishesAsPrimary
	logins := cp.logins.publishedLogins
	cp.logins.mu.Unlock()

	if !isPublishing || slices.ContainsFunc(logins, func(l ag.Login) bool { return l.SID == sid }) {
		return false, &ag.Error{
			Kind:    ag.ErrUnreachable,
			Message: "a login is gone, and the instance manager does not know yet whether a person has dropped it",
		}
	}

	return slices.ContainsFunc(cp.LoginRecord().Dropped, func(r objectsync.Ref) bool { return r.SID == sid }), nil
}

// These are the SQL Server error numbers for a rejected password and for a login that cannot be dropped.
var (
	msgsWeakPassword = []int32{33062, 33064, 15115, 15116, 15117, 15118, 15156}
	msgsLoginInUse   = []int32{15434, 15174}
)

// redactRefusal returns err with a message that does not contain the password. A rejected password gets the reason
// ag.ReasonWeakPassword.
func (a applicationLogin) redactRefusal(err error) error {
	e := *mssql.AsError(err)
	if strings.Contains(e.Message, string(a.task.Password)) {
		e.Message = "SQL Server does not accept the statement"
	}

	if slices.ContainsFunc(msgsWeakPassword, e.Has) {
		return ag.NewPersonError(ag.ReasonWeakPassword, "SQL Server refuses the password of login %s: %s",
			a.task.Name, e.Message)
	}

	return &e
}

// dropLogin drops the application's login and then its database users. It keeps a login that has the same name but
// another SID. It also keeps a login that was renamed or is reserved, and then says why in the result.
func (a applicationLogin) dropLogin(ctx context.Context, login serverLogin) (*ag.LoginResult, error) {
	if a.task.SID == "" {
		return &ag.LoginResult{}, nil // the object has never had a login
	}

	if login.SID == a.task.SID && !login.toFoundLogin().IsReserved() {
		err := a.exec(ctx, tsql.DropLogin(login.Login))
		if e := mssql.AsError(err); slices.ContainsFunc(msgsLoginInUse, e.Has) {
			return nil, ag.NewPersonError(ag.ReasonInUse, "login %s is not dropped yet: %s", login.Name, e.Message)
		}

		if err != nil {
			return nil, err
		}

		a.copier.Log.Info("Login of an application was dropped", "login", login.Name)
	}

	switch name, err := a.loginNameOfSID(ctx, a.task.SID); {
	case err != nil:
		return nil, err
	case name != "":
		return &ag.LoginResult{WhyKept: "it was renamed, or is not an application's: the server calls it " + name}, nil
	}

	remainingUsers, err := a.dropUsers(ctx)
	if err != nil {
		return nil, err
	}

	return &ag.LoginResult{Differences: remainingUsers}, nil
}

// loginNameOfSID returns the name of the login with this SID, or "" if there is none.
func (a applicationLogin) loginNameOfSID(ctx context.Context, sid string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()

	name, err := local.PrincipalName(ctx, a.conn, sid)
	if errors.Is(err, local.ErrNoLogin) {
		return "", nil
	}

	return name, err
}

func (a applicationLogin) query(ctx context.Context, batch string) ([]mssql.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()

	return a.conn.Query(ctx, batch)
}

func (a applicationLogin) exec(ctx context.Context, batch string) error {
	_, err := a.query(ctx, batch)
	return err
}

// findLaggingReplicas returns the secondaries that may not have the current state of a login. Those in behind are
// expected to catch up. Those in unreachable have stopped requesting the primary's list.
func (cp *Copier) findLaggingReplicas(login ag.Login) (behind, unreachable []string) {
	now := cp.Clock.Now().Mono
	members := cp.View.Snapshot().Local.Configured
	cp.logins.mu.Lock()
	defer cp.logins.mu.Unlock()

	// No replica can have the change before this primary has published it.
	isPublished := cp.logins.publishesAsPrimary &&
		slices.ContainsFunc(cp.logins.publishedLogins, func(published ag.Login) bool {
			// Of an application's login, only the password is known here.
			samePassword := published.SID == login.SID && slices.Equal(published.Hash, login.Hash)

			return samePassword &&
				(published.SID != ag.SIDOfMonitoring || len(objectsync.Differences(published, login)) == 0)
		})
	for _, replica := range cp.Replicas() {
		// The kubelet can take a minute to update the configuration file after a scale-down.
		notInGroup := len(members) > 0 &&
			!slices.ContainsFunc(members, func(member ag.ConfiguredReplica) bool {
				return strings.EqualFold(member.Server, replica.Name)
			})
		if replica.Name == cp.Identity.Pod || replica.Mode == ag.ModeConfigurationOnly || notInGroup {
			continue
		}

		confirmed, hasRequested := cp.logins.confirmations[replica.Name]
		switch {
		case hasRequested && now-confirmed.at <= recentRequestWindow:
			if !isPublished || confirmed.revision != cp.logins.revision {
				behind = append(behind, replica.Name)
			}

		// Wait for the change to be published, and give the replicas time to find a new primary.
		case !isPublished || now-cp.logins.primarySince <= recentRequestWindow:
			behind = append(behind, replica.Name)
		default:
			unreachable = append(unreachable, replica.Name)
		}
	}

	return behind, unreachable
}
