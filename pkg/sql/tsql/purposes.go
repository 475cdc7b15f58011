package tsql

import "slices"

// Purpose says what some batches are for, and what it costs if a server refuses one of them.
type Purpose struct {
	// Step completes the phrase "while …".
	Step string
	// Effect says what does not work while a batch is refused.
	Effect string
	// Essential is true if a safety rule, the setup of a server, its writes or a role change need the batches. A server
	// that refuses any other batch loses only that feature.
	Essential bool

	names []string
}

// PurposeOf returns the purpose of the batch with this name. It reports false for a name that no batch has.
func PurposeOf(name string) (Purpose, bool) {
	for _, purpose := range purposes {
		if slices.Contains(purpose.names, name) {
			return purpose, true
		}
	}

	return Purpose{}, false
}

// IsEssential reports whether a batch has an essential purpose.
func IsEssential(batch string) bool {
	purpose, _ := PurposeOf(NameOf(batch))
	return purpose.Essential
}

// IsForNewDatabase reports whether the batch with this name only adds a database, so that no replica depends on it.
func IsForNewDatabase(name string) bool {
	purpose, _ := PurposeOf(name)
	return slices.Contains(purpose.names, "CreateDatabase")
}

// IsSentOnce reports whether the batch with this name is not repeated after an error, until the server's next start.
func IsSentOnce(name string) bool {
	return slices.Contains([]string{"GrantConnectOnForeignEndpoint", "MaxServerMemory", "SetMaxServerMemory"}, name)
}

// Setup is the work that a batch of the setup does.
type Setup int

// These are the kinds of work in the setup.
const (
	NoSetup Setup = iota
	CreatesGroup
	AddsReplica
	CreatesDatabase
	AddsDatabase
)

var setupBatches = map[string]Setup{
	"CreateGroup":    CreatesGroup,
	"AddReplica":     AddsReplica,
	"CreateDatabase": CreatesDatabase,
	"BackupToNull":   AddsDatabase,
	"AddDatabase":    AddsDatabase,
}

// SetupOf returns what the batch with this name sets up.
func SetupOf(name string) Setup { return setupBatches[name] }

// IsRepeatedRarely reports whether ten minutes can pass before the batch with this name is tried again.
func IsRepeatedRarely(name string) bool { return SetupOf(name) != NoSetup }

