package engine

import (
	"slices"
	"time"
)

// shipAll sends a new follower what its copies lack.
func (g *group) shipAll(peer *peer) {
	for i := range g.members {
		g.members[i].shipTo(peer, peer.copies[i])
	}
}

// shipLog sends new log to all followers.
func (m *member) shipLog() {
	if m.group.role != RolePrimary || m.db == nil {
		return
	}

	i := m.index()
	for _, p := range m.group.peers {
		m.shipTo(p, p.copies[i])
	}
}

// shipTo sends what a copy lacks, as fast as the link takes it.
func (m *member) shipTo(peer *peer, tracked *trackedCopy) {
	if !tracked.sending.isRunning() {
		m.shipAtRate(peer, tracked, m.group.in.cfg.Timings.ShipGigabyte)
	}
}

// shipAtRate sends as much of the log that a copy lacks as takes one second, and schedules the rest. If timePerGiB is
// 0, it sends all at once.
func (m *member) shipAtRate(peer *peer, tracked *trackedCopy, timePerGiB time.Duration) {
	receivesLog := peer.attached && tracked.live
	if !receivesLog || m.db == nil || tracked.sent >= m.db.endLSN {
		return
	}

	l := m.db.log
	records := l[l.indexAfter(tracked.sent):len(l):len(l)]
	if timePerGiB > 0 {
		n := 0
		takes := time.Duration(0)
		for ; n < len(records) && takes < time.Second; n++ {
			takes += timeFor(declaredBytes(records[n:n+1]), timePerGiB)
		}

		records = records[:n:n]

		if takes > 0 {
			tracked.sending = m.group.in.startTask(0, takes, func() { m.shipTo(peer, tracked) })
		}
	}

	m.group.in.sendMessage(peer.link, LogData{
		Group:   m.group.id(),
		DB:      m.id,
		Prev:    tracked.sent,
		Records: records,
		Marks:   m.db.state.BackupMarks,
	})

	tracked.sent = m.db.endLSN
	tracked.sentAt = m.group.in.wallNow()
	if len(records) > 0 {
		tracked.sent = records[len(records)-1].LSN
	}
}

// handleLogData hardens log on a secondary and acknowledges it. The rows are applied only when a session reads them, in
// checkAccess.
func (g *group) handleLogData(peer *peer, data LogData) {
	member := g.memberByID(data.DB)

	acceptsLog := func() bool { return g.isFollowing(peer) && member.hasCopy() && member.live }
	if !acceptsLog() {
		return
	}

	if len(data.Records) == 0 {
		return
	}

	g.in.runAfterDiskDelay(func() {
		if !acceptsLog() {
			return
		}

		if data.Prev != member.db.endLSN {
			// The log has a gap. Closing the link makes the primary plan the copy anew.
			g.in.closeLink(peer.link, socketReset, "the log that arrived does not follow the log that is there")
			return
		}

		if n := declaredBytes(data.Records); n > 0 {
			g.in.markRedoStart(member.db)
			g.in.resumeRedo(member.db, n)
		}

		g.in.hardenRecords(member.db, data.Records...)
		g.in.adoptBackupMarks(member.db, data.Marks)
		g.in.crashPoint("harden")

		member.receivedAt = g.in.wallNow()
		if member.undoTo != 0 && member.db.endLSN >= member.undoTo {
			member.undoTo = 0
		}

		member.reportProgress()
		member.redoKeys(data.Records)
	})
}

// handleLogAck records how far a follower has hardened and redone the log, and completes the commits that waited for
// it.
func (g *group) handleLogAck(peer *peer, ack LogAck) {
	member := g.memberByID(ack.DB)
	if !g.isPrimaryOf(peer) || !member.hasCopy() {
		return
	}

	tracked := peer.copyOf(member)
	if !tracked.live || ack.Hardened > tracked.sent {
		return
	}

	if ack.Hardened > tracked.hardened {
		tracked.hardened = ack.Hardened
		tracked.hardenedAt = g.in.wallNow()
	}

	tracked.redone = max(tracked.redone, ack.Redone)
	tracked.redoQueue = ack.RedoQueue
	if tracked.undoTo != 0 && tracked.hardened >= tracked.undoTo {
		tracked.undoTo = 0
	}

	member.markCaughtUpCopies()
	member.acknowledgeCommits()
	g.in.truncateOverlongLog(member)
}

