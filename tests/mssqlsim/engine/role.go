package engine

import (
	"encoding/binary"
	"slices"
	"time"
)

// databaseState returns sys.databases.state of a copy in a group.
func (m *member) databaseState() uint8 {
	group := m.group
	switch {
	case m.db.state.Restoring || m.incomingSeed != nil:
		return dbRestoring
	case group.role == RoleResolving:
		if group.in.cfg.Readings.ResolvingDatabasesRestoring || m.db.wasTakenOffline {
			return dbRestoring
		}

		return dbRecoveryPending
	case m.db.state.Reverting:
		return dbRecovering
	case m.db.recovering && group.in.cfg.Readings.FreshPrimaryPending:
		return dbRecoveryPending
	case m.db.recovering, group.awaitsUpgrade() && !group.in.cfg.Readings.NewerCopyOnline:
		return dbRecovering
	}

	return dbOnline
}

// checkAccess refuses a read or a write that the replica's role, its ALLOW_CONNECTIONS or a missing quorum does not
// allow (FG 1.11). On a secondary, it also applies the hardened log, so that the reader sees it.
func (m *member) checkAccess(session *session, write bool) error {
	group := m.group

	name := m.name
	replica := group.localReplica()
	switch group.role {
	case RoleResolving:
		return notInRoleError(name)
	case RoleSecondary:
		isReadable := m.db.content != nil && !m.db.state.Restoring && !group.awaitsUpgrade()
		if replica.SecondaryConnections == allowNoConnections || !isReadable {
			return msg(976, 14, 1,
				"The target database, '%s', is participating in an availability group and is currently not "+
					"accessible for queries. Either data movement is suspended or the availability replica is not "+
					"enabled for read access. To allow read-only access to this and other databases in the "+
					"availability group, enable read access to one or more secondary availability replicas in the "+
					"group.  For more information, see the ALTER AVAILABILITY GROUP statement in SQL "+
					"Server Books Online.", name)
		}

		if replica.SecondaryConnections == allowReadIntentOnly && !session.loginRequest.ReadOnlyIntent {
			return msg(978, 14, 1,
				"The target database ('%s') is in an availability group and is currently accessible for connections "+
					"when the application intent is set to read only. For more information about application intent, "+
					"see SQL Server Books Online.", name)
		}

		m.db.redoUpTo(m.db.endLSN)

		if write {
			return readOnlyError(m.db, 2)
		}
	case RolePrimary:
		if group.in.now.Before(group.opensAt) {
			return notInRoleError(name)
		}

		if group.isShutOutByLease(session) || m.lacksCommitQuorum() {
			return lacksQuorumError(name)
		}

		if replica.PrimaryConnections == allowReadWriteOnly && session.loginRequest.ReadOnlyIntent {
			return msg(979, 14, 1,
				"The target database ('%s') is in an availability group and currently does not allow read only "+
					"connections. For more information about application intent, see SQL Server Books Online.", name)
		}
	}

	return nil
}

func notInRoleError(name string) error {
	return msg(983, 14, 1,
		"Unable to access availability database '%s' because the database replica is not in the PRIMARY or SECONDARY "+
			"role. Connections to an availability database is permitted only when the database replica is in the "+
			"PRIMARY or SECONDARY role. Try the operation again later.", name)
}

// abortDatabaseWork ends all work in the group's databases: the role is lost or about to change.
func (g *group) abortDatabaseWork() {
	in := g.in
	for _, member := range g.members {
		if member.db == nil {
			continue
		}

		db := member.db
		in.abortLoad(db)
		in.haltRedo(db)
		in.killSessions(func(s *session) bool { return s.usesDatabase(db) }, killedError())
		pending := db.pendingCommits
		db.pendingCommits = nil

		for _, commit := range pending {
			// The commit is in the log but was not acknowledged, so the client cannot know its outcome.
			if wait := commit.wait; wait != nil {
				if s := wait.session; s != nil && !wait.done {
					in.killSessions(func(x *session) bool { return x == s }, killedError())
				}

				in.completeWait(wait, killedError())
			}

			in.releaseCommitLocks(commit)
		}
	}
}

// becomeResolving takes the local replica to RESOLVING. It ends data movement, open proposals and the sessions in the
// group's databases. from names the old state for the error log.
func (g *group) becomeResolving(from string) {
	g.cancelRoleChanges()

	if g.role == RolePrimary {
		for _, peer := range g.peers {
			if peer.attached {
				peer.attached = false
				for _, tracked := range peer.copies {
					tracked.live = false
					tracked.markProposed = false
				}

				for _, m := range g.members {
					m.cancelSeedingsTo(peer)
				}
			}
		}

		for _, p := range g.proposals {
			for _, w := range p.waits {
				g.in.completeWait(w, g.notProcessedError())
			}
		}

		g.proposals = nil
		g.commitStart = time.Time{}
		g.pendingPromotion = 0
	}

	primary := g.upstream
	g.stopFollowing()

	if primary != nil && primary.link != nil {
		g.in.sendMessage(primary.link, Detach{Group: g.id()})
	}

	g.abortDatabaseWork()
	g.superseded = false
	g.setRole(RoleResolving, from, "RESOLVING_NORMAL")
	g.knownPrimary = ""
	g.broadcastStatus()
	g.runQueuedRenewals()
}

