package tsql

// OperatorLogin returns the batches that create the login of the controller and the plugin. The login gets only the
// rights that they need to manage a group (FG 1.8, 2.4, 7.6). sa must run the batches in order, in master and over
// loopback. They can be repeated, but do not change the password of an existing login. The first two contain passwords:
// never log them. The last one is optional.
//
// The first batch creates the master key of master, because that needs a right that the login must not have.
// masterKeyPassword is a random password for that key, and is stored nowhere.
func OperatorLogin(login, password, masterKeyPassword string) []string {
	quotedLogin := Ident(login)
	grant := func(right string) string { return namedBatch("OperatorLogin", "GRANT "+right+" TO "+quotedLogin) }

	return []string{
		CreateMasterKey(masterKeyPassword),
		namedBatch(
			"OperatorLogin",
			sqlIf("NOT EXISTS (SELECT 1 FROM sys.server_principals WHERE name = "+Literal(login)+")",
				"CREATE LOGIN "+quotedLogin+" WITH PASSWORD = "+Literal(password)),
		),
		namedBatch(
			"OperatorLogin",
			sqlIf("NOT EXISTS (SELECT 1 FROM sys.database_principals WHERE name = "+Literal(login)+")",
				"CREATE USER "+quotedLogin+" FOR LOGIN "+quotedLogin),
		),
		// These let it see roles, replicas, certificates and the names of other logins.
		grant("VIEW SERVER STATE"),
		grant("VIEW ANY DEFINITION"),
		// These let it create and manage the group.
		grant("CREATE AVAILABILITY GROUP"),
		grant("ALTER ANY AVAILABILITY GROUP"),
		grant("CREATE ENDPOINT"),
		grant("ALTER ANY ENDPOINT"),
		grant("ALTER ANY LOGIN"),
		grant("CREATE ANY DATABASE"),
		grant("ALTER ANY DATABASE"),
		// This is a permission in the database master.
		grant("CREATE CERTIFICATE"),
		grantConnectOnForeignEndpoint(login),
	}
}

// grantConnectOnForeignEndpoint lets the operator's login connect to the mirroring endpoint, if another login owns the
// endpoint. Other replicas need that to connect: SQL Server checks the rights of the owner of their certificates, and
// the operator's login owns all certificates that it has imported.
func grantConnectOnForeignEndpoint(login string) string {
	return namedBatch("GrantConnectOnForeignEndpoint",
		"DECLARE @endpoint nvarchar(300) = (SELECT QUOTENAME(name) FROM sys.database_mirroring_endpoints "+
			"WHERE principal_id <> SUSER_ID("+Literal(login)+"))",
		"IF @endpoint IS NOT NULL EXEC (N'GRANT CONNECT ON ENDPOINT::' + @endpoint + "+Literal(" TO "+Ident(login))+")")
}

// SetLoginPassword changes a login's password, whether it is disabled or not.
func SetLoginPassword(login, password string) Secret {
	return secretBatch("SetLoginPassword", "ALTER LOGIN "+Ident(login)+" WITH PASSWORD = "+Literal(password))
}

// ResetLoginPassword changes the password of a login that has a password policy, whatever the policy says. Turning the
// policy off also ends a lockout and clears the password history.
func ResetLoginPassword(login, password string) Secret {
	return secretBatch("ResetLoginPassword",
		"ALTER LOGIN "+Ident(login)+" WITH PASSWORD = "+Literal(password)+", CHECK_POLICY = OFF",
		"ALTER LOGIN "+Ident(login)+" WITH CHECK_POLICY = ON, CHECK_EXPIRATION = OFF",
	)
}

// ManagerLogin creates the login of the instance manager as a member of sysadmin. If the login exists, it sets the
// password and enables the login. No password policy applies, because an expired password would lock the instance
// manager out.
func ManagerLogin(login, password string) Secret {
	quotedLogin := Ident(login)
	with := quotedLogin + " WITH PASSWORD = " + Literal(password) + ", CHECK_POLICY = OFF"

	return secretBatch("ManagerLogin",
		"IF NOT EXISTS (SELECT 1 FROM sys.server_principals WHERE name = "+Literal(login)+") CREATE LOGIN "+with+
			" ELSE ALTER LOGIN "+with,
		"ALTER LOGIN "+quotedLogin+" ENABLE",
		AddToSysadmin(login),
	)
}

// AddToSysadmin lets a login do everything.
func AddToSysadmin(login string) string {
	return "ALTER SERVER ROLE [sysadmin] ADD MEMBER " + Ident(login)
}

// SANameColumn names the column of [SAName].
const SANameColumn = "sa_name"

// SAName reads the current name of sa, which can be renamed but always has the SID 1.
func SAName() string { return named("SAName", "SELECT SUSER_SNAME(0x01) AS "+SANameColumn+";") }
