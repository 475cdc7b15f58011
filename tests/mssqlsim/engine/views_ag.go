package engine

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

var (
	roleNames   = [...]string{"RESOLVING", "PRIMARY", "SECONDARY"}
	healthNames = [...]string{"NOT_HEALTHY", "PARTIALLY_HEALTHY", "HEALTHY"}
	syncNames   = [...]string{"NOT SYNCHRONIZING", "SYNCHRONIZING", "SYNCHRONIZED", "REVERTING", "INITIALIZING"}
)

const (
	syncNone          uint8 = 0
	syncSynchronizing uint8 = 1
	syncSynchronized  uint8 = 2
	syncReverting     uint8 = 3
	syncInitializing  uint8 = 4
)

// These are the values of synchronization_health.
const (
	notHealthy uint8 = iota
	partiallyHealthy
	healthy
)

func availabilityName(m AvailabilityMode) string {
	switch m {
	case SynchronousCommit:
		return "SYNCHRONOUS_COMMIT"
	case ConfigurationOnly:
		return "CONFIGURATION_ONLY"
	}

	return "ASYNCHRONOUS_COMMIT"
}

// AvailabilityGroups returns the rows of sys.availability_groups.
func (in *Instance) AvailabilityGroups(now time.Time, id SessionID) []AvailabilityGroupRow {
	in.advanceTo(now)

	session := in.sessionByID(id)
	var rows []AvailabilityGroupRow
	for _, group := range in.groups {
		if !in.maySeeGroup(session, group.id()) {
			continue
		}

		config := group.stored.Config
		rows = append(rows, AvailabilityGroupRow{
			GroupID:               config.GroupID,
			Name:                  config.Name,
			ResourceID:            strings.ToLower(config.ResourceID.String()),
			ResourceGroupID:       strings.ToLower(config.ResourceID.String()),
			FailureConditionLevel: config.FailureLevel,
			HealthCheckTimeout:    int(config.HealthTimeout),
			BackupPreference:      config.BackupPreference,
			BackupPreferenceDesc: [...]string{
				"primary", "secondary_only", "secondary", "none",
			}[config.BackupPreference&3],
			BasicFeatures:               config.Basic,
			DTC:                         config.DTCPerDB,
			DBFailover:                  config.DBFailover,
			ClusterType:                 uint8(config.ClusterType),
			ClusterTypeDesc:             in.clusterTypeDesc(config.ClusterType),
			RequiredSecondariesToCommit: config.Required,
			SequenceNumber:              group.shownSequence(),
			IsContained:                 config.Contained,
			IsDistributed:               config.Distributed,
		})
	}

	return rows
}

// shownSequence returns the column sequence_number.
func (g *group) shownSequence() int64 {
	config := g.stored.Config

	local := config.replicaByID(g.stored.Replica)
	if g.in.cfg.Readings.BasicWitnessLags && config.Basic && local != nil && local.Availability == ConfigurationOnly {
		return g.in.firstSequence()
	}

	return config.Sequence
}

// clusterTypeDesc returns the column cluster_type_desc. SQL Server writes it in lower case.
func (in *Instance) clusterTypeDesc(t ClusterType) string {
	name := [...]string{"wsfc", "none", "external"}[t]
	if in.cfg.Readings.ClusterTypeInCapitals {
		return strings.ToUpper(name)
	}

	return name
}