func (g *group) notProcessedError() *Error {
	return msg(41190, 16, 1,
		"Availability group '%s' failed to process the command.  The local availability replica is not in a state "+
			"that could process the command.", g.stored.Config.Name)
}

// cancelRoleChanges stops a pending failover or search for a primary, and the timers of the present role.
func (g *group) cancelRoleChanges() {
	in := g.in
	in.stopTimer(g.roleTimer)
	in.stopTimer(g.handoverTimer)
	in.stopTimer(g.leaseTimer)
	g.roleTimer = nil
	g.handoverTimer = nil
	g.leaseTimer = nil
	g.failingOver = false
	in.stopTimer(g.connecting.timer)
	g.hung = nil
	g.ignoresSuccessor = false
	g.blocksSuccessor = false
	g.ownRowLagsUntil = time.Time{}
	g.stopSeekingPrimary(seekFailed)
	in.stopTimer(g.redialTimer)
	g.redialTimer = nil
}

// These tell stopSeekingPrimary whether the statements that wait get an error.
const (
	seekFailed    = true
	seekSucceeded = false
)

// stopSeekingPrimary ends the search for a primary, and completes each waiting SET (ROLE = SECONDARY), with Msg 41104
// if it has failed.
func (g *group) stopSeekingPrimary(failed bool) {
	g.seeksPrimary = false
	g.in.stopTimer(g.seekTimeout)
	g.seekTimeout = nil

	l := g.seekWaits
	g.seekWaits = nil
	for _, wait := range l {
		if failed {
			g.in.completeWait(wait, g.notOnlineError())
		} else {
			g.in.completeWait(wait, nil)
		}
	}
}

func (g *group) notOnlineError() *Error {
	return msg(41104, 16, 5,
		"Failover of the availability group '%s' to the local replica failed because the availability group resource "+
			"did not come online due to a previous error. To identify that error, check the SQL Server error log and "+
			"cluster manager logs.", g.stored.Config.Name)
}

// stateName returns the state of the replica as Msg 19406 names it in the error log.
func (g *group) stateName() string {
	switch g.role {
	case RolePrimary:
		return "PRIMARY_NORMAL"
	case RoleSecondary:
		return "SECONDARY_NORMAL"
	}

	if g.failingOver {
		return "RESOLVING_PENDING_FAILOVER"
	}

	return "RESOLVING_NORMAL"
}

// scheduleSecondaryRole becomes SECONDARY a moment after the primary accepted this replica.
func (g *group) scheduleSecondaryRole() {
	if g.roleTimer != nil {
		return
	}

	g.stopSeekingPrimary(seekSucceeded)

	takes := g.in.cfg.Timings.RoleChange
	if g.in.cfg.Readings.RollbackBeforeRole {
		takes += g.rollbackTime()
	}

	g.roleTimer = g.in.runAfter(takes, func() {
		g.roleTimer = nil
		if g.role == RoleResolving {
			g.becomeSecondary()
		}
	})
}

func (g *group) becomeSecondary() {
	g.setRole(RoleSecondary, g.stateName(), "SECONDARY_NORMAL")

	g.recoveredAt = g.in.now.Add(g.in.cfg.Timings.CopyRecovery)
	for _, member := range g.members {
		if member.db != nil {
			member.db.wasTakenOffline = false
			member.db.recovering = false
			g.in.resumeRedo(member.db, 0)
		}
	}

	if g.stored.Latch != nil {
		g.updateStored(func(st *GroupState) { st.Latch = nil })
	}

	g.broadcastStatus()

	for _, p := range g.peers {
		g.considerFollowing(p)
	}

	g.acquireMissingCopies()
}

// promotionCause says why a replica becomes the primary. The zero value is an ordinary promotion.
type promotionCause struct {
	forced    bool // The failover allows data loss.
	restarted bool // The replica takes its role back after a restart.
}

