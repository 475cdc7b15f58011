package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// allowSecret returns the step that lets a SQLServerDatabase name a Secret.
func allowSecret(name string) Step {
	return do("Allow the operator to use that Secret", kubectl("label", "secret", name, "kubectl-mssql.io/usable=true"))
}

// encryptionKeyEntries explains the problems with the certificates and master keys of encrypted
// databases. Codes from 3620 to 3629.
func encryptionKeyEntries() []Entry {
	const (
		seeCondition  = "The condition EncryptionKeysInSync names each database, the replicas and the statement."
		readCondition = "If the SQLServerDatabase already names a Secret, read its condition MasterKeyReady."
		checkPassword = "Instead of using a Secret, you can store the password in SQL Server with the statement in " +
			"the message. That statement accepts a wrong password, so first test yours in the database: OPEN MASTER " +
			"KEY DECRYPTION BY PASSWORD = N'PASSWORD'"
		storePassword = "After that test, run the statement on each replica that the message names, and later on " +
			"each new or rebuilt replica. Every sysadmin can then open the key."
	)

	givePassword := []Step{
		do("Put the master key's password into a Secret",
			kubectl("create", "secret", "generic", "DATABASE-key", "--from-literal=masterKeyPassword=PASSWORD")),
		allowSecret("DATABASE-key").then(),
		do("Name the Secret in spec.masterKeyPasswordSecretRef of the SQLServerDatabase",
			kubectl("edit", "sqldb", atObject)).then().only(ofDatabase),
		do("Name the Secret in spec.masterKeyPasswordSecretRef of the database's SQLServerDatabase. To find that "+
			"object",
			kubectl("get", "sqldb")).then().only(ofServer),
	}

	return []Entry{
		{
			Code:  "MSSQL3620",
			Name:  "CertificateMissing",
			Title: "Certificate missing on a replica",
			Summary: "A replica lacks a certificate that encrypts a database (TDE) or backups. The operator copies " +
				"it into that replica's master database, usually within seconds. Until then the replica gets neither " +
				"a copy of the encrypted database nor its changes, and cannot become the primary. The operator does " +
				"not delete the volume with the last copy of the certificate.",
			Steps: []Step{
				byHand("If the replica that has the certificate is down, bring it back", dependsOnError),
				do("If the group is paused, resume it", plugin("resume", atServer)),
				do("If the certificate cannot be copied, create it on one replica from your backup, with its private "+
					"key. The operator copies it to the others",
					plugin("sql", atServer)),
			},
			Look: []string{
				"The condition EncryptionKeysInSync names the certificate, the replicas, and why copying has failed.",
			},
			Do: []string{
				"To create the certificate from your backup, use CREATE CERTIFICATE … FROM FILE … WITH PRIVATE KEY " +
					"(…).",
				"If the certificate's private key is protected by a password, the operator cannot copy it. Run the " +
					"statement in the message, which lets the master key protect it instead.",
			},
			Meaning: Meaning{
				Impact:     ChangeWaits,
				EndedBy:    v1alpha1.WaitsForRepair,
				BlockTopic: v1alpha1.TopicDatabase,
			},
		},
		{
			Code:  "MSSQL3621",
			Name:  "MasterKeyPasswordMissing",
			Title: "Master key password missing",
			Summary: "A replica lacks the password of a database's master key. SQL Server normally opens that key " +
				"with its own service master key. That differs on each replica, so a new primary needs the password. " +
				"After a failover to this replica, encrypted columns, database scoped credentials and other users of " +
				"the key fail with Msg 15581. No data is lost.",
			Steps:   givePassword,
			Look:    []string{seeCondition},
			Do:      []string{readCondition, checkPassword, storePassword},
			Meaning: Meaning{Standing: Warning, EndedBy: v1alpha1.WaitsForUser},
		},
		{
			Code:  "MSSQL3630",
			Name:  "MasterKeyMayNotOpen",
			Title: "Master key may not open on the primary",
			Summary: "The primary may be unable to open a database's master key, because it does not have the key's " +
				"password. It needs that password if the key was created on another server, which is possible after " +
				"a change of the primary or a restore. In that case, everything that uses the key fails with Msg " +
				"15581. No data is lost.",
			Steps: givePassword,
			Look:  []string{seeCondition},
			Do:    []string{readCondition, checkPassword, storePassword},
			Meaning: Meaning{
				Impact:   DatabaseDown,
				EndedBy:  v1alpha1.WaitsForUser,
				AsEffect: "Data that the master key protects may be unreadable.",
			},
		},
		{
			Code:  "MSSQL3629",
			Name:  "MasterKeyBlocked",
			Title: "Master key cannot be created or opened",
			Summary: "The operator cannot use the Secret in spec.masterKeyPasswordSecretRef of a SQLServerDatabase, " +
				"or cannot create or open the master key with its password. The key and the passwords that the " +
				"replicas have stay as they are. A new or rebuilt replica does not get the password. " +
				"The operator tries again every minute.",
			Steps: []Step{
				do("Put the right password into the key masterKeyPassword of the Secret",
					kubectl("edit", "secret", "SECRET")),
				allowSecret("SECRET").then(),
			},
			Look: []string{"The condition MasterKeyReady names the cause: kubectl get sqldb OBJECT -o yaml"},
			Meaning: Meaning{
				Impact:     ChangeWaits,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicDatabase,
				Explains:   []string{"MasterKeyMayNotOpen"},
			},
		},
		{
			Code:  "MSSQL3622",
			Name:  "CertificateCopied",
			Title: "Certificate copied",
			Summary: "The operator has copied a certificate that protects a database or backups, with its private " +
				"key, from one replica to another. The operator itself keeps no copy.",
			Look: []string{"kubectl mssql events NAME"},
			Do: []string{
				"Nothing. Outside the cluster, keep a backup of the certificate, or the recovery key, which decrypts " +
					"the certificates in the backup store.",
			},
			Meaning: Meaning{Standing: NoFinding},
		},
		{
			Code:  "MSSQL3626",
			Name:  "Encrypting",
			Title: "Encryption in progress",
			Summary: "The operator is creating, copying or saving a certificate, encrypting a database, " +
				"or taking the first encrypted full backups. Databases stay online.",
			Look: []string{"The condition Encrypted names the step.", "kubectl mssql status NAME"},
			Do: []string{
				"Wait. To encrypt a database, SQL Server reads and writes each of its pages once. Meanwhile it " +
					"cannot reuse the space in the transaction log, which may grow.",
			},
			Meaning: Meaning{Standing: NoFinding},
		},
		{
			Code:  "MSSQL3627",
			Name:  "EncryptionBlocked",
			Title: "Encryption blocked",
			Summary: "Databases or backups are not encrypted as the spec asks. The operator uses a certificate only " +
				"when every data replica has it and a copy exists outside the cluster. " +
				"Until then, a new server with spec.backup.encryption takes no backups. " +
				"A server that already has backups continues them unencrypted.",
			Steps: []Step{
				do("If the recovery key is not saved yet, print it, and store it outside the cluster",
					plugin("backup", "key", atServer)),
				do("Record that the key is saved", plugin("backup", "key", atServer, "--saved")).then(),
				byHand("If the cause is another, such as a replica or a store that is down, remove it. "+
					"The operator then continues",
					dependsOnError),
			},
			Look: []string{"The condition Encrypted names the cause, and what it means for the backups."},
			Do: []string{
				"If the operator cannot encrypt a database, check its DDL triggers and its owner. A sysadmin can " +
					"also run CREATE or ALTER DATABASE ENCRYPTION KEY there, with the certificate in " +
					"status.encryption.",
				"To take unencrypted backups meanwhile, remove spec.backup.encryption.",
			},
			Meaning: Meaning{Impact: ChangeWaits, EndedBy: v1alpha1.WaitsForUser},
		},
	}
}