// AvailabilityReplicas returns the rows of sys.availability_replicas.
func (in *Instance) AvailabilityReplicas(now time.Time, id SessionID) []AvailabilityReplicaRow {
	in.advanceTo(now)
	session := in.sessionByID(id)

	url := func(u string) Opt[string] { return Opt[string]{V: u, OK: u != ""} }
	var rows []AvailabilityReplicaRow
	for _, group := range in.groups {
		rows = slices.Grow(rows, len(group.stored.Config.Replicas))
		if !in.maySeeGroup(session, group.id()) {
			continue
		}

		for i := range group.stored.Config.Replicas {
			replica := &group.stored.Config.Replicas[i]

			local := replica.ID == group.stored.Replica
			row := AvailabilityReplicaRow{
				ReplicaID:                replica.ID,
				GroupID:                  group.id(),
				ReplicaServerName:        replica.Server,
				EndpointURL:              replica.EndpointURL,
				AvailabilityMode:         uint8(replica.Availability),
				AvailabilityModeDesc:     availabilityName(replica.Availability),
				FailoverMode:             uint8(replica.Failover),
				FailoverModeDesc:         [...]string{"AUTOMATIC", "MANUAL", "EXTERNAL"}[replica.Failover],
				SessionTimeout:           replica.SessionTimeout,
				PrimaryConnections:       replica.PrimaryConnections,
				PrimaryConnectionsDesc:   map[uint8]string{2: "ALL", 3: "READ_WRITE"}[replica.PrimaryConnections],
				SecondaryConnections:     replica.SecondaryConnections,
				SecondaryConnectionsDesc: [...]string{"NO", "READ_ONLY", "ALL"}[replica.SecondaryConnections%3],
				BackupPriority:           replica.BackupPriority,
				ReadOnlyRoutingURL:       url(replica.ReadOnlyRoutingURL),
				ReadWriteRoutingURL:      url(replica.ReadWriteRoutingURL),
				SeedingMode:              1,
				SeedingModeDesc:          "MANUAL",
			}
			if replica.SeedingAutomatic {
				row.SeedingMode = 0
				row.SeedingModeDesc = "AUTOMATIC"
			}

			if local || group.role == RolePrimary {
				row.CreateDate = Some(replica.Created)
				row.ModifyDate = Some(replica.Modified)
				row.OwnerSID = []byte{1}
			}

			if local {
				row.ReplicaMetadataID = Some(group.metadataID)
			}

			rows = append(rows, row)
		}
	}

	return rows
}

// syncState returns synchronization_state of a peer's copy as this replica knows it, or of the local copy if the peer
// is nil.
func (m *member) syncState(peer *peer) uint8 {
	group := m.group
	cfg := group.stored.Config
	if peer == nil {
		if m.db == nil || m.db.content == nil {
			return syncNone
		}

		switch group.role {
		case RolePrimary:
			if in := group.in; in.shownState(m.db) != dbOnline {
				return syncNone
			}

			return syncSynchronized
		case RoleSecondary:
			switch {
			case m.reverting.isRunning() || m.reverted:
				return syncReverting
			case group.describesOldPrimary() && !m.db.state.Suspended:
				return syncSynchronizing
			case !group.attached || !m.live || m.db.state.Suspended:
				return syncNone
			case m.undoTo != 0:
				return syncInitializing
			case group.localReplica().Availability == SynchronousCommit &&
				group.localReplica().isMarkedSynchronized(m.id) &&
				group.stored.Committed >= cfg.Sequence:
				return syncSynchronized
			case group.localReplica().Availability == SynchronousCommit &&
				group.localReplica().isMarkedSynchronized(m.id):
				return syncSynchronized
			}

			return syncSynchronizing
		}

		return syncNone
	}

	tracked := peer.copyOf(m)
	switch {
	case !peer.attached || !tracked.live:
		return syncNone
	case tracked.undoTo != 0:
		return syncInitializing
	}

	replica := group.committedConfig.replicaByID(peer.id)

	hasCommittedMark := replica != nil && replica.isMarkedSynchronized(m.id) &&
		replica.Availability == SynchronousCommit
	if hasCommittedMark && cfg.replicaByID(peer.id).isMarkedSynchronized(m.id) {
		return syncSynchronized
	}

	return syncSynchronizing
}

// syncHealth returns the health of a copy (FG 3.6).
func syncHealth(mode AvailabilityMode, state uint8) uint8 {
	switch state {
	case syncSynchronized:
		return healthy
	case syncSynchronizing:
		if mode == SynchronousCommit {
			return partiallyHealthy
		}

		return healthy
	}

	return notHealthy
}