// becomePrimary makes the local replica PRIMARY. Each database starts a new fork of its log, and recovers. The
// promotion proposes a configuration in which only the local copies are synchronized. No transaction is acknowledged
// until that is committed.
func (g *group) becomePrimary(cause promotionCause) {
	in := g.in
	in.crashPoint("promote")

	from := g.stateName()
	if g.failingOver {
		g.setRole(RoleResolving, from, "RESOLVING_NORMAL")
		from = "RESOLVING_NORMAL"
	}

	g.failingOver = false
	in.logf(19406, "Server",
		"The state of the local availability replica in availability group '%s' has changed from '%s' to '%s'.  The "+
			"state changed because the local replica changed its role. For more information, "+
			"see the SQL Server error log, cluster manager logs, or the AlwaysOn_health session.",
		g.stored.Config.Name, from, "PRIMARY_PENDING")

	fork := in.random.drawGUID()
	for _, member := range g.members {
		db := member.db
		if db == nil || db.content == nil {
			continue
		}

		db.redoUpTo(db.endLSN)
		db.suspect = db.suspect || db.state.Reverting
		in.startRecovery(db, db.openLoadBytes, in.cfg.Timings.Recovery)
		// each database has a fork of its own
		binary.BigEndian.PutUint16(fork[14:], binary.BigEndian.Uint16(fork[14:])+1)
		record := in.appendRecord(db, []Change{
			{
				Op: OpFork,
				Fork: &Fork{
					ID:     fork,
					Start:  db.nextLSN,
					Before: db.endLSN,
					Forced: cause.forced,
					Shown:  in.cfg.Readings.FailoverForks,
				},
			},
		})
		db.redoUpTo(record.LSN)

		db.wasTakenOffline = false
		db.recovering = true
		if staysSuspended := db.state.Suspended && db.state.Suspend == suspendUser; db.state.Restoring ||
			(db.state.Suspended && !staysSuspended) {
			in.setState(db, func(state *DatabaseState) {
				state.Restoring = false
				state.Restored = false
				if !staysSuspended { // what a person has suspended stays so under FORCE
					state.Suspended = false
					state.Suspend = 0
				}
			})
		}

		member.broken = false
		member.undoTo = 0
	}

	g.committedConfig = g.stored.Config
	g.proposals = nil
	g.commitStart = time.Time{}
	g.superseded = false
	g.lostRoleToLease = false
	g.leaseLapsed = false
	g.setRole(RolePrimary, "PRIMARY_PENDING", "PRIMARY_NORMAL")

	g.knownPrimary = in.server.ServerName
	g.isReturning = false
	g.beginConnecting()

	if g.stored.Latch != nil {
		g.updateStored(func(st *GroupState) { st.Latch = nil })
	}

	cfg := g.stored.Config.clone()
	cfg.Major = max(cfg.Major, in.cfg.Major)
	for i := range cfg.Replicas {
		replica := &cfg.Replicas[i]
		if replica.ID == g.stored.Replica {
			replica.SyncDBs = nil
			for _, member := range g.members {
				replica.setSynchronizedMark(member.id, true)

				if !slices.Contains(replica.JoinedDBs, member.id) {
					replica.JoinedDBs = append(replica.JoinedDBs, member.id)
				}
			}

			replica.Joined = true
			replica.Voter = true

			continue
		}

		replica.SyncDBs = nil
		if cause.forced {
			replica.Voter = false
		}
	}

	proposal := g.proposeConfig(cfg, g.nextSequence(forPromotion, 0), nil)
	proposal.promotion = true
	proposal.forced = cause.forced || (cause.restarted && g.stored.Config.ClusterType == ClusterNone)
	g.pendingPromotion = cfg.Sequence
	g.addPromotionSeedingRows()
	in.crashPoint("promoted")
	g.startLease()
	g.openDatabasesLater(in.cfg.Readings.DatabasesAwaitSecondary && cfg.Required > 0)
	g.commitDecidedProposals()

	if g.role != RolePrimary {
		return
	}

	g.broadcastStatus()
	g.dialPeers()
}

// openDatabasesLater ends the recovery of a new primary's databases when its time is over. With needsSecondary, the
// recovery lasts until a secondary follows. It also lasts while the old primary blocks it.
func (g *group) openDatabasesLater(needsSecondary bool) {
	in := g.in

	g.roleTimer = in.runAfter(in.cfg.Timings.Recovery, func() {
		lacksSecondary := needsSecondary && !slices.ContainsFunc(g.peers, func(p *peer) bool { return p.attached })
		if lacksSecondary || g.hasLinkedPeer(func(status GroupStatus) bool { return status.BlocksSuccessor }) {
			g.openDatabasesLater(needsSecondary)
			return
		}

		g.roleTimer = nil
		g.opensAt = in.now.Add(in.cfg.Observed.Opening)

		for _, member := range g.members {
			if member.db != nil && !member.db.recovery.isRunning() {
				member.db.recovering = false
				in.logf(3408, "Server",
					"Recovery is complete. This is an informational message only. No user action is required.")
			}
		}

		g.startJobs()
		g.broadcastStatus()
	})
}
