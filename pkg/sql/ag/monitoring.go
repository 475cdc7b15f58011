package ag

// TaskMonitoringLogin maintains the login for monitoring tools. It uses only Name, Password and Delete of its
// [LoginTask].
const TaskMonitoringLogin TaskKind = "monitoring-login"

// SIDOfMonitoring is the SID of that login on every server, and spells kubectl-mssql:mo. Choosing a SID needs the right
// to create logins. So the SID proves that a login is the operator's, without a record that a failover or a restore
// could lose.
const SIDOfMonitoring = "6B75626563746C2D6D7373716C3A6D6F"