// isJoinedOn reports whether a replica is known to have a joined copy of the database.
func (m *member) isJoinedOn(id GUID) bool {
	if id == m.group.stored.Replica {
		return m.db != nil
	}

	replica := m.group.stored.Config.replicaByID(id)

	return replica != nil && slices.Contains(replica.JoinedDBs, m.id)
}

// replicaHealth returns synchronization_health and recovery_health of a replica (FG 3.4). The first is that of its
// worst copy. The second is known only for the local replica, for which the peer is nil.
func (g *group) replicaHealth(replica *Replica, peer *peer) (health uint8, recovery Opt[uint8]) {
	connected := peer == nil || peer.attached
	if replica.Availability == ConfigurationOnly {
		if connected {
			return healthy, recovery
		}

		return notHealthy, recovery
	}

	joined := 0

	health = healthy
	online := true
	for _, member := range g.members {
		if !member.isJoinedOn(replica.ID) {
			continue
		}

		joined++

		health = min(health, syncHealth(replica.Availability, member.syncState(peer)))
		if peer == nil && (member.db == nil || g.in.shownState(member.db) != dbOnline) {
			online = false
		}
	}

	switch {
	case joined == 0:
		return notHealthy, recovery
	case len(g.members) > joined:
		health = notHealthy
		online = false
	}

	if peer == nil {
		recovery = Some(uint8(0))
		if online {
			recovery = Some(uint8(1))
		}
	}

	return health, recovery
}

func recoveryName(v Opt[uint8]) Opt[string] {
	if !v.OK {
		return Opt[string]{}
	}

	return Some([...]string{"ONLINE_IN_PROGRESS", "ONLINE"}[v.V])
}

// ReplicaStates returns the rows of sys.dm_hadr_availability_replica_states. The rows are valid until the next call.
func (in *Instance) ReplicaStates(now time.Time, id SessionID) ([]ReplicaStateRow, error) {
	in.advanceTo(now)

	s := in.sessionByID(id)
	if err := in.checkViewServerState(s); err != nil {
		return nil, err
	}

	rows := in.scratch.replicas[:0]
	for _, group := range in.groups {
		for i := range group.stored.Config.Replicas {
			replica := &group.stored.Config.Replicas[i]
			if replica.ID == group.stored.Replica {
				rows = append(rows, group.localReplicaRow(replica))
				continue
			}

			if group.role != RolePrimary &&
				!(in.cfg.Readings.AllReplicaRowsOnSecondary && group.role == RoleSecondary) {
				continue
			}

			rows = append(rows, group.remoteReplicaRow(replica, group.peerByID(replica.ID)))
		}
	}

	in.scratch.replicas = rows

	return rows, nil
}