// markCaughtUpCopies proposes the synchronized mark for each synchronous copy that has hardened all acknowledged
// commits. New commits wait for such a copy from the moment of the proposal.
func (m *member) markCaughtUpCopies() {
	group := m.group

	hasContent := m.db != nil && m.db.content != nil
	if !group.isEstablishedPrimary() || !hasContent || group.localReplica().Availability != SynchronousCommit {
		return
	}

	i := m.index()
	var ready []GUID
	for _, peer := range group.peers {
		tracked := peer.copies[i]
		replica := peer.replicaConfig()
		isSynchronizing := peer.attached && tracked.live && tracked.undoTo == 0
		isMarked := tracked.markProposed || replica.isMarkedSynchronized(m.id)

		if !isSynchronizing || isMarked || replica.Availability != SynchronousCommit {
			continue
		}

		// Under this reading a copy needs new log to become SYNCHRONIZED. A database that lacks its quorum is exempt,
		// because it cannot write any.
		if group.in.cfg.Readings.IdleStaysSynchronizing && tracked.hardened <= tracked.endAtConnect &&
			!m.lacksCommitQuorum() {
			continue
		}

		if tracked.hardened >= m.db.appliedLSN && slices.Contains(replica.JoinedDBs, m.id) {
			tracked.markProposed = true
			ready = append(ready, peer.id)
		}
	}

	if len(ready) == 0 {
		return
	}

	group.proposeChange(func(config *Configuration) {
		for _, id := range ready {
			config.replicaByID(id).setSynchronizedMark(m.id, true)
		}
	}, nil)
	group.commitDecidedProposals()
}

// requiredSecondaries returns the value of REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT that applies now. A higher value
// counts as soon as it is proposed, and a lower one only when it is committed.
func (m *member) requiredSecondaries() int {
	required := m.group.committedConfig.Required
	for _, p := range m.group.proposals {
		required = max(required, p.config.Required)
	}

	return required
}

// isCommitParticipant reports whether commits wait for the copy: its mark is in the committed configuration or in a
// proposal that might yet be committed.
func (m *member) isCommitParticipant(id GUID) bool {
	marked := func(c *Configuration) bool {
		r := c.replicaByID(id)
		return r != nil && r.isMarkedSynchronized(m.id) && r.Availability == SynchronousCommit
	}
	if marked(m.group.committedConfig) {
		return true
	}

	for _, p := range m.group.proposals {
		if marked(p.config) {
			return true
		}
	}

	return false
}

// quorumProgress returns the position up to which all commit participants have hardened the log, and the number of
// SYNCHRONIZED secondaries.
func (m *member) quorumProgress() (hardened LSN, synchronized int) {
	group := m.group

	hardened = m.db.endLSN
	i := m.index()
	for _, peer := range group.peers {
		tracked := peer.copies[i]
		if m.isCommitParticipant(peer.id) {
			if group.in.cfg.Readings.AckBeforeDropCommitted && (!peer.attached || !tracked.live) {
				continue
			}

			hardened = min(hardened, tracked.hardened)
		}

		replica := group.committedConfig.replicaByID(peer.id)

		isMarked := replica != nil && replica.isMarkedSynchronized(m.id) && replica.Availability == SynchronousCommit
		if peer.attached && tracked.live && isMarked {
			synchronized++
		}
	}

	return hardened, synchronized
}

// acknowledgeCommits completes the waiting commits that all participants have hardened, if enough secondaries are
// SYNCHRONIZED. It checks the write lease each time, and does not rely on the lease's timer.
func (m *member) acknowledgeCommits() {
	group := m.group
	db := m.db
	if db == nil || len(db.pendingCommits) == 0 || !group.isEstablishedPrimary() || group.isHeldByOfflinePrimary() {
		return
	}

	if group.leaseLapsed || (!group.in.cfg.Readings.LeaseByTimer && !group.isLeaseValid()) {
		group.expireLease()

		if group.role != RolePrimary || !group.in.cfg.Readings.LapseSparesSessions {
			return
		}
	}

	hardened := db.endLSN

	synchronized := 0
	required := m.requiredSecondaries()
	if group.localReplica().Availability == SynchronousCommit {
		hardened, synchronized = m.quorumProgress()
	} else if !group.in.cfg.Readings.AsyncPrimaryKeepsRule {
		// An asynchronous primary waits for no secondary (FG 4.8).
		required = 0
	}

	count := 0
	for _, commit := range db.pendingCommits {
		if commit.record.LSN > hardened || commit.writtenAt.After(group.in.now) {
			break
		}

		needed := required
		if group.in.cfg.Readings.RaiseSparesWaiting {
			needed = min(needed, commit.required)
		}

		if synchronized < needed {
			break
		}

		count++
	}

	if count == 0 {
		return
	}

	done := db.pendingCommits[:count:count]
	db.pendingCommits = db.pendingCommits[count:]
	for _, c := range done {
		group.in.finishCommit(db, c)
	}

	if len(db.pendingCommits) == 0 {
		// This applies the records that checkpoints wrote after the commits.
		db.redoUpTo(db.endLSN)
	}

	m.markCaughtUpCopies()
}

