package tsql

// SessionProgram is a column of [UnencryptedSessions], beside [SessionLogin] and [SessionHost].
const SessionProgram = "program"

// UnencryptedSessions lists the sessions of clients whose queries and rows travel in plaintext. It leaves out those of
// SQL Server's own services.
func UnencryptedSessions() string {
	return namedBatch("UnencryptedSessions", `SELECT DISTINCT s.session_id, s.original_login_name AS login,
  s.host_name AS host, s.program_name AS program
FROM sys.dm_exec_connections AS c
JOIN sys.dm_exec_sessions AS s ON s.session_id = c.session_id
WHERE c.encrypt_option = N'FALSE' AND s.is_user_process = 1
  AND (s.program_name IS NULL OR s.program_name NOT LIKE N'SQLAgent - %' AND s.program_name <> N'SQLServerCEIP')`)
}