func (g *group) localReplicaRow(replica *Replica) ReplicaStateRow {
	health, recovery := g.replicaHealth(replica, nil)
	operational := uint8(2) // ONLINE
	switch {
	case g.failingOver:
		operational = 0 // PENDING_FAILOVER
	case g.role == RoleResolving && g.roleTimer != nil:
		operational = 1 // PENDING
	case g.role == RoleResolving:
		operational = 3 // OFFLINE
	}

	row := ReplicaStateRow{
		ReplicaID:        replica.ID,
		GroupID:          g.id(),
		IsLocal:          true,
		Role:             Some(uint8(g.role)),
		RoleDesc:         Some(roleNames[g.role]),
		OperationalState: Some(operational),
		OperationalStateDesc: Some([...]string{
			"PENDING_FAILOVER", "PENDING", "ONLINE", "OFFLINE", "FAILED", "FAILED_NO_QUORUM",
		}[operational]),
		ConnectedState:           Some(uint8(1)),
		ConnectedStateDesc:       Some("CONNECTED"),
		RecoveryHealth:           recovery,
		RecoveryHealthDesc:       recoveryName(recovery),
		SynchronizationHealth:    Some(health),
		SynchronizationDesc:      Some(healthNames[health]),
		WriteLeaseRemainingTicks: Some(g.leaseRemaining()),
	}
	if g.role == RoleResolving && g.usesLease() && g.leaseEnd.IsZero() {
		row.WriteLeaseRemainingTicks = Opt[int64]{} // after a restart
	}

	if g.in.cfg.Readings.OwnConnectionUnknown {
		row.ConnectedState = Opt[uint8]{}
		row.ConnectedStateDesc = Opt[string]{}
	}

	if g.role == RoleSecondary && !g.showsItselfConnected() {
		row.ConnectedState = Some(uint8(0))
		row.ConnectedStateDesc = Some("DISCONNECTED")
		for _, p := range g.peers {
			row.fillError(p)
		}
	}

	if g.role == RolePrimary && !g.commitStart.IsZero() && g.in.cfg.Major >= sql2019 {
		row.ConfigurationCommitStart = Some(g.commitStart)
	}

	return row
}

func (row *ReplicaStateRow) fillError(peer *peer) {
	if peer.errNum != 0 {
		row.LastConnectErrorNumber = Some(peer.errNum)
		row.LastConnectErrorText = Some(peer.errText)
		row.LastConnectErrorTime = Some(peer.errAt)
	}
}

func (g *group) remoteReplicaRow(replica *Replica, peer *peer) ReplicaStateRow {
	row := ReplicaStateRow{ReplicaID: replica.ID, GroupID: g.id()}
	health, _ := g.replicaHealth(replica, peer)
	row.SynchronizationHealth = Some(health)
	row.SynchronizationDesc = Some(healthNames[health])

	connected := uint8(0)
	if g.isShownConnected(peer) {
		connected = 1
	}

	row.ConnectedState = Some(connected)
	row.ConnectedStateDesc = Some([...]string{"DISCONNECTED", "CONNECTED"}[connected])
	// A primary never calls another replica PRIMARY, nor one that it has lost RESOLVING.
	role := RoleSecondary

	saysResolving := peer.link != nil && peer.hasStatus && peer.status.Role == RoleResolving
	if connected == 0 && saysResolving {
		role = RoleResolving
	}

	row.Role = Some(uint8(role))
	row.RoleDesc = Some(roleNames[role])
	row.fillError(peer)

	return row
}

// GroupStates returns the rows of sys.dm_hadr_availability_group_states. A former primary that restarted shows itself
// (FG 3.5); OFFLINE clears that.
func (in *Instance) GroupStates(now time.Time, id SessionID) ([]GroupStateRow, error) {
	in.advanceTo(now)

	s := in.sessionByID(id)
	if err := in.checkViewServerState(s); err != nil {
		return nil, err
	}

	var rows []GroupStateRow
	for _, group := range in.groups {
		row := GroupStateRow{GroupID: group.id()}
		primary := group.knownPrimary
		if group.role == RoleSecondary && !group.attached {
			primary = ""
		}

		staysResolving := group.role == RoleResolving && group.roleTimer == nil && !group.failingOver
		if staysResolving && !group.wasTakenOffline && group.stored.LastRole == RolePrimary {
			primary = in.server.ServerName
		}

		row.PrimaryReplica = Opt[string]{V: primary, OK: primary != ""}

		localHealth, recovery := group.replicaHealth(group.localReplica(), nil)
		health := localHealth
		switch group.role {
		case RolePrimary:
			row.PrimaryRecoveryHealth = recovery
			row.PrimaryRecoveryHealthDesc = recoveryName(recovery)

			all := localHealth == healthy
			some := localHealth == healthy
			for i := range group.stored.Config.Replicas {
				if r := &group.stored.Config.Replicas[i]; r.ID != group.stored.Replica {
					remoteHealth, _ := group.replicaHealth(r, group.peerByID(r.ID))
					all = all && remoteHealth == healthy
					some = some || remoteHealth == healthy
				}
			}

			health = notHealthy
			if all {
				health = healthy
			} else if some {
				health = partiallyHealthy
			}
		default:
			row.SecondaryRecoveryHealth = recovery
			row.SecondaryRecoveryHealthDesc = recoveryName(recovery)
		}

		row.SynchronizationHealth = Some(health)
		row.SynchronizationHealthDesc = Some(healthNames[health])
		rows = append(rows, row)
	}

	return rows, nil
}

