package engine

import (
	"fmt"
	"slices"
	"strconv"
	"time"
)

// session is one connection that has logged in.
type session struct {
	id              SessionID
	loginRequest    LoginRequest
	login           PrincipalID
	since           time.Time
	db              DatabaseID
	firstDB         DatabaseID
	context         map[string]contextValue
	txn             *transaction
	wait            *wait
	dead            bool
	command         string
	text            string
	running         bool
	began           time.Time
	ended           time.Time
	transfer        *Transfer
	principal       *Principal
	savedIdentities []identity // what EXECUTE AS has put aside
	// confinedTo is the database in which EXECUTE AS has made the session a user, or 0. Elsewhere it is then only
	// guest.
	confinedTo DatabaseID
	user       PrincipalID
	// openKey is the database whose master key the session has opened.
	openKey        DatabaseID
	containedGroup *group // the contained group that it has logged in to
}

type contextValue struct {
	text     string
	null     bool
	readOnly bool
}

// processInfo returns the name of the session in the error log.
func (s *session) processInfo() string { return "spid" + strconv.Itoa(int(s.id)) }

func (s *session) loginSID() []byte { return s.principal.SID }

// usesDatabase reports whether the database is the session's current one or its contained master, or is part of its
// transaction, backup or restore.
func (s *session) usesDatabase(db *database) bool {
	isContext := s.db == s.idOf(db) ||
		(s.containedGroup != nil && s.containedGroup.containedDatabase(masterSuffix) == db)
	isInTransaction := s.txn != nil && s.txn.findPart(db) != nil

	return isContext || isInTransaction || s.hasTransferOf(db)
}

func (s *session) hasTransferOf(d *database) bool { return s.transfer != nil && s.transfer.db == d }

const firstUserSession SessionID = 51

// sessionByID returns the session, or noSession if there is none. It never returns nil.
func (in *Instance) sessionByID(id SessionID) *session {
	i, ok := slices.BinarySearchFunc(in.sessions, id, func(s *session, id SessionID) int { return int(s.id - id) })
	if !ok {
		return in.noSession
	}

	return in.sessions[i]
}

// Login authenticates a client and opens its session. Most refusals are Msg 18456, whose reason is only in the error
// log. A disabled login gets Msg 18470, and a password that must change or has expired 18488 or 18487. If the database
// cannot be opened, Msg 4060 or 4064 comes first. A second dedicated administrator connection gets Msg 17810.
func (in *Instance) Login(now time.Time, request LoginRequest) (SessionID, error) {
	in.advanceTo(now)
	client := orText(request.Address, "<local machine>")
	denied := func(state int, why string) *Error {
		in.logf(0, "Logon", "Error: 18456, Severity: 14, State: %d.", state)
		in.logf(18456, "Logon", "Login failed for user '%s'. Reason: %s [CLIENT: %s]", request.User, why, client)

		return msg(18456, 14, 1, "Login failed for user '%s'.", request.User)
	}
	refused := func(number int32, why string) error {
		in.logf(0, "Logon", "Error: %d, Severity: 14, State: 1.", number)
		in.logf(number, "Logon", "Login failed for user '%s'. Reason: %s [CLIENT: %s]", request.User, why, client)

		return msg(number, 14, 1, "Login failed for user '%s'. Reason: %s", request.User, why)
	}

	inside, err := in.containedGroupForLogin(request)
	if err != nil {
		return 0, append(Errors(Messages(err)),
			msg(4060, 11, 1, "Cannot open database \"%s\" requested by the login. The login failed.", request.Database),
			denied(38, fmt.Sprintf("Failed to open the explicitly specified database '%s'.", request.Database)))
	}

	principal := in.stateOf(inside).loginByName(request.User)
	if request.SIDs != nil {
		principal = in.stateOf(inside).loginForTicket(request)
	}

	switch {
	case principal == nil:
		return 0, denied(5, "Could not find a login matching the name provided.")
	case request.SIDs == nil && principal.Type != principalSQL:
		return 0, denied(6, "Attempting to use an NT account name with SQL Server Authentication.")
	case request.SIDs == nil && !in.isPasswordOf(principal, request.Password):
		if in.wrongPasswords == nil {
			in.wrongPasswords = map[PrincipalID]badPasswords{}
		}

		in.wrongPasswords[principal.ID] = badPasswords{
			count: in.wrongPasswords[principal.ID].count + 1,
			last:  in.wallNow(),
		}
		state := 8
		if principal.IsDisabled {
			state = 7
		}

		return 0, denied(state, "Password did not match that for the login provided.")
	case principal.IsDisabled:
		return 0, refused(18470, "The account is disabled.")
	case principal.MustChange:
		return 0, refused(18488, "The password of the account must be changed.")
	case principal.isPasswordExpired(in.wallNow()):
		return 0, refused(18487, "The password of the account has expired.")
	case !in.stateOf(inside).holdsPermission(principal.ID, "CONNECT SQL"):
		return 0, denied(12,
			"Login-based server access validation failed with an infrastructure error. Check for previous errors.")
	}

	if in.cfg.SingleUser && len(in.sessions) > 0 {
		return 0, refused(18461, "Server is in single user mode. Only one administrator can connect at this time.")
	}

	delete(in.wrongPasswords, principal.ID)

	newSession := &session{
		loginRequest:   request,
		login:          principal.ID,
		principal:      principal,
		since:          in.wallNow(),
		db:             MasterID,
		ended:          in.wallNow(),
		containedGroup: inside,
	}
	if request.Admin && !in.isSysadmin(newSession) {
		return 0, denied(12, "Only members of sysadmin can use the dedicated administrator connection.")
	}

	if request.Admin && slices.ContainsFunc(in.sessions, func(x *session) bool { return x.loginRequest.Admin }) {
		return 0, msg(17810, 20, 2,
			"Could not connect because the maximum number of '1' dedicated administrator connections already exists.")
	}

	name := request.Database
	state := 38

	why := "Failed to open the explicitly specified database '%s'."
	unopened := msg(4060, 11, 1, "Cannot open database \"%s\" requested by the login. The login failed.", name)
	if name == "" {
		name = principal.DefaultDatabase
		state = 40
		why = "Failed to open the database '%s' specified in the login properties."
		unopened = msg(4064, 11, 1, "Cannot open user default database. Login failed.")
	}

	if name != "" {
		db := in.databaseByName(name)
		if err := in.checkCanEnter(newSession, db, name); err != nil {
			errs := Errors{}
			if db != nil && db.member != nil {
				errs = append(errs, Messages(err)...)
			}

			return 0, append(errs, unopened, denied(state, fmt.Sprintf(why, name)))
		}

		newSession.db = newSession.idOf(db)
	}

	in.registerSession(newSession)

	return newSession.id, nil
}