// lacksCommitQuorum reports whether fewer secondaries are SYNCHRONIZED than commits require. The database then refuses
// all access, even reads. The group's other databases are not affected.
func (m *member) lacksCommitQuorum() bool {
	group := m.group

	isSynchronousPrimary := group.role == RolePrimary && group.localReplica().Availability == SynchronousCommit
	if group.in.cfg.Readings.UnmetWaits || m.db == nil || !isSynchronousPrimary {
		return false
	}

	required := m.requiredSecondaries()
	if required == 0 {
		return false
	}

	_, synchronized := m.quorumProgress()

	return synchronized < required
}

func lacksQuorumError(name string) error {
	return msg(988, 14, 1,
		"Unable to access database '%s' because it lacks a quorum of nodes for high availability. "+
			"Try the operation again later.", name)
}

// failCommitsWithoutQuorum ends the commits that wait for more secondaries than there are, and their sessions. What
// they wrote stays in the log.
func (m *member) failCommitsWithoutQuorum() {
	if m.db == nil || len(m.db.pendingCommits) == 0 || !m.lacksCommitQuorum() {
		return
	}

	in := m.group.in
	_, synchronized := m.quorumProgress()

	pending := m.db.pendingCommits
	m.db.pendingCommits = nil
	for _, commit := range pending {
		if in.cfg.Readings.RaiseSparesWaiting && commit.required <= synchronized {
			m.db.pendingCommits = append(m.db.pendingCommits, commit)
			continue
		}

		if wait := commit.wait; wait != nil && !wait.done {
			caller := wait.session
			in.completeWait(wait, Errors{remoteHardenError(commit.record, m.name), killedError()})
			in.killSessions(func(x *session) bool { return x == caller }, killedError())
		}

		in.releaseCommitLocks(commit)
	}

	if len(m.db.pendingCommits) == 0 {
		m.db.redoUpTo(m.db.endLSN)
	}
}

func remoteHardenError(record *LogRecord, database string) *Error {
	return msg(3303, 16, 1,
		"Remote harden of transaction 'user_transaction' (ID 0x%016x 0000:%08x) started at %s in database '%s' "+
			"at LSN (%d) failed.",
		uint64(record.LSN), uint32(record.LSN), record.Time.Format("Jan _2 2006  3:04PM"), database, record.LSN)
}

// truncateOverlongLog frees a log that has reached maxLogRecords without a log backup, if every copy has it.
func (in *Instance) truncateOverlongLog(member *member) {
	isOverlong := len(member.db.log) >= maxLogRecords && member.db.state.Recovery == RecoveryFull
	if !isOverlong || len(member.outgoingSeeds) > 0 || !member.canTruncateLog() {
		return
	}

	in.truncateLog(member.db, member.db.endLSN)
}

// canTruncateLog reports whether no replica needs the log any more.
func (m *member) canTruncateLog() bool {
	group := m.group
	if m.db == nil || len(m.db.pendingCommits) > 0 || group.role != RolePrimary {
		return false
	}

	seedingNeedsLog := slices.ContainsFunc(m.outgoingSeeds, func(j *seedJob) bool { return j.image == nil })
	if seedingNeedsLog {
		return false
	}

	for _, peer := range group.peers {
		tracked := peer.copyOf(m)

		hasJoined := peer.replicaConfig().Availability != ConfigurationOnly &&
			slices.Contains(peer.replicaConfig().JoinedDBs, m.id)
		if hasJoined && (!tracked.live || tracked.hardened < m.db.endLSN) {
			return false
		}
	}

	return true
}

// isLogHeldByReplica reports whether a lagging replica keeps the log from being freed.
func (m *member) isLogHeldByReplica() bool {
	hasLog := m.db != nil && len(m.db.log) > 0
	return m.group.role == RolePrimary && hasLog && !m.canTruncateLog()
}

// runAfterDiskDelay runs a log write after the delay of the fault, at once without one.
func (in *Instance) runAfterDiskDelay(write func()) {
	if in.faults.slowIO == 0 {
		write()
		return
	}

	in.runAfter(in.faults.slowIO, write)
}