// DatabaseReplicaStates returns the rows of sys.dm_hadr_database_replica_states. The rows are valid until the next
// call.
func (in *Instance) DatabaseReplicaStates(now time.Time, id SessionID) ([]DatabaseReplicaStateRow, error) {
	in.advanceTo(now)

	s := in.sessionByID(id)
	if err := in.checkViewServerState(s); err != nil {
		return nil, err
	}

	rows := in.scratch.copies[:0]
	for _, group := range in.groups {
		for _, member := range group.members {
			if member.db != nil {
				rows = append(rows, member.localCopyRow())
			}

			if group.role != RolePrimary || member.db == nil {
				continue
			}

			for _, peer := range group.peers {
				if peer.replicaConfig().Availability != ConfigurationOnly && member.isJoinedOn(peer.id) {
					rows = append(rows, member.remoteCopyRow(peer))
				}
			}
		}
	}

	in.scratch.copies = rows

	return rows, nil
}

// localCopyRow returns the row of sys.dm_hadr_database_replica_states for the local copy.
func (m *member) localCopyRow() DatabaseReplicaStateRow {
	group := m.group
	db := m.db
	syncState := m.syncState(nil)
	health := syncHealth(group.localReplica().Availability, syncState)
	status := group.in.shownState(db)
	primary := group.role == RolePrimary

	row := DatabaseReplicaStateRow{
		DatabaseID:                db.state.ID,
		GroupID:                   group.id(),
		ReplicaID:                 group.stored.Replica,
		GroupDatabaseID:           m.id,
		IsLocal:                   true,
		IsPrimaryReplica:          Some(primary),
		SynchronizationState:      syncState,
		SynchronizationStateDesc:  syncNames[syncState],
		IsCommitParticipant:       Some(primary),
		SynchronizationHealth:     health,
		SynchronizationHealthDesc: healthNames[health],
		DatabaseState:             Some(status),
		DatabaseStateDesc:         Some(databaseStateNames[status]),
		IsSuspended:               db.state.Suspended,
		RecoveryLSN:               optLSN(group.in.recoveryLSN(db)),
		TruncationLSN:             optLSN(db.image.LSN),
		LastHardenedLSN:           optLSN(group.in.hardenedLSN(db.endLSN)),
		LastHardenedTime:          Some(db.endTime),
		EndOfLogLSN:               optLSN(db.nextLSN),
		LastCommitLSN:             optLSN(db.appliedLSN),
		LastCommitTime:            Some(db.appliedTime),
		LowWaterMarkForGhosts:     Some(int64(db.appliedLSN / lsnBlock)),
		FilestreamSendRate:        Some(int64(0)),
	}
	if db.state.Suspended {
		row.SuspendReason = Some(db.shownSuspendReason())
		row.SuspendReasonDesc = Some(suspendReasons[db.shownSuspendReason()])
	}

	isOfflinePrimary := group.wasTakenOffline && group.stored.LastRole == RolePrimary
	if group.in.cfg.Readings.HardenedIsLeast && (primary || isOfflinePrimary) {
		row.LastHardenedLSN = optLSN(group.in.hardenedLSN(m.leastHardened()))
	}

	if primary {
		row.QuorumCommitLSN = optLSN(db.appliedLSN)
		row.QuorumCommitTime = Some(db.appliedTime)
	} else {
		row.LastReceivedLSN = optLSN(db.nextLSN)
		row.LastRedoneLSN = optLSN(group.in.lastRedoneLSN(db))
		row.LastRedoneTime = Some(db.endTime)
		row.LastCommitLSN = optLSN(db.endLSN)
		row.LastCommitTime = Some(db.endTime)

		row.LogSendQueueSize = Some(int64(0))
		row.LogSendRate = Some(int64(0))
		row.RedoQueueSize = Some(group.in.redoQueueBytes(db) >> 10)

		row.RedoRate = Some(rateKB(group.in.cfg.Timings.RedoGigabyte))
		row.SecondaryLagSeconds = Some(int64(0))
		if !m.receivedAt.IsZero() {
			row.LastReceivedTime = Some(m.receivedAt)
		}
	}

	return row
}

