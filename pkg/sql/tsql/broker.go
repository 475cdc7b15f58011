package tsql

// BrokerOn is a column of [BackupRecord] and [DatabaseIdentities]: whether Service Broker is on.
const BrokerOn = "broker"

// EnableBroker turns Service Broker on, keeping its identifier and conversations, and ends the other sessions in the
// database. SQL Server refuses that for a database in a group (error 1468), and while another database has Service
// Broker on with the same identifier (error 9772). See section 9.6 of the facts.
func EnableBroker(name string) string { return namedBatch("EnableBroker", switchBroker(name, turnOn)) }

// DisableBroker turns Service Broker off, if it is on.
func DisableBroker(name string) string {
	return namedBatch("DisableBroker", switchBroker(name, turnOff))
}

// These are the values for the parameter on of [switchBroker].
const (
	turnOn  = true
	turnOff = false
)

// switchBroker returns the statement that turns Service Broker on or off, unless it is in that state already.
func switchBroker(name string, on bool) string {
	option := "DISABLE_BROKER"
	if on {
		option = "ENABLE_BROKER"
	}

	needsChange := "EXISTS (SELECT 1 FROM sys.databases AS d WHERE d.database_id = DB_ID(" + Literal(name) +
		") AND d.is_broker_enabled = " + bitLiteral(!on) + ")"

	return sqlIf(needsChange, setDatabaseOption(name, option+withRollbackImmediate))
}

// trySwitchBroker returns the statement that turns Service Broker on or off in a database. It returns "" unless the
// replacement moves Service Broker from the old database to the new one (r.Broker). The statement ignores errors,
// because a refusal must not keep the database unavailable. [DatabaseIdentities] shows whether it has worked.
func (r Replacement) trySwitchBroker(name string, on bool) string {
	if !r.MovesBroker {
		return ""
	}

	return "BEGIN TRY\n" + indentBatch(batch(switchBroker(name, on))) + "\nEND TRY\nBEGIN CATCH\nEND CATCH"
}
