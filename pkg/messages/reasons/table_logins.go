package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// loginEntries explains what keeps applications from logging in after a failover.
func loginEntries() []Entry {
	differences := []string{
		"The condition ServerObjectsInSync of the group names the replica, the login and the difference.",
	}

	return []Entry{
		{
			Code:    "MSSQL3101",
			Name:    "LoginsDiffer",
			Title:   "Logins differ between replicas",
			Summary: "A login is not the same on every replica: after a failover its application may be locked out.",
			Look:    differences,
			Do: []string{
				"If it is only on a secondary and needed, make that replica the primary. " +
					"It then copies its logins to the others: " +
					"kubectl mssql failover NAME --to REPLICA",
				"If it is only on a secondary and not needed, drop it there: " +
					"kubectl mssql sql NAME --replica REPLICA -Q 'DROP LOGIN [web]'",
				"If it differed before the operator copied logins, and the primary's is the right one: " +
					"kubectl patch sqlag NAME --type merge -p " +
					"'{\"spec\":{\"serverObjects\":{\"logins\":\"Overwrite\"}}}'",
				"If SQL Server refused it, the message says why, such as a Windows login on a server " +
					"outside the domain.",
			},
		},
		{
			Code:  "MSSQL3102",
			Name:  "SourceIncomplete",
			Title: "Primary may lack logins",
			Summary: "The primary may lack logins that an unreachable replica has. Until that replica responds, " +
				"no replica drops a login.",
			Look: []string{"kubectl mssql status NAME"},
			Do:   []string{"Bring that replica back: the missing logins are copied to the primary automatically."},
		},
		{
			Code:  "MSSQL3103",
			Name:  "ManagerLoginFailed",
			Title: "Instance manager cannot log in",
			Summary: "The instance manager cannot log in as kubectl_mssql_manager, and sa cannot log in with the " +
				"password in its Secret. Logins are not copied.",
			Look: nil,
			Do: []string{
				"As another sysadmin, enable sa for a minute with the password in its Secret: " +
					"the manager creates its login again. Then sa can be disabled.",
			},
		},
		{
			Code:  "MSSQL3104",
			Name:  "ManagerOutdated",
			Title: "Instance manager of an earlier release",
			Summary: "A replica runs an instance manager of an earlier release, which lacks a feature for logins, " +
				"roles, keys or certificates. The message names it.",
			Look: []string{"kubectl mssql version"},
			Do:   []string{"Restart it at a convenient time: kubectl mssql restart NAME REPLICA"},
		},
		{
			Code:  "MSSQL3105",
			Name:  "LoginChangeLost",
			Title: "Login changes lost in a failover",
			Summary: "Logins, jobs or messages were created, changed or dropped in the last seconds before a " +
				"failover, and the new primary does not have the change. A switchover loses a change only if its " +
				"final copy fails, or if the client does not connect through a Service.",
			Look: []string{"kubectl mssql events NAME"},
			Do:   []string{"Repeat the change on the new primary. The condition is True again after ten minutes."},
		},
		{
			Code:  "MSSQL3106",
			Name:  "JobsDiffer",
			Title: "Jobs differ between replicas",
			Summary: "A SQL Server Agent job is not the same on every replica: after a failover it does not run, " +
				"or does something else. Or the replicas differ in something that nothing copies, " +
				"such as a linked server, a user in master or msdb, a procedure in master, " +
				"or max degree of parallelism.",
			Look: []string{"The condition ServerObjectsInSync of the group names the replica and what differs."},
			Do: []string{
				"To copy jobs from the primary and run them there only: kubectl patch sqlag NAME --type merge -p " +
					"'{\"spec\":{\"serverObjects\":{\"jobs\":\"Sync\"}}}'",
				"If jobs are copied already and this one differed before, and the primary's is the right one, " +
					"set jobs to Overwrite.",
				"If only a secondary has the job, as after a failover, make that replica the primary. " +
					"With jobs set to Sync, the others then get a copy: kubectl mssql failover NAME --to REPLICA",
				"If a replica lacks what nothing copies, set it up there: kubectl mssql sql NAME --replica REPLICA",
				"If a replica does not need a job, drop it there with msdb.dbo.sp_delete_job.",
			},
		},
		{
			Code:    "MSSQL3107",
			Name:    "LoginInProgress",
			Title:   "Login being created",
			Summary: "The operator creates or changes a login, or waits until every replica that responds has it.",
			Look:    []string{"kubectl get sqllogin LOGIN -w"},
			Do:      []string{"No action is needed: it finishes by itself."},
			Meaning: Meaning{
				GitOps: InProgress,
			},
		},
		{
			Code:  "MSSQL3108",
			Name:  "WaitingForDatabase",
			Title: "Login waiting for a database",
			Summary: "A database of a SQLServerLogin does not exist yet, or is not online. " +
				"Applications get the connection Secret afterwards.",
			Look: []string{"kubectl mssql database list NAME"},
			Do: []string{
				"Create the database: kubectl mssql database add NAME DATABASE",
				"If its name is wrong, correct spec.databases of the SQLServerLogin.",
			},
			Meaning: Meaning{
				GitOps: InProgress,
			},
		},
		{
			Code:  "MSSQL3193",
			Name:  "WaitingForSchema",
			Title: "Grants waiting for a schema",
			Summary: "A grant of a SQLServerLogin names a schema that does not exist yet. The login is ready, with its " +
				"Secret and its other rights, and gets the grant within seconds after the schema is created.",
			Look: []string{"kubectl mssql login list NAME -o yaml"},
			Do: []string{
				"Run the migration that creates the schema.",
				"If its name is wrong, correct spec.databases of the SQLServerLogin. Write it without brackets.",
			},
		},
		{
			Code:  "MSSQL3109",
			Name:  "PasswordDiffers",
			Title: "Login has another password",
			Summary: "A login exists with another password than the one in its Secret. " +
				"The operator does not change it: it may belong to another application.",
			Look: []string{"kubectl get sqllogin LOGIN -o yaml"},
			Do: []string{
				"If you know its password, put it into the Secret that the message names.",
				"If it came from a backup and its object had another name then, give the object that name. " +
					"Or give the login the Secret's password with ALTER LOGIN.",
				`If the operator created the login and its password was changed later, set a new one: kubectl mssql rotate password NAME LOGIN`,
				"If it belongs to another application, choose another name in spec.name of a new object.",
			},
			Meaning: Meaning{
				GitOps: StallsAtOnce,
			},
		},
		{
			Code:  "MSSQL3110",
			Name:  "RoleRefused",
			Title: "Role too powerful",
			Summary: "With a role or EXECUTE in spec.databases, or with the rights of an orphaned user of its name, " +
				"the login could take over the whole server, " +
				"because the database is TRUSTWORTHY and belongs to a member of sysadmin.",
			Look: nil,
			Do: []string{
				"Choose a role with fewer rights, such as db_datareader and db_datawriter.",
				"Grant EXECUTE on the procedures that you trust to a role of your own, and declare that role.",
				"If the login should have the rights of the orphaned user, map it yourself with ALTER USER.",
				"If the database does not need it, set TRUSTWORTHY OFF there.",
			},
			Meaning: Meaning{
				GitOps: StallsAtOnce,
			},
		},
		{
			Code:  "MSSQL3111",
			Name:  "StatementFailed",
			Title: "SQL Server refused a statement",
			Summary: "SQL Server refused a statement about a login. The message has its answer. " +
				"The operator retries automatically.",
			Look: nil,
			Do: []string{
				"Follow the message. Often a role in spec.databases does not exist in that database. " +
					"To correct it: kubectl edit sqllogin LOGIN",
			},
		},
		{
			Code:  "MSSQL3113",
			Name:  "BackupJobsIdle",
			Title: "Backup jobs make no backup",
			Summary: "Backup jobs ask for the replica that the group prefers for backups. That is not the primary, " +
				"but copied jobs are enabled on the primary only. So no replica makes a backup.",
			Look: []string{"The condition ServerObjectsInSync of the group names the jobs."},
			Do: []string{
				"Run the statement at the end of that message on the primary: kubectl mssql sql NAME",
				"Then start the job once, and check its history.",
			},
		},
		{
			Code:  "MSSQL3114",
			Name:  "CopyingFailed",
			Title: "Logins or jobs are not copied",
			Summary: "The instance manager of a replica has failed for minutes to copy logins or jobs. " +
				"After a failover, applications may be locked out, and jobs may not run.",
			Look: []string{"The condition ServerObjectsInSync of the group names the replica and the error."},
			Do: []string{
				"If a permission is missing, run on that replica as another sysadmin: " +
					"ALTER SERVER ROLE [sysadmin] ADD MEMBER [kubectl_mssql_manager]",
				"If SQL Server Agent is starting (14258) or off (15281, 22022), look for the cause in its log, " +
					"/var/opt/mssql/log/sqlagent.out, and set sqlagent.enabled to true in spec.mssqlConf.",
				"It is tried again every few seconds.",
			},
		},
		{
			Code:    "MSSQL3112",
			Name:    "Renamed",
			Title:   "Login renamed",
			Summary: "A person gave the login of a SQLServerLogin another name. The message has the new one.",
			Look:    nil,
			Do: []string{
				"To use the old name again, run on the primary: ALTER LOGIN [new] WITH NAME = [old]",
				"To keep the new name, delete the object and create one with that name in spec.name. " +
					"With deletionPolicy Retain the login stays.",
			},
		},
		{
			Code:  "MSSQL3115",
			Name:  "LoginRefused",
			Title: "Login not for applications",
			Summary: "A SQLServerLogin names sa or another login of SQL Server or of the operator, " +
				"or a login that exists and has rights on the server. The operator does not take it over, " +
				"because the author of the object would get these rights.",
			Look: []string{"kubectl get sqllogin LOGIN -o yaml"},
			Do: []string{
				"Create an object with another name in spec.name.",
				"To let the operator manage a login with rights on the server, take them away as a sysadmin, " +
					"wait until the object is ready, and grant them again.",
				"If the message says that the login is sa, an earlier release has adopted it. " +
					"Delete the object and its connection Secret, and change the password of sa.",
			},
			Meaning: Meaning{
				GitOps: StallsAtOnce,
			},
		},
		{
			Code:  "MSSQL3116",
			Name:  "SecretRefused",
			Title: "Secret not for this login",
			Summary: "A SQLServerLogin names a Secret that the operator has created for something else, " +
				"a key that the spec of a server uses, or a recovery key. " +
				"The operator does not change the login or its Secrets.",
			Look: []string{"kubectl get sqllogin LOGIN -o yaml"},
			Do: []string{
				"Put the password into a Secret of your own, without the label app.kubernetes.io/managed-by of the " +
					"operator, and name it in spec.passwordSecretRef.",
				"If the message names the connection Secret, create the object again with another " +
					"connection.secretName.",
				"If the message names spec.connection, label the Secret with the password as it says.",
			},
			Meaning: Meaning{
				GitOps: StallsAtOnce,
			},
		},
		{
			Code:  "MSSQL3118",
			Name:  "MonitoringLoginBlocked",
			Title: "Monitoring login not as declared",
			Summary: "The operator cannot create, change or drop the login of spec.monitoringLogin. " +
				"An existing one may still have its previous name and password. Applications are not affected.",
			Look: []string{"kubectl mssql status NAME"},
			Do:   []string{"Remove the cause that the message names. The operator tries again within a minute."},
		},
		{
			Code:  "MSSQL3130",
			Name:  "KeytabUnusable",
			Title: "Keytab cannot be used",
			Summary: "The keytab of spec.activeDirectory is missing or damaged, or does not fit the account. " +
				"The servers keep the last keytab and settings that were usable, or run without Active Directory if " +
				"there were none.",
			Look: []string{"kubectl mssql status NAME"},
			Do:   []string{"Correct the Secret as the message says. The operator reads it again within seconds."},
		},
		{
			Code:  "MSSQL3131",
			Name:  "AccountNotFound",
			Title: "Windows account not found",
			Summary: "The primary does not find the name of a Windows login in Active Directory. " +
				"The name is wrong, or the server cannot ask a domain controller.",
			Look: []string{"kubectl mssql check NAME"},
			Do: []string{
				"If check warns of the directory, remove that cause: the operator tries again within a minute. " +
					"Otherwise create the object again with the right name.",
			},
		},
		{
			Code:  "MSSQL3117",
			Name:  "DatabaseUnsafe",
			Title: "Changes cannot be confined to a database",
			Summary: "The operator changes users and roles in a session that has no rights outside of their " +
				"database, because DDL triggers of the database run with the rights of that session. " +
				"In this database it cannot do so, and changes nothing.",
			Look: []string{"kubectl get sqllogin LOGIN -o yaml"},
			Do: []string{
				"If the database is TRUSTWORTHY and has a DDL trigger, set TRUSTWORTHY OFF, " +
					"or disable the trigger until the object is ready.",
				"If its owner is not known, as after a restore, check its DDL triggers and then run the statement at " +
					"the end of the message.",
				"The operator tries again within a minute.",
			},
			Meaning: Meaning{
				Impact:     ChangeWaits,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicDatabase,
				GitOps:     StallsAtOnce,
			},
		},
	}
}