// leastHardened returns the end of the log that every synchronous secondary has.
func (m *member) leastHardened() LSN {
	lsn := m.db.endLSN
	for _, peer := range m.group.peers {
		if peer.replicaConfig().Availability != SynchronousCommit {
			continue
		}

		lsn = min(lsn, max(peer.copyOf(m).hardened, m.db.image.LSN))
	}

	return lsn
}

// remoteCopyRow returns the row of sys.dm_hadr_database_replica_states that the primary shows for a peer's copy.
func (m *member) remoteCopyRow(peer *peer) DatabaseReplicaStateRow {
	group := m.group
	db := m.db
	tracked := peer.copyOf(m)
	syncState := m.syncState(peer)
	health := syncHealth(peer.replicaConfig().Availability, syncState)

	row := DatabaseReplicaStateRow{
		DatabaseID:                db.state.ID,
		GroupID:                   group.id(),
		ReplicaID:                 peer.id,
		GroupDatabaseID:           m.id,
		IsPrimaryReplica:          Some(false),
		SynchronizationState:      syncState,
		SynchronizationStateDesc:  syncNames[syncState],
		IsCommitParticipant:       Some(syncState == syncSynchronized),
		SynchronizationHealth:     health,
		SynchronizationHealthDesc: healthNames[health],
		IsSuspended:               tracked.suspended,
		FilestreamSendRate:        Some(int64(0)),
	}
	if tracked.suspended {
		row.SuspendReason = Some(tracked.reason)
		row.SuspendReasonDesc = Some(suspendReasons[tracked.reason])
	}

	queue := int64(0)
	for _, r := range db.log[db.log.indexAfter(tracked.hardened):] {
		queue += int64(r.Bytes)
	}

	if tracked.hardened != 0 {
		row.LastSentLSN = optLSN(tracked.sent)
		row.LastReceivedLSN = optLSN(tracked.hardened)
		row.LastHardenedLSN = optLSN(group.in.hardenedLSN(tracked.hardened))
		row.LastRedoneLSN = optLSN(tracked.redone)
		row.LastCommitLSN = optLSN(tracked.redone)
		row.EndOfLogLSN = optLSN(tracked.hardened)

		row.LogSendQueueSize = Some(queue / 1024)
		row.RedoQueueSize = Some(tracked.redoQueue / 1024)

		row.LogSendRate = Some(rateKB(group.in.cfg.Timings.ShipGigabyte))
		row.RedoRate = Some(rateKB(group.in.cfg.Timings.RedoGigabyte))
		if !tracked.hardenedAt.IsZero() {
			row.LastHardenedTime = Some(tracked.hardenedAt)
			row.LastReceivedTime = Some(tracked.hardenedAt)
			row.LastRedoneTime = Some(tracked.hardenedAt)
			row.LastCommitTime = Some(tracked.hardenedAt)
		}

		if !tracked.sentAt.IsZero() {
			row.LastSentTime = Some(tracked.sentAt)
		}

		lag := int64(0)
		if i := db.log.indexAfter(tracked.hardened); i < len(db.log) {
			lag = int64(group.in.wallNow().Sub(db.log[i].Time).Seconds())
		}

		row.SecondaryLagSeconds = Some(max(0, lag))
	}

	// SQL Server does not measure a copy to which it sends nothing. The send queue is NULL, and a suspended copy shows
	// a lag of 0 seconds.
	none := Opt[int64]{}
	switch {
	case !peer.attached:
		row.LogSendQueueSize = none
		row.RedoQueueSize = none
		row.SecondaryLagSeconds = none
	case tracked.suspended:
		row.LogSendQueueSize = none
		row.SecondaryLagSeconds = Some(int64(0))
	}

	return row
}