// loginForTicket returns the login of a Kerberos ticket's account, or else of the first of its groups that has one. It
// matches by SID only, and gives the result the account's name.
func (st *ServerState) loginForTicket(request LoginRequest) *Principal {
	for _, sid := range request.SIDs {
		if p := st.principalBySID(sid); p != nil && (p.Type == "U" || p.Type == "G") {
			named := *p
			named.Name = request.User

			return &named
		}
	}

	return nil
}

// registerSession gives a session the first free ID.
func (in *Instance) registerSession(session *session) {
	i := 0
	for session.id = firstUserSession; i < len(in.sessions) && in.sessions[i].id == session.id; i++ {
		session.id++
	}

	session.firstDB = session.db
	in.sessions = slices.Insert(in.sessions, i, session)
}

func orText(s, other string) string {
	if s == "" {
		return other
	}

	return s
}

// Logout ends a session and rolls back its transaction.
func (in *Instance) Logout(now time.Time, id SessionID) {
	in.advanceTo(now)

	caller := in.sessionByID(id)
	if caller == in.noSession {
		return
	}

	caller.dead = true
	if caller.wait != nil {
		in.CancelWait(now, caller.wait.id)
	}

	in.rollBackTransaction(caller)
	in.sessions = slices.DeleteFunc(in.sessions, func(x *session) bool { return x == caller })
}

// ResetSession runs sp_reset_connection: session context, transaction and database go back to the state after login
// (FG 1.4).
func (in *Instance) ResetSession(now time.Time, id SessionID) error {
	in.advanceTo(now)
	session := in.sessionByID(id)
	in.rollBackTransaction(session)

	if len(session.savedIdentities) > 0 {
		return msg(18059, 16, 1,
			"The connection has been dropped because the principal that opened it subsequently assumed a new "+
				"security context, and then tried to reset the connection under its impersonated security context. "+
				"This scenario is not supported. See \"Impersonation Overview\" in Books Online.")
	}

	session.context = nil
	session.db = session.firstDB
	if d := in.databaseOf(session, session.db); d == nil || in.checkCanEnter(session, d, "") != nil {
		session.db = MasterID
	}

	return nil
}

// checkCanEnter checks that the session may use the database as its context.
func (in *Instance) checkCanEnter(session *session, db *database, name string) error {
	if db == nil {
		return msg(911, 16, 1, "Database '%s' does not exist. Make sure that the name is entered correctly.", name)
	}

	if err := in.checkUsable(session, db, ForReading); err != nil {
		return err
	}

	if !in.isUser(session, db) {
		return msg(916, 14, 2,
			"The server principal \"%s\" is not able to access the database \"%s\" under the current security context.",
			session.principal.Name, db.state.Name)
	}

	return in.checkUserAccess(session, db)
}

