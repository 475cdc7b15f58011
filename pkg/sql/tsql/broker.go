package tsql

// BrokerOn is a column of [BackupRecord] and [Identities]: whether Service Broker is on.
const BrokerOn = "broker"

// EnableBroker turns Service Broker on with its identifier and conversations, and ends other sessions in
// the database. It is refused in a group (1468), and while another database has it on with that
// identifier (9772). See section 9.6 of the facts.
func EnableBroker(name string) string { return batch(switchBroker(name, true)) }

// DisableBroker turns Service Broker off, if it is on.
func DisableBroker(name string) string { return batch(switchBroker(name, false)) }

func switchBroker(name string, on bool) string {
	was := "1"
	option := "DISABLE_BROKER"
	if on {
		was = "0"
		option = "ENABLE_BROKER"
	}

	return sqlIf("EXISTS (SELECT 1 FROM sys.databases AS d WHERE d.database_id = DB_ID("+Literal(name)+
		") AND d.is_broker_enabled = "+was+")",
		setDatabaseOption(name, option+withRollbackImmediate))
}

// switchBroker ignores a refusal, which must not keep the database closed. [Identities] shows the result.
func (r Replacement) switchBroker(name string, on bool) string {
	if !r.Broker {
		return ""
	}

	return "BEGIN TRY\n" + indentBatch(batch(switchBroker(name, on))) + "\nEND TRY\nBEGIN CATCH\nEND CATCH"
}