// DatabaseClusterStates returns the rows of sys.dm_hadr_database_replica_cluster_states. The rows are valid until the
// next call.
func (in *Instance) DatabaseClusterStates(now time.Time, id SessionID) ([]DatabaseClusterStateRow, error) {
	in.advanceTo(now)

	s := in.sessionByID(id)
	if err := in.checkViewServerState(s); err != nil {
		return nil, err
	}

	rows := in.scratch.members[:0]
	for _, group := range in.groups {
		if in.cfg.Readings.HidesCopies && group.stored.Config.ClusterType == ClusterNone {
			continue
		}

		for i := range group.stored.Config.Replicas {
			replica := &group.stored.Config.Replicas[i]
			if replica.Availability == ConfigurationOnly {
				continue
			}

			for _, member := range group.members {
				row := DatabaseClusterStateRow{
					ReplicaID:       replica.ID,
					GroupDatabaseID: member.id,
					DatabaseName:    member.name,
					IsFailoverReady: replica.isMarkedSynchronized(member.id) &&
						replica.Availability == SynchronousCommit,
					IsDatabaseJoined: slices.Contains(replica.JoinedDBs, member.id),
				}
				if in.cfg.Readings.MarkShownOnlyWithPrimary && group.role != RolePrimary && !group.attached {
					row.IsFailoverReady = false
				}

				if replica.ID == group.stored.Replica && member.db != nil {
					row.RecoveryLSN = optLSN(in.recoveryLSN(member.db))
					row.TruncationLSN = optLSN(member.db.image.LSN)
				}

				rows = append(rows, row)
			}
		}
	}

	in.scratch.members = rows

	return rows, nil
}

// ReplicaClusterStates returns the rows of sys.dm_hadr_availability_replica_cluster_states.
func (in *Instance) ReplicaClusterStates(now time.Time, id SessionID) ([]ReplicaClusterStateRow, error) {
	in.advanceTo(now)

	s := in.sessionByID(id)
	if err := in.checkViewServerState(s); err != nil {
		return nil, err
	}

	var rows []ReplicaClusterStateRow
	for _, group := range in.groups {
		for i := range group.stored.Config.Replicas {
			replica := &group.stored.Config.Replicas[i]
			row := ReplicaClusterStateRow{
				ReplicaID:         replica.ID,
				ReplicaServerName: replica.Server,
				GroupID:           group.id(),
				JoinStateDesc:     "NOT_JOINED",
			}
			if replica.Joined {
				row.JoinState = 1
				row.JoinStateDesc = "JOINED_STANDALONE_INSTANCE"
			}

			rows = append(rows, row)
		}
	}

	return rows, nil
}

// GroupDatabases returns the rows of sys.availability_databases_cluster.
func (in *Instance) GroupDatabases(now time.Time, id SessionID) []GroupDatabaseRow {
	in.advanceTo(now)

	session := in.sessionByID(id)
	var rows []GroupDatabaseRow
	for _, group := range in.groups {
		if !in.maySeeGroup(session, group.id()) {
			continue
		}

		for _, d := range group.stored.Config.Databases {
			rows = append(rows, GroupDatabaseRow{GroupID: group.id(), GroupDatabaseID: d.ID, DatabaseName: d.Name})
		}
	}

	return rows
}

