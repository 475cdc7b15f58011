package tsql

// Statements around the scripts that people run.
const (
	// DefaultDatabase reads the default database of the session's login, as the column name.
	DefaultDatabase = "SELECT default_database_name AS name FROM sys.server_principals WHERE name = SUSER_SNAME()"
	// OpenTransactions reads whether the session has a transaction, as the column open_transactions. It first turns
	// NOEXEC off, which deployment scripts turn on to skip their remaining statements.
	OpenTransactions = "SET NOEXEC OFF; SELECT @@TRANCOUNT AS open_transactions"
	// ReleaseSession releases what a session holds. The server notices a closed connection only some time later.
	ReleaseSession = "IF @@TRANCOUNT > 0 ROLLBACK TRANSACTION; USE master"
)
