package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// encryptionKeyEntries explains the problems with the certificates and master keys of encrypted
// databases. Codes from 3620 to 3629.
func encryptionKeyEntries() []Entry {
	return []Entry{
		{
			Code:  "MSSQL3620",
			Name:  "CertificateMissing",
			Title: "Certificate missing on a replica",
			Summary: "A certificate in master protects a database (TDE) or backups, and a replica does not have it. " +
				"The operator copies it, usually within seconds. " +
				"Until then that replica is not seeded, does not follow the database and cannot take over. " +
				"The volume with the last copy is kept.",
			Look: []string{
				"The condition EncryptionKeysInSync names the certificate, the replicas, and why copying has failed.",
				"kubectl mssql status NAME",
			},
			Do: []string{
				"If the replica that has the certificate is down, bring it back. If the group is paused, resume it.",
				"If a password protects the private key, let the master key protect it, " +
					"with the statement in the message.",
				"Otherwise create the certificate on one replica from your backup of it: " +
					"CREATE CERTIFICATE … FROM FILE … WITH PRIVATE KEY (…). The operator copies it to the others.",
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
			Summary: "A database has a master key of its own, and each replica has another service master key. " +
				"On a new primary, whatever uses the key fails with Msg 15581, " +
				"such as encrypted columns and database scoped credentials, unless that server has the key's " +
				"password. No data is lost.",
			Look: []string{"The condition EncryptionKeysInSync names each database, the replicas and the statement."},
			Do: []string{
				"Name a Secret with the password in spec.masterKeyPasswordSecretRef of the SQLServerDatabase. " +
					"If it has that field, read its condition MasterKeyReady.",
				"Without that field, check the password in that database, because the next step does not: " +
					"OPEN MASTER KEY DECRYPTION BY PASSWORD = N'PASSWORD'",
				"Run the statement in the message on each replica that it names, and again on a replica that is new " +
					"or rebuilt. Every sysadmin can then open the key.",
			},
		},
		{
			Code:  "MSSQL3630",
			Name:  "MasterKeyMayNotOpen",
			Title: "Master key may not open on the primary",
			Summary: "The primary lacks the password of a database's master key, and the group has had a role change " +
				"or was restored. Unless the key was created on this server, " +
				"whatever uses it fails now with Msg 15581. No data is lost.",
			Look: []string{"The condition EncryptionKeysInSync names each database, the replicas and the statement."},
			Do:   []string{"Give every replica the password: kubectl mssql explain MasterKeyPasswordMissing"},
			Meaning: Meaning{
				AsEffect: "Data that the master key protects may be unreadable.",
			},
		},
		{
			Code:  "MSSQL3629",
			Name:  "MasterKeyBlocked",
			Title: "Master key cannot be created or opened",
			Summary: "The operator cannot use the Secret in spec.masterKeyPasswordSecretRef of a SQLServerDatabase, " +
				"or cannot create or open the master key with its password. " +
				"It has changed nothing: the key and the passwords that the replicas have stay as they are. " +
				"A new or rebuilt replica does not get the password.",
			Look: []string{"kubectl get sqldb DATABASE -o yaml"},
			Do: []string{
				"Do what the condition MasterKeyReady says. The operator tries again every minute.",
				"The Secret needs the key masterKeyPassword and the label kubectl-mssql.io/usable=true.",
			},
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
			Summary: "The operator has copied a certificate that protects a database or backups, " +
				"with its private key, from one replica to another. It keeps no copy.",
			Look: []string{"kubectl mssql events NAME"},
			Do: []string{
				"Nothing. Keep a backup of the certificate outside the cluster, " +
					"or the recovery key of the backup store.",
			},
		},
		{
			Code:  "MSSQL3626",
			Name:  "Encrypting",
			Title: "Encryption in progress",
			Summary: "The operator is creating, copying or saving a certificate, encrypting a database, " +
				"or taking the first encrypted full backups. Databases stay online.",
			Look: []string{"The condition Encrypted names the step.", "kubectl mssql status NAME"},
			Do: []string{
				"Wait. TDE reads and writes every page of a database once, and holds its transaction log " +
					"for that time.",
			},
		},
		{
			Code:  "MSSQL3627",
			Name:  "EncryptionBlocked",
			Title: "Encryption blocked",
			Summary: "Databases or backups are not encrypted as the spec asks. " +
				"A certificate is used only when every data replica has it and a copy exists outside the cluster. " +
				"Until the first one is, a new server with spec.backup.encryption takes no backups, " +
				"and one that has backups continues them unencrypted.",
			Look: []string{
				"The condition Encrypted names the cause, and what it means for the backups.",
				"kubectl mssql status NAME",
			},
			Do: []string{
				"Do what the message says. The operator then continues by itself.",
				"If a database cannot be changed, check its DDL triggers and its owner. A sysadmin can also run " +
					"CREATE or ALTER DATABASE ENCRYPTION KEY there, with the certificate in status.encryption.",
				"To take unencrypted backups meanwhile, remove spec.backup.encryption.",
			},
		},
	}
}
