package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// costOfRestartingAll is the downtime of a restart of all pods of a group or an instance.
const costOfRestartingAll = "writes stop for a switchover, or while an instance restarts"

// loginEntries explains what keeps applications from logging in after a failover.
func loginEntries() []Entry {
	return []Entry{
		{
			Code:    "MSSQL3101",
			Name:    "LoginsDiffer",
			Title:   "Logins differ between replicas",
			Summary: "A login is not the same on every replica. After a failover, its application may be locked out.",
			Steps: []Step{
				do("If only a secondary has the login and it is needed, make that replica the primary, which copies it",
					plugin("failover", atServer, "--to", atReplica)).interrupting("writes stop for some seconds"),
				do("If only a secondary has it and it is not needed, connect to that replica and run DROP LOGIN",
					plugin("sql", atServer, "--replica", atReplica)),
				do("If the login differed before the operator began to copy logins, and the primary has the right "+
					"version, set spec.serverObjects.logins to Overwrite",
					kubectl("edit", atKind, atServer)),
			},
			Look: []string{
				"The condition ServerObjectsInSync of the group names the replica, the login and the difference.",
			},
			Do: []string{
				"If SQL Server has refused to create the login on a replica, the message says why. For example, a " +
					"server outside the domain refuses a Windows login.",
			},
			Meaning: Meaning{Standing: Warning, EndedBy: v1alpha1.WaitsForUser},
		},
		{
			Code:  "MSSQL3102",
			Name:  "SourceIncomplete",
			Title: "Primary may lack logins",
			Summary: "A replica does not respond, and it may have logins that were never copied to the current " +
				"primary. Until it responds, the operator drops no login on any replica, so that none of those " +
				"logins is lost.",
			Steps: []Step{
				look("See why the replica does not respond", plugin("events", atServer)),
				byHand("Bring that replica back. The operator then copies the missing logins to the primary",
					dependsOnError),
			},
			Meaning: Meaning{Standing: Warning, EndedBy: v1alpha1.WaitsForRepair},
		},
		{
			Code:  "MSSQL3103",
			Name:  "ManagerLoginFailed",
			Title: "Instance manager cannot log in",
			Summary: "Logins are not copied, because the instance manager of a replica cannot log in with its own " +
				"login, kubectl_mssql_manager. It normally connects as sa to repair that login. But sa is disabled, " +
				"or its password is not the one in its Secret.",
			Steps: []Step{
				do("Connect to that replica as another sysadmin, and enable sa with the password in its Secret",
					plugin("sql", atServer, "--replica", atReplica, "--login", "LOGIN")),
			},
			Do: []string{"Once sa works, the instance manager creates its own login again. A minute later you " +
				"can disable sa."},
			Meaning: Meaning{Standing: Warning, EndedBy: v1alpha1.WaitsForUser},
		},
		{
			Code:  "MSSQL3104",
			Name:  "ManagerOutdated",
			Title: "Instance manager of an earlier release",
			Summary: "A replica runs the instance manager of an earlier release, because an upgrade of the operator " +
				"restarts no pod. That release lacks a feature for logins, roles, keys or certificates. " +
				"The message names the feature.",
			Steps: []Step{
				do("Restart the pods at a convenient time",
					plugin("restart", atServer)).interrupting(costOfRestartingAll),
			},
			Look:    []string{"See the release of each instance manager: kubectl mssql version"},
			Do:      []string{"To restart only that replica: kubectl mssql restart NAME REPLICA"},
			Meaning: Meaning{Impact: ChangeWaits, EndedBy: v1alpha1.WaitsForUser},
		},
		{
			Code:  "MSSQL3105",
			Name:  "LoginChangeLost",
			Title: "Login changes lost in a failover",
			Summary: "The new primary lacks a change to a login, a SQL Server Agent job or a custom error message. " +
				"The change was made in the last seconds before a failover, too late to be copied. A planned " +
				"switchover copies these objects once more. It loses a change only if that copy fails, or if the " +
				"client that made the change did not connect through a Service.",
			Steps: []Step{
				do("Repeat the change on the new primary. This warning ends after ten minutes",
					plugin("sql", atServer)),
			},
			Look:    []string{"kubectl mssql events NAME"},
			Meaning: Meaning{Standing: Warning, EndedBy: v1alpha1.WaitsForUser},
		},
		{
			Code:  "MSSQL3106",
			Name:  "JobsDiffer",
			Title: "Jobs differ between replicas",
			Summary: "A SQL Server Agent job is not the same on every replica. After a failover it does not run, or " +
				"does something else. The same warning appears if replicas differ in something that the operator " +
				"never copies: linked servers, users in master or msdb, procedures in master, or max degree of " +
				"parallelism.",
			Steps: []Step{
				do("If a replica lacks something that the operator does not copy, set it up there",
					plugin("sql", atServer, "--replica", atReplica)),
				do("If only that replica has a job that belongs on the primary, make it the primary. The other "+
					"replicas then get a copy", plugin("failover", atServer, "--to", atReplica)),
			},
			Look: []string{"The condition ServerObjectsInSync of the group names the replica and what differs."},
			Do: []string{
				"If a job differed before the operator began to copy jobs, and the primary has the right version, " +
					"set spec.serverObjects.jobs to Overwrite.",
				"If spec.serverObjects.jobs is Report, no job is copied. Set it to Sync.",
				"If a replica does not need a job, drop it there with msdb.dbo.sp_delete_job.",
			},
			Meaning: Meaning{Standing: Warning, EndedBy: v1alpha1.WaitsForUser},
		},
		{
			Code:    "MSSQL3107",
			Name:    "LoginInProgress",
			Title:   "Login being created",
			Summary: "The operator is creating or changing a login, or waits until every replica that responds has it.",
			Look:    []string{"kubectl get sqllogin LOGIN -w"},
			Do:      []string{"No action is needed: it finishes by itself."},
			Meaning: Meaning{Standing: NoFinding, GitOps: InProgress},
		},
		{
			Code:  "MSSQL3108",
			Name:  "WaitingForDatabase",
			Title: "Login waiting for a database",
			Summary: "A SQLServerLogin names a database that does not exist yet, or is not online. The operator " +
				"writes the Secret with the application's connection details once that database is online.",
			Look: []string{"kubectl mssql database list NAME"},
			Do: []string{
				"Create the database: kubectl mssql database add NAME DATABASE",
				"If its name is wrong, correct spec.databases of the SQLServerLogin.",
			},
			Meaning: Meaning{Standing: NoFinding, GitOps: InProgress},
		},
		{
			Code:  "MSSQL3193",
			Name:  "WaitingForSchema",
			Title: "Grants waiting for a schema",
			Summary: "A grant of a SQLServerLogin names a schema that does not exist yet. " +
				"The login is ready, with its Secret and its other rights. It gets the grant within seconds after " +
				"the schema is created.",
			Look: []string{"kubectl mssql login list NAME -o yaml"},
			Do: []string{
				"Create the schema, for example by running your application's migration.",
				"If its name is wrong, correct spec.databases of the SQLServerLogin. Write it without brackets.",
			},
			Meaning: Meaning{Standing: NoFinding},
		},
		{
			Code:  "MSSQL3109",
			Name:  "PasswordDiffers",
			Title: "Login has another password",
			Summary: "A login exists, and its password is not the one in the Secret of its SQLServerLogin. " +
				"The operator does not change the password, because the login may belong to another application.",
			Steps: []Step{
				do("If you know the login's password, put it into the Secret", kubectl("edit", "secret", "SECRET")),
				do("If the operator created the login and its password was changed later, set a new one",
					plugin("rotate", "password", atServer, atLogin)),
			},
			Look: []string{"kubectl get sqllogin LOGIN -o yaml"},
			Do: []string{
				"If the login was restored from a backup, give its SQLServerLogin the name that it had when the " +
					"backup was taken. Or give the login the Secret's password with ALTER LOGIN.",
				"If the login belongs to another application, create a SQLServerLogin with another spec.name.",
			},
			Meaning: Meaning{
				Impact:  ChangeWaits,
				EndedBy: v1alpha1.WaitsForUser,
				GitOps:  StallsAtOnce,
				ToLogin: WritesDown,
			},
		},
		{
			Code:  "MSSQL3110",
			Name:  "RoleRefused",
			Title: "Role too powerful",
			Summary: "The operator does not give a login its rights in a database, because the login could then take " +
				"over the whole server. The database is TRUSTWORTHY and belongs to a member of sysadmin, so code in " +
				"it can run as sysadmin. In such a database, the operator refuses powerful roles and EXECUTE in " +
				"spec.databases. It also refuses a login with the name of an orphaned user (a database user without " +
				"a login), because the login would inherit that user's rights.",
			Steps: []Step{
				do("Choose roles with fewer rights, such as db_datareader and db_datawriter",
					kubectl("edit", "sqllogin", atObject)),
				do("If the database does not need TRUSTWORTHY, turn that off with ALTER DATABASE",
					plugin("sql", atServer)),
			},
			Do: []string{
				"If the login needs EXECUTE, create a role, and grant it EXECUTE on the procedures that you trust. " +
					"Then name that role in spec.databases.",
				"If the login should have the rights of the orphaned user, map it yourself with ALTER USER.",
			},
			Meaning: Meaning{Impact: ChangeWaits, EndedBy: v1alpha1.WaitsForUser, GitOps: StallsAtOnce},
		},
		{
			Code:  "MSSQL3111",
			Name:  "StatementFailed",
			Title: "SQL Server refused a statement",
			Summary: "SQL Server has refused a statement for a SQLServerLogin. The message has the error. " +
				"The operator keeps trying.",
			Steps: []Step{
				do("Correct what SQL Server refuses. Often a role in spec.databases does not exist in that database",
					kubectl("edit", "sqllogin", atObject)),
			},
			Meaning: Meaning{Impact: ChangeWaits, EndedBy: v1alpha1.WaitsForUser},
		},
		{
			Code:  "MSSQL3113",
			Name:  "BackupJobsIdle",
			Title: "Backup jobs make no backup",
			Summary: "A SQL Server Agent job that should take backups takes none. The job backs up only on the " +
				"group's preferred backup replica, which is a secondary. But the operator disables jobs on the " +
				"secondaries, so the job never runs there.",
			Steps: []Step{
				do("Connect to the primary, and set the group's backup preference to PRIMARY",
					plugin("sql", atServer)),
			},
			Look: []string{
				"The condition ServerObjectsInSync of the group names the jobs, and has the whole statement.",
			},
			Do:      []string{"After you have changed the preference, start the job once, and check its history."},
			Meaning: Meaning{Standing: Warning, EndedBy: v1alpha1.WaitsForUser},
		},
		{
			Code:  "MSSQL3114",
			Name:  "CopyingFailed",
			Title: "Logins or jobs are not copied",
			Summary: "The instance manager of a replica has failed for minutes to copy logins or jobs. After a " +
				"failover, applications may be locked out, and jobs may not run. The instance manager tries again " +
				"every few seconds.",
			Steps: []Step{
				do("If the error names port 8443, open that port between the pods. To see what may block it",
					kubectl("get", "networkpolicies")),
				do("If a permission is missing, connect to that replica and add kubectl_mssql_manager to the role "+
					"sysadmin",
					plugin("sql", atServer, "--replica", atReplica)),
				do("If SQL Server Agent is off (Msg 15281 or 22022), set sqlagent.enabled to true in spec.mssqlConf",
					kubectl("edit", atKind, atServer)).interrupting(costOfRestartingAll),
			},
			Look: []string{"The condition ServerObjectsInSync of the group names the replica and the error."},
			Do: []string{
				"The statement for a missing permission is: ALTER SERVER ROLE [sysadmin] ADD MEMBER " +
					"[kubectl_mssql_manager]",
				"If SQL Server Agent is still starting (Msg 14258), or is off although it is enabled, read " +
					"/var/opt/mssql/log/sqlagent.out on that replica.",
			},
			Meaning: Meaning{Standing: Warning, EndedBy: v1alpha1.WaitsForRepair},
		},
		{
			Code:    "MSSQL3112",
			Name:    "Renamed",
			Title:   "Login renamed",
			Summary: "The login of a SQLServerLogin was renamed in SQL Server. The message has the new name.",
			Steps: []Step{
				do("Give the login its old name again, with ALTER LOGIN [new] WITH NAME = [old]",
					plugin("sql", atServer)),
			},
			Do: []string{
				"To keep the new name, delete the SQLServerLogin and create one with that name in spec.name. With " +
					"deletionPolicy Retain, the deletion leaves the login in SQL Server.",
			},
			Meaning: Meaning{
				Impact:  ChangeWaits,
				EndedBy: v1alpha1.WaitsForUser,
				ToLogin: WritesDown,
			},
		},
		{
			Code:  "MSSQL3115",
			Name:  "LoginRefused",
			Title: "Login not for applications",
			Summary: "A SQLServerLogin asks for something that the operator refuses, and the message says what. It " +
				"may not name sa, a built-in login, a login of the operator, the monitoring login, or an existing " +
				"login with server-level rights. Otherwise anyone who can create a SQLServerLogin could get that " +
				"login's rights. It may not ask for a system database of a contained group. A Windows login needs a " +
				"server with Active Directory.",
			Steps: []Step{
				do("If the name is refused, give the application a login with another name",
					plugin("login", "add", atServer, "LOGIN", "--database", "DATABASE")),
				do("If spec.databases names a system database, take that out", kubectl("edit", "sqllogin", atObject)),
				do("For a Windows login, set spec.activeDirectory of the server", kubectl("edit", atKind, atServer)),
			},
			Look: []string{"kubectl get sqllogin LOGIN -o yaml"},
			Do: []string{
				"If you have given the application another login, delete the refused SQLServerLogin. With " +
					"deletionPolicy Retain, its login stays in SQL Server.",
				"To let the operator manage a login with server-level rights, revoke them as a sysadmin. " +
					"Wait until the SQLServerLogin is ready, and grant them again.",
				"If the message says that the login is sa, an earlier release of the operator has let this " +
					"SQLServerLogin manage sa. Delete the SQLServerLogin and its connection Secret, and change the " +
					"password of sa.",
			},
			Meaning: Meaning{Impact: ChangeWaits, EndedBy: v1alpha1.WaitsForUser, GitOps: StallsAtOnce},
		},
		{
			Code:  "MSSQL3116",
			Name:  "SecretRefused",
			Title: "Secret not for this login",
			Summary: "A SQLServerLogin names a Secret that it may not use, because its author could then read a " +
				"password or key that is not theirs. The operator refuses a Secret that it has created for something " +
				"else, a Secret whose key is used in the spec of a server, and a Secret with a backup recovery key. " +
				"It does not change the login or its Secrets.",
			Steps: []Step{
				do("Put the password into a Secret of your own, and name that in spec.passwordSecretRef",
					kubectl("edit", "sqllogin", atObject)),
			},
			Look: []string{"kubectl get sqllogin LOGIN -o yaml"},
			Do: []string{
				"Your Secret must not have the operator's label app.kubernetes.io/managed-by.",
				"If the message names the connection Secret, create the SQLServerLogin again with another " +
					"connection.secretName.",
				"If the message names spec.connection, add the label kubectl-mssql.io/usable=true to the Secret that " +
					"has the password.",
			},
			Meaning: Meaning{Impact: ChangeWaits, EndedBy: v1alpha1.WaitsForUser, GitOps: StallsAtOnce},
		},
		{
			Code:  "MSSQL3118",
			Name:  "MonitoringLoginBlocked",
			Title: "Monitoring login not as declared",
			Summary: "The operator cannot create, change or drop the login of spec.monitoringLogin. " +
				"An existing login may still have its previous name and password. Applications are not affected. " +
				"The operator tries again within a minute.",
			Steps: []Step{
				do("If the password is missing or refused, correct its Secret", kubectl("edit", "secret", "SECRET")),
				do("If the name of the login or of its Secret is wrong, correct spec.monitoringLogin",
					kubectl("edit", atKind, atServer)),
			},
			Meaning: Meaning{Standing: Warning, EndedBy: v1alpha1.WaitsForUser},
		},
		{
			Code:  "MSSQL3130",
			Name:  "KeytabUnusable",
			Title: "Keytab cannot be used",
			Summary: "The keytab of spec.activeDirectory, the file with the Kerberos keys of SQL Server's account, " +
				"is missing, damaged or not for that account. The servers keep the last keytab and settings that " +
				"were usable. If there were none, they run without Active Directory.",
			Steps: []Step{
				do("Put a keytab for the account into the Secret. The operator reads it within seconds",
					kubectl("edit", "secret", "SECRET")),
				do("If the account or the name of the Secret is wrong, correct spec.activeDirectory",
					kubectl("edit", atKind, atServer)),
			},
			Meaning: Meaning{Standing: Warning, EndedBy: v1alpha1.WaitsForUser},
		},
		{
			Code:  "MSSQL3131",
			Name:  "AccountNotFound",
			Title: "Windows account not found",
			Summary: "The primary does not find the name of a Windows login in Active Directory. " +
				"The name is wrong, or the server cannot reach a domain controller. " +
				"The operator tries again within a minute.",
			Steps: []Step{
				look("See whether the server reaches Active Directory", plugin("check", atServer)),
				byHand("If it does not, repair the connection to the domain controllers", outsideKubernetes),
				do("If the name is wrong, delete the SQLServerLogin, and create it again with the right one",
					kubectl("delete", "sqllogin", atObject)),
			},
			Meaning: Meaning{Impact: ChangeWaits, EndedBy: v1alpha1.WaitsForUser},
		},
		{
			Code:  "MSSQL3117",
			Name:  "DatabaseUnsafe",
			Title: "Changes cannot be confined to a database",
			Summary: "The operator makes no change in this database, because the change would fire a DDL trigger, " +
				"whose code would run with the operator's rights on the whole server. Normally the operator limits " +
				"its session to the one database, which makes triggers harmless to the server. SQL Server cannot do " +
				"that here, because the database is TRUSTWORTHY, or its owner has no login on the server. The " +
				"operator tries again within a minute.",
			Steps: []Step{
				do("If the database is TRUSTWORTHY, turn that off, or disable its DDL trigger until the change is made",
					plugin("sql", atServer)),
				do("If its owner is not known, as after a restore, check its DDL triggers. "+
					"Then give it an owner with ALTER AUTHORIZATION",
					plugin("sql", atServer)),
			},
			Look: []string{"The message names the database, and ends with the statement to run."},
			Meaning: Meaning{
				Impact:     ChangeWaits,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicDatabase,
				GitOps:     StallsAtOnce,
			},
		},
	}
}