// UseDatabase runs USE. It can fail with Msg 911, 916, 976, 978, 983 and the database state errors of FG 1.11.
func (in *Instance) UseDatabase(now time.Time, id SessionID, name string) error {
	in.advanceTo(now)

	session := in.sessionByID(id)
	db := in.databaseNamed(session, name)
	if err := in.checkCanEnter(session, db, name); err != nil {
		return err
	}

	session.db = session.idOf(db)

	return nil
}

// CurrentDatabase returns the session's database context.
func (in *Instance) CurrentDatabase(id SessionID) (DatabaseID, string) {
	session := in.sessionByID(id)
	if d := in.databaseByID(session.db); d != nil {
		return session.db, d.state.Name
	}

	return MasterID, "master"
}

// SetSessionContext runs sp_set_session_context, and keeps the value as text. A read-only key gets Msg 15664.
func (in *Instance) SetSessionContext(now time.Time, id SessionID, key, value string, isNull, readOnly bool) error {
	in.advanceTo(now)

	session := in.sessionByID(id)
	k := foldName(key)
	if session.context[k].readOnly {
		return msg(15664, 16, 1,
			"Cannot set key '%s' in the session context. The key has been set as read_only for this session.", key)
	}

	if session.context == nil {
		session.context = map[string]contextValue{}
	}

	session.context[k] = contextValue{text: value, null: isNull, readOnly: readOnly}

	return nil
}

// SessionContext returns SESSION_CONTEXT(key).
func (in *Instance) SessionContext(id SessionID, key string) (string, bool) {
	v, ok := in.sessionByID(id).context[foldName(key)]
	return v.text, ok && !v.null
}

// BeginRequest records that the session runs a batch, for sys.dm_exec_requests.
func (in *Instance) BeginRequest(now time.Time, id SessionID, command, text string) {
	in.advanceTo(now)
	session := in.sessionByID(id)
	in.counters.batches++
	session.running = true
	session.command = command
	session.text = text
	session.began = in.wallNow()
}

// EndRequest ends what BeginRequest began.
func (in *Instance) EndRequest(now time.Time, id SessionID) {
	in.advanceTo(now)
	session := in.sessionByID(id)
	session.running = false
	session.ended = in.wallNow()
}

func killedError() *Error {
	return msg(596, 21, 1, "Cannot continue the execution because the session is in the kill state.")
}

// killSessions ends the matching sessions. Their transactions are rolled back, and their waits end with the error.
func (in *Instance) killSessions(matches func(*session) bool, why *Error) {
	var ids []SessionID
	for _, session := range in.sessions {
		if session.dead || !matches(session) {
			continue
		}

		session.dead = true
		ids = append(ids, session.id)
		if wait := session.wait; wait != nil {
			if wait.cancel != nil {
				wait.cancel()
			}

			in.completeWait(wait, why)
		}

		in.rollBackTransaction(session)
		session.db = MasterID
	}

	if len(ids) > 0 {
		in.emitEffect(Kill{Sessions: ids, Err: why})
	}
}

// Shutdown runs SHUTDOWN [WITH NOWAIT]; it ends in an Exit effect.
func (in *Instance) Shutdown(now time.Time, id SessionID, nowait bool) error {
	in.advanceTo(now)

	session := in.sessionByID(id)
	if !in.hasServerPermission(session, "SHUTDOWN") {
		return msg(6004, 10, 1, "User does not have permission to perform this action.")
	}

	in.logf(0, session.processInfo(), "Server shut down by request from login %s.", session.principal.Name)
	in.stopServer(nowait)

	return nil
}

// Stop is a clean stop from outside (SIGTERM): SHUTDOWN without a session.
func (in *Instance) Stop(now time.Time) {
	in.advanceTo(now)
	in.logf(0, "Server", "SQL Server is terminating because of a system shutdown.")
	in.stopServer(withCheckpoints)
}

// These tell stopServer whether to stop as SHUTDOWN WITH NOWAIT does.
const (
	withNowait      = true
	withCheckpoints = false
)

// stopServer ends the process. Unless nowait is set, it first runs a checkpoint in each database, and a secondary sends
// [Lingers].
func (in *Instance) stopServer(nowait bool) {
	if !nowait {
		for _, db := range in.databases {
			in.checkpointDatabase(db, evenIfLogIsShort)

			if db.state.RedoAfter != 0 && in.redoQueueBytes(db) == 0 {
				in.setState(db, func(st *DatabaseState) { st.RedoAfter = 0 })
			}

			if db.member != nil && !db.state.Suspended && in.cfg.Readings.CleanStopSuspends {
				in.setState(db, func(st *DatabaseState) { st.Suspended, st.Suspend = true, suspendRestart })
			}
		}

		for _, g := range in.groups {
			if l := in.linkTo(g.knownPrimary); g.role == RoleSecondary && l != nil {
				in.sendMessage(l, Lingers{})
			}
		}
	}

	in.exited = true
	in.emitEffect(Exit{Code: 0, Reason: "shutdown"})
}