// GroupListeners returns the rows of sys.availability_group_listeners.
func (in *Instance) GroupListeners(now time.Time, id SessionID) []ListenerRow {
	in.advanceTo(now)

	session := in.sessionByID(id)
	var rows []ListenerRow
	for _, group := range in.groups {
		if !in.maySeeGroup(session, group.id()) {
			continue
		}

		for _, listener := range group.stored.Config.Listeners {
			rows = append(rows, ListenerRow{
				GroupID:      group.id(),
				ListenerID:   strings.ToLower(listener.ID.String()),
				DNSName:      listener.DNSName,
				Port:         listener.Port,
				IsConformant: true,
			})
		}
	}

	return rows
}

// Diagnostics returns one result of sp_server_diagnostics (FG 6). A real server waits about 5 seconds first, which is
// left to the caller.
func (in *Instance) Diagnostics(now time.Time, id SessionID) ([]DiagnosticsRow, error) {
	in.advanceTo(now)

	s := in.sessionByID(id)
	if !in.hasServerPermission(s, "VIEW SERVER STATE") {
		return nil, Errors{
			msg(300, 14, 1, "VIEW SERVER STATE permission was denied on object 'server', database 'master'."),
			msg(297, 16, 1, "The user does not have permission to perform this action."),
		}
	}

	t := in.wallNow()

	data := map[string]string{
		"system":   `<system spinlockBackoffs="0" sickSpinlockType="none" sickSpinlockTypeAfterAv="none" latchWarnings="0" isAccessViolationOccurred="0" writeAccessViolationCount="0" totalDumpRequests="0" intervalDumpRequests="0" nonYieldingTasksReported="0" pageFaults="0" systemCpuUtilization="1" sqlCpuUtilization="1" BadPagesDetected="0" BadPagesFixed="0"/>`,
		"resource": `<resource lastNotification="RESOURCE_MEMPHYSICAL_HIGH" outOfMemoryExceptions="0" isAnyPoolOutOfMemory="0" processOutOfMemoryPeriod="0"><memoryReport name="Process/System Counts" unit="Value"/></resource>`,
		"query_processing": fmt.Sprintf(
			`<queryProcessing maxWorkers="512" workersCreated="%d" workersIdle="20" tasksCompletedWithinInterval="10" pendingTasks="0" oldestPendingTaskWaitingTime="0" hasUnresolvableDeadlockOccurred="0" hasDeadlockedSchedulersOccurred="0" trackingNonYieldingScheduler="0x0"/>`,
			30+len(in.sessions),
		),
		"io_subsystem": `<ioSubsystem ioLatchTimeouts="0" intervalLongIos="0" totalLongIos="0"><longestPendingRequests/></ioSubsystem>`,
		"events":       `<events/>`,
	}
	var rows []DiagnosticsRow
	for _, n := range []string{"system", "resource", "query_processing", "io_subsystem", "events"} {
		row := DiagnosticsRow{
			CreateTime:    t,
			ComponentType: "instance",
			ComponentName: n,
			State:         1,
			StateDesc:     "clean",
			Data:          data[n],
		}
		if n == "events" {
			row.State = 0
			row.StateDesc = "unknown"
		}

		for _, c := range in.faults.components {
			if c.ComponentName == n {
				row.State = c.State
				row.StateDesc = c.StateDesc
			}
		}

		rows = append(rows, row)
	}

	for _, group := range in.groups {
		if group.role == RolePrimary {
			rows = append(rows, DiagnosticsRow{
				CreateTime:    t,
				ComponentType: "Always On:AvailabilityGroup",
				ComponentName: group.stored.Config.Name,
				State:         1,
				StateDesc:     "clean",
				Data: fmt.Sprintf(`<availabilityGroup name="%s" resourceID="%s" leaseValid="%t"/>`,
					group.stored.Config.Name, group.stored.Config.ResourceID, group.isLeaseValid()),
			})
		}
	}

	return rows, nil
}
