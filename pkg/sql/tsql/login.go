package tsql

// OperatorLogin are the batches that make the login of the controller and the
// plugin, with the rights that the procedures of pkg/sql/agops need and no more
// (FG 1.8, 2.4, 7.6). They are idempotent, run by sa over loopback, in this order,
// in master. The first two contain passwords: never log them.
//
// masterKeyPassword is for master's master key, random and kept nowhere (see
// [CreateMasterKey]): making it needs CONTROL on master, which the login shall not
// have. A password of the login that has changed is set with [SetLoginPassword].
func OperatorLogin(login, password, masterKeyPassword string) []string {
	l := Ident(login)
	grant := func(right string) string { return batch("GRANT " + right + " TO " + l) }

	return []string{
		CreateMasterKey(masterKeyPassword),
		sqlIf("NOT EXISTS (SELECT 1 FROM sys.server_principals WHERE name = "+Literal(login)+")",
			"CREATE LOGIN "+l+" WITH PASSWORD = "+Literal(password)) + ";",
		sqlIf("NOT EXISTS (SELECT 1 FROM sys.database_principals WHERE name = "+Literal(login)+")",
			"CREATE USER "+l+" FOR LOGIN "+l) + ";",
		// To see: roles, replicas, certificates, other logins' names.
		grant("VIEW SERVER STATE"),
		grant("VIEW ANY DEFINITION"),
		// To make and steer the group.
		grant("CREATE AVAILABILITY GROUP"),
		grant("ALTER ANY AVAILABILITY GROUP"),
		grant("CREATE ENDPOINT"),
		grant("ALTER ANY ENDPOINT"),
		grant("ALTER ANY LOGIN"),
		grant("CREATE ANY DATABASE"),
		grant("ALTER ANY DATABASE"),
		// In master.
		grant("CREATE CERTIFICATE"),
		grantConnectOnForeignEndpoint(login),
	}
}

// grantConnectOnForeignEndpoint lets the login connect to a mirroring endpoint that the operator has not created.
// SQL Server checks the rights of the owner of a peer's certificate, and the login owns all
// certificates that it has imported.
func grantConnectOnForeignEndpoint(login string) string {
	return batch("DECLARE @endpoint nvarchar(300) = (SELECT QUOTENAME(name) FROM sys.database_mirroring_endpoints "+
		"WHERE principal_id <> SUSER_ID("+Literal(login)+"))",
		"IF @endpoint IS NOT NULL EXEC (N'GRANT CONNECT ON ENDPOINT::' + @endpoint + "+Literal(" TO "+Ident(login))+")")
}

// SetLoginPassword changes a login's password, whether it is disabled or not.
func SetLoginPassword(login, password string) Secret {
	return secretBatch("ALTER LOGIN " + Ident(login) + " WITH PASSWORD = " + Literal(password))
}

// ResetLoginPassword changes the password of a login that has a password policy, whatever the policy says. Turning the
// policy off also ends a lockout and clears the password history.
func ResetLoginPassword(login, password string) Secret {
	return secretBatch(
		"ALTER LOGIN "+Ident(login)+" WITH PASSWORD = "+Literal(password)+", CHECK_POLICY = OFF",
		"ALTER LOGIN "+Ident(login)+" WITH CHECK_POLICY = ON, CHECK_EXPIRATION = OFF",
	)
}

// ManagerLogin makes the login of the instance manager, a member of sysadmin, or gives the one that is
// there the password. No password policy applies: one that expires would lock the manager out.
func ManagerLogin(login, password string) Secret {
	l := Ident(login)
	with := l + " WITH PASSWORD = " + Literal(password) + ", CHECK_POLICY = OFF"

	return secretBatch(
		"IF NOT EXISTS (SELECT 1 FROM sys.server_principals WHERE name = "+Literal(login)+") CREATE LOGIN "+with+
			" ELSE ALTER LOGIN "+with,
		"ALTER LOGIN "+l+" ENABLE",
		AddToSysadmin(login),
	)
}

// AddToSysadmin lets a login do everything.
func AddToSysadmin(login string) string {
	return "ALTER SERVER ROLE [sysadmin] ADD MEMBER " + Ident(login)
}

// SANameColumn names the column of [SAName].
const SANameColumn = "sa_name"

// SAName reads what sa is called now: the login with the SID 1, which may be renamed.
func SAName() string { return "SELECT SUSER_SNAME(0x01) AS " + SANameColumn + ";" }
