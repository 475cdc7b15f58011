package tsql

import "strconv"

// Columns of [ClientSessions].
const (
	SessionID    = "session_id"
	SessionLogin = "login"
	SessionHost  = "host"
)

// ClientSessions lists the sessions of applications, people and job steps. It leaves out those of the operator, of the
// instance managers, and of SQL Server's own services.
func ClientSessions() string {
	return namedBatch("ClientSessions", `SELECT s.session_id, s.original_login_name AS login, s.host_name AS host
FROM sys.dm_exec_sessions AS s
WHERE s.is_user_process = 1 AND s.session_id <> @@SPID AND (s.program_name IS NULL OR s.program_name LIKE N'SQLAgent - TSQL JobStep%'
  OR s.program_name NOT LIKE N'kubectl-mssql%' AND s.program_name NOT LIKE N'SQLAgent - %' AND s.program_name <> N'SQLServerCEIP')`)
}

// ApplicationSessions lists the sessions of [ClientSessions] without those of job steps.
func ApplicationSessions() string {
	return namedBatch("ApplicationSessions", `SELECT s.session_id
FROM sys.dm_exec_sessions AS s
WHERE s.is_user_process = 1 AND s.session_id <> @@SPID AND (s.program_name IS NULL
  OR s.program_name NOT LIKE N'kubectl-mssql%' AND s.program_name NOT LIKE N'SQLAgent - %' AND s.program_name <> N'SQLServerCEIP')`)
}

// EndSession rolls back a session's transaction and closes its connection. The session is listed until
// the rollback has ended.
func EndSession(id int64) string { return namedBatch("EndSession", "KILL "+strconv.FormatInt(id, 10)) }
