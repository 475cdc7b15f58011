package ag

// This file lists the behaviors that instance managers of old releases lack. The simulation turns them off with [Omit]
// to imitate those releases.

// Release 0.1.0 lacks this behavior.
const (
	// FeatureStepAside takes a secondary out of the replicas that commits wait for before it stops.
	FeatureStepAside = "step-aside"
)

// Releases up to 0.2.0 lack these behaviors.
const (
	// FeatureKeepKInMinority keeps a primary that lacks a majority from lowering k, so that the others can elect a new
	// one.
	FeatureKeepKInMinority = "majority"

	// FeatureReportReachableReplicas makes a replica that follows no primary report which mirroring endpoints it can
	// reach.
	FeatureReportReachableReplicas = "reaches"

	// FeatureBackups lets an instance manager take and restore backups.
	FeatureBackups = "backups"

	// FeatureReportLag makes the primary report how far each secondary is behind.
	FeatureReportLag = "lag"
)

// Releases up to 0.3.0 lack these behaviors.
const (
	// FeatureBackupsUseSuccession lets backups continue through a failover by the [Succession] in the Lease.
	FeatureBackupsUseSuccession = "succession"

	// FeatureRecordQuietLog records in a manifest until when the transaction log was unchanged.
	FeatureRecordQuietLog = "quiet"

	// FeatureCheckBackupFiles checks that the store still has the files of each database's newest chain.
	FeatureCheckBackupFiles = "file checks"

	// FeatureRefusalNamesLaterEpoch lets a peer that refuses to confirm the holder tell it of a later epoch.
	FeatureRefusalNamesLaterEpoch = "later epoch"
)

// Releases up to 0.4.0 lack these behaviors.
const (
	// FeatureEndWaitingFailover kills a server whose FAILOVER still waits when its authority ends (R7).
	FeatureEndWaitingFailover = "end waiting failover"

	// FeatureAwaitLateGrant lets a former primary that is promoted again stay PRIMARY until it reads its grant, for as
	// long as the write lease of the promotion lasts (R7).
	FeatureAwaitLateGrant = "await late grant"

	// FeatureWriteMAC adds a MAC to the manifest of each backup.
	FeatureWriteMAC = "write MAC"

	// FeatureCheckMAC restores a secondary's copy only from backups whose MAC is right.
	FeatureCheckMAC = "check MAC"

	// FeatureWaitForFill allows a restore the time to fill its files before it counts as making no progress.
	FeatureWaitForFill = "wait for fill"

	// FeatureReloadDurability follows a changed durability without a restart.
	FeatureReloadDurability = "reload durability"
)

// Releases up to 0.6.0 lack this behavior.
const (
	// FeatureRecordTerm records on the volume to which primary's history its data belongs (R23).
	FeatureRecordTerm = "record term"
)

// Releases up to 0.7.0 lack these behaviors.
const (
	// FeatureKeepNominations keeps a nomination of unknown outcome when the replica is nominated again (R23).
	FeatureKeepNominations = "keep nominations"

	// FeatureClaimPreviousTerm lets backups continue after a lost Lease, by naming the term that they follow.
	FeatureClaimPreviousTerm = "claim previous term"
)
