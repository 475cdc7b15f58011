package ag

// TaskMonitoringLogin keeps the login for monitoring tools. Of its [LoginTask] it uses Name, Password and Delete.
const TaskMonitoringLogin TaskKind = "monitoring-login"

// SIDOfMonitoring is the SID of that login on every server, and spells kubectl-mssql:mo. Only who may create logins can
// choose a SID, so it proves that a login is the operator's, without a record that a failover or a restore could lose.
const SIDOfMonitoring = "6B75626563746C2D6D7373716C3A6D6F"