// purposes has the name of every batch. The essential ones come first.
var purposes = []Purpose{
	{
		Step:      "setting up the server",
		Effect:    "the pod does not become ready",
		Essential: true,
		names:     []string{"OperatorLogin", "CreateMasterKey", "ServerNames", "RenameServer", "Ping"},
	},
	{
		Step:      "taking over the volume of another replica",
		Effect:    "the server stays stopped, or a database stays closed",
		Essential: true,
		names:     []string{"EndpointNames", "DropEndpoint", "GroupNames", "ClosedDatabases", "RecoverCopy"},
	},
	{
		Step:      "reading the state of the group",
		Effect:    "the operator cannot set up, repair or promote the replica",
		Essential: true,
		names:     []string{"ObserveEssentials", "ObserveRoleWithoutWaits"},
	},
	{
		Step:      "setting up the mirroring endpoint",
		Effect:    "replicas may be unable to connect to each other",
		Essential: true,
		names: []string{
			"EndpointTrust", "CreateCertificate", "ExportCertificate", "TrustCertificate", "GrantConnect",
			"CreateEndpoint", "StartEndpoint", "StopEndpoint", "SetEndpointCertificate", "ReconnectEndpoint",
		},
	},
	{
		Step:      "creating or changing the group",
		Effect:    "replicas cannot be added, changed or removed",
		Essential: true,
		names: []string{
			"CreateGroup", "DropGroup", "DropFormerGroup", "AddReplica", "RemoveReplica", "Join", "Leave",
			"RemainingGroupTies", "ModifyReplicaMode",
		},
	},
	{
		Step:      "renewing the write lease",
		Effect:    "the replica cannot accept writes as the primary",
		Essential: true,
		names:     []string{"ManagerState", "RenewWriteLease"},
	},
	{
		Step:      "setting the required secondaries",
		Effect:    "commits can be blocked, and a failover can be impossible",
		Essential: true,
		names:     []string{"ManagerDatabasesWithoutLag", "SetCommitRule"},
	},
	{
		Step:      "reporting the lag of secondaries",
		Effect:    "a forced failover with a limit for the loss can be refused",
		Essential: true,
		names:     []string{"ManagerDatabases"},
	},
	{
		Step:      "changing the role of a replica",
		Effect:    "a switchover or failover cannot finish",
		Essential: true,
		names:     []string{"ServerTime", "Offline", "Failover", "SetRoleSecondary", "OldestAlter"},
	},
	{
		Step:      "adding a database",
		Effect:    "a new database is missing, or is not protected by the group",
		Essential: true,
		names: []string{
			"DatabaseFacts", "SpelledName", "DefaultFolders", "CreateDatabase", "SetRecoveryFull", "SetAutoCloseOff",
			"BackupToNull", "BackupFull", "BackupDifferential", "BackupLog", "AddDatabase", "JoinState",
			"RemoveDatabase",
		},
	},
	{
		Step:      "seeding or repairing a copy",
		Effect:    "a secondary's copy of a database may stay behind",
		Essential: true,
		names: []string{
			"GrantCreateAnyDatabase", "DenyCreateAnyDatabase", "RetrySeeding", "JoinCopy", "DropCopy",
			"DropSeededCopy", "DropPartialCopy", "DropOwnCopy", "DropRestoredCopy", "GroupHasDatabase", "OwnCopies",
			"ResumeDatabase", "ResumeHeldDatabase", "Checkpoint",
		},
	},
	{
		Step:   "reading the group with its statistics",
		Effect: "each check needs further queries, and may lack statistics",
		names:  []string{"Observe", "ObserveRole"},
	},
	{
		Step:   "reading the seedings",
		Effect: "their progress is unknown, and a copy that is left RESTORING is not joined or replaced",
		names:  []string{"ObserveSeedings"},
	},
	{
		Step:   "reading the rate of redo",
		Effect: "the duration of a switchover is estimated with an assumed rate",
		names:  []string{"ObserveRedoRate"},
	},
	{
		Step:   "reading the lag of secondaries",
		Effect: "each limit for the lag counts as exceeded",
		names:  []string{"ObserveLag"},
	},
	{
		Step:   "reading the waits of commits and for locks",
		Effect: "blocked commits can be noticed late",
		names:  []string{"ObserveLockWaits", "ObserveCommitWaits"},
	},
	{
		Step:   "looking for a FAILOVER that still waits",
		Effect: "after an abandoned promotion of this replica, no other replica is promoted",
		names:  []string{"ObserveOldestAlter"},
	},
	{
		Step:   "reading the connection errors",
		Effect: "the cause of a lost connection between replicas is unknown",
		names:  []string{"ObserveConnectErrors"},
	},
	{
		Step:   "reading the age of databases",
		Effect: "undeclared or replaced databases do not join the group by themselves, and a scale-down can wait",
		names:  []string{"ObserveDatabaseAges", "AgeOfDatabase"},
	},
	{
		Step:   "reading the expiry of the endpoint certificate",
		Effect: "the certificate may not be renewed",
		names:  []string{"ObserveCertificateExpiry", "CertificateDates"},
	},
	{
		Step:   "checking the server's health",
		Effect: "a primary that responds but is unhealthy is not replaced",
		names:  []string{"Diagnostics"},
	},
	{
		Step:   "shortening a role change or restart",
		Effect: "clients can wait some seconds longer",
		names:  []string{"PromotionProgress", "GroupDatabaseStates", "SuspendDatabase"},
	},
	{
		Step:   "reading progress and statistics",
		Effect: "some figures in status and metrics are unknown",
		names: []string{
			"JoinProgress", "ManagerCopies", "Backlog", "UndoProgress", "Statistics", "Waits", "CheckProgress",
		},
	},
	{
		Step:   "setting an owner",
		Effect: "the group or a database keeps another owner",
		names: []string{
			"SetGroupOwner", "GrantCreateAnyDatabaseAsSA", "OwnDatabase", "OwnerTrigger", "LoginName",
		},
	},
	{
		Step:   "granting access to an existing endpoint",
		Effect: "replicas cannot connect to an endpoint that you have created",
		names:  []string{"GrantConnectOnForeignEndpoint"},
	},
	{
		Step:   "dropping an old endpoint certificate",
		Effect: "the old certificate stays trusted",
		names:  []string{"DropTrust"},
	},
	{
		Step:   "setting up the instance manager's login",
		Effect: "work that needs a sysadmin depends on the password of sa",
		names:  []string{"ManagerLogin", "SAName"},
	},
	{
		Step:   "applying settings",
		Effect: "a setting of the server or of a database is not applied",
		names: []string{
			"Options", "Configure", "Reconfigure", "MaxServerMemory", "SetMaxServerMemory", "TempDBFiles",
			"MoveTempDBFile", "SetTrustworthy", "SetChaining", "ModifyReplicaReadable", "QuietBackups",
		},
	},
	{
		Step:   "inspecting the server and its databases",
		Effect: "status and check can lack facts and warnings",
		names: []string{
			"UserDatabases", "DatabaseStates", "ReadableDatabases", "OrphanedUsers", "DamagedPages", "LastChecks",
			"FullBackups", "LastLogBackup", "UnsavedLogs", "HeldLogs", "PersistentFiles", "Product", "ProductVersion",
			"ServerIdentity", "FilesOfLimitedDatabases", "FreePages", "ActiveLog", "LockWaits", "DatabasesWithFilesOf",
			"ServerCollation", "UncopiedObjects", "Inventory", "ErrorLog", "OwnAndEmpty", "Open",
			"UnencryptedSessions", "DatabaseCatalog", "LastBackups", "LogBetween", "UTCOffset",
		},
	},
	{
		Step:   "dropping a database",
		Effect: "the database or a copy of it stays",
		names:  []string{"DatabaseUsers", "DropDatabase", "DropLeftCopy", "DropLeftCopyOnPrimary", "DropKeptDatabase"},
	},
	{
		Step:   "taking backups",
		Effect: "backups can be missing, and transaction logs can grow",
		names: []string{
			"SurveyWithoutLogs", "PromotionPoints", "TakeBackup", "DiscardLog", "BackupRecord", "BackupHeader",
			"EncryptorOf", "IsRestoredCopy",
		},
	},
	{
		Step:   "reading the use of transaction logs",
		Effect: "logs can fill up unnoticed, and the mode DiscardLog discards nothing",
		names:  []string{"SurveyWithoutProgress"},
	},
	{
		Step:   "keeping track of backups",
		Effect: "progress, sizes, other software's backups or the history in msdb can be unknown",
		names:  []string{"SurveyForBackups", "ForeignBackups", "BackupAlgorithm", "UsedPages", "DeleteBackupHistory"},
	},
	{
		Step:   "restoring a database",
		Effect: "restores, imports and restore tests cannot finish",
		names: []string{
			"Restore", "RecoverRestored", "DropUnfinished", "RestoredDatabase", "BackupFiles", "DatabaseFiles",
			"RestoreTarget", "SetRecoverySimple", "MarkRestored", "UnmarkRestored", "HasContainedAuthentication",
			"EnableContainedAuthentication", "EnableBroker", "DisableBroker", "MediaLabel", "MediaHeaders",
			"VerifyBackup", "ImportTarget", "ImportedDatabase", "OpenImported", "SetMarker", "ReadMarker",
			"CheckDatabase",
		},
	},
	{
		Step:   "replacing a database",
		Effect: "the replacement cannot finish, and the database can be unavailable",
		names: []string{
			"DatabaseIdentities", "ReplacementPrepare", "ReplacementSwap", "ReplacementSetAside",
			"ReplacementFinishOld", "ReplacementFinishNew", "ReplacementJoin", "ReplacementDropNew",
			"CatalogEntry", "DropObstacles", "ReplacementRemoveDamaged", "ReplacementSwapDamaged", "DropDamagedCopy",
		},
	},
	{
		Step:   "closing the server for a cutover",
		Effect: "the cutover cannot finish",
		names:  []string{"ClientSessions"},
	},
	{
		Step:   "ending the sessions of clients",
		Effect: "a cutover cannot finish, and a switchover can lose changes of logins and jobs",
		names:  []string{"ApplicationSessions", "EndSession"},
	},
	{
		Step:   "working inside a database",
		Effect: "its users, keys and init scripts cannot be changed",
		names:  []string{"EnterDatabase", "BecomeOwner"},
	},
	{
		Step:   "managing logins",
		Effect: "a login, its password or its rights can be missing or out of date",
		names: []string{
			"FindLogin",
			"SeesAllLogins",
			"CreateApplicationLogin",
			"ReadDatabaseAccess",
			"DatabaseUser",
			"SpelledRoles",
			"ChangeUser",
			"UserPermissions",
			"RightsDigest",
			"AccountSID",
			"OwnedBy",
			"PowerfulDatabases",
			"SetLoginPassword",
			"ResetLoginPassword",
			"ServerLogins",
			"LoginsDigest",
			"CreateLogin",
			"ChangeLogin",
			"RenameLogin",
			"DropLogin",
			"DisableLogin",
			"PortableLogins",
			"IsInsideContainedGroup",
			"UserSIDs",
		},
	},
	{
		Step:   "reading the outcomes of jobs",
		Effect: "a failed SQL Server Agent job raises no alert",
		names:  []string{"JobOutcomes"},
	},
	{
		Step:   "copying jobs and messages",
		Effect: "SQL Server Agent jobs and messages may not follow the primary",
		names: []string{
			"ServerJobs", "WriteJob", "EnableJob", "DropJob", "StartJob", "AddMessage", "DropMessage",
			"AddCaptureJob", "ChangeCaptureJob",
		},
	},
	{
		Step:   "checking why a job has disappeared",
		Effect: "a job that you delete on the primary comes back from the other replicas",
		names:  []string{"RecentRestoreOfMsdb"},
	},
	{
		Step:   "managing certificates and master keys",
		Effect: "a replica or a backup can lack a key that encrypted data needs",
		names: []string{
			"Keys", "BackupEncryptors", "KeyedCertificates", "ExportKeyedCertificate", "ImportKeyedCertificate",
			"VerifyKeyedCertificate", "DatabaseMasterKey", "CreateDatabaseMasterKey", "ProveMasterKeyPassword",
			"StoreMasterKeyPassword",
		},
	},
	{
		Step:   "encrypting databases",
		Effect: "a database can stay unencrypted, or keep its old certificate",
		names: []string{
			"CreateEncryptionCertificate", "EncryptionStates", "UnfinishedScan", "CreateEncryptionLogin",
			"DropEncryptionLogin", "HasEncryptionUser", "AdmitEncryptionLogin", "DismissEncryptionLogin",
			"CreateEncryptionKey", "ChangeEncryptionCertificate", "TurnEncryptionOn", "CreateEncryptionRole",
			"DropEncryptionRole", "CreateEncryptionKeyAsOwner", "ChangeEncryptionCertificateAsOwner",
		},
	},
	{
		Step:   "running init scripts",
		Effect: "a database with init scripts does not become ready",
		names: []string{
			"CreateInitLogin", "RevokeCreateDatabase", "InitLogins", "InitDatabases", "InitRecord", "AnyUserObject",
			"SetInitRecord", "InitSession", "EnabledTriggers", "GiveDatabase", "EnableTrigger", "SetMultiUser",
		},
	},
}
