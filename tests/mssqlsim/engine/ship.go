package engine

import (
	"slices"
	"time"
)

// shipAll sends a new follower what its copies lack.
func (g *group) shipAll(p *peer) {
	for i := range g.members {
		g.members[i].shipTo(p, p.copies[i])
	}
}

// ship sends new log to all followers.
func (m *member) ship() {
	if m.group.role != RolePrimary || m.db == nil {
		return
	}

	i := m.index()
	for _, p := range m.group.peers {
		m.shipTo(p, p.copies[i])
	}
}

// shipTo sends what a copy lacks, as fast as the link takes it.
func (m *member) shipTo(p *peer, c *copyState) {
	if !c.sending.runs() {
		m.shipAt(p, c, m.group.in.cfg.Timings.ShipGigabyte)
	}
}

// shipAt sends the log of a second, or all if a GiB takes no time.
func (m *member) shipAt(p *peer, c *copyState, gigabyte time.Duration) {
	if !p.attached || !c.live || m.db == nil || c.sent >= m.db.end {
		return
	}

	l := m.db.log
	records := l[l.after(c.sent):len(l):len(l)]
	if gigabyte > 0 {
		n := 0
		takes := time.Duration(0)
		for ; n < len(records) && takes < time.Second; n++ {
			takes += timeFor(declaredBytes(records[n:n+1]), gigabyte)
		}

		records = records[:n:n]

		if takes > 0 {
			c.sending = m.group.in.startTask(0, takes, func() { m.shipTo(p, c) })
		}
	}

	m.group.in.send(p.link, LogData{
		Group:   m.group.id(),
		DB:      m.id,
		Prev:    c.sent,
		Records: records,
		Marks:   m.db.state.BackupMarks,
	})

	c.sent, c.sentAt = m.db.end, m.group.in.wall()
	if len(records) > 0 {
		c.sent = records[len(records)-1].LSN
	}
}

// logReceived hardens log on a secondary. Its rows are applied when somebody looks (see usable).
func (g *group) logReceived(p *peer, d LogData) {
	m := g.member(d.DB)
	if g.upstream != p || !g.attached || m == nil || m.db == nil || !m.live {
		return
	}

	if len(d.Records) == 0 {
		return
	}

	g.in.slowIO(func() {
		if g.upstream != p || !g.attached || !m.live || m.db == nil {
			return
		}

		if d.Prev != m.db.end {
			// A gap: the link is not in order any more. A new one starts with a new plan.
			g.in.closeLink(p.link, 10054, "the log that arrived does not follow the log that is there")
			return
		}

		if n := declaredBytes(d.Records); n > 0 {
			g.in.markRedoStart(m.db)
			g.in.resumeRedo(m.db, n)
		}

		g.in.harden(m.db, d.Records...)
		g.in.learn(m.db, d.Marks)
		g.in.crashPoint("harden")

		m.received = g.in.wall()
		if m.undoTo != 0 && m.db.end >= m.undoTo {
			m.undoTo = 0
		}

		m.report()
		m.redoKeys(d.Records)
	})
}

// logAcked takes a follower's progress.
func (g *group) logAcked(p *peer, a LogAck) {
	m := g.member(a.DB)
	if g.role != RolePrimary || !p.attached || m == nil || m.db == nil {
		return
	}

	c := p.copyOf(m)
	if !c.live || a.Hardened > c.sent {
		return
	}

	if a.Hardened > c.hardened {
		c.hardened, c.hardenedAt = a.Hardened, g.in.wall()
	}

	c.redone = max(c.redone, a.Redone)
	c.redoQueue = a.RedoQueue
	if c.undoTo != 0 && c.hardened >= c.undoTo {
		c.undoTo = 0
	}

	m.catchUp()
	m.acknowledge()
	g.in.checkpointMember(m)
}

// catchUp marks copies that have everything that was ever acknowledged as synchronised: by a
// configuration commit, and from the moment of the proposal on commits wait for them.
func (m *member) catchUp() {
	g := m.group
	if g.role != RolePrimary ||
		g.superseded ||
		m.db == nil ||
		m.db.content == nil ||
		g.promoting != 0 ||
		g.local().Availability != SynchronousCommit {
		return
	}

	i := m.index()
	var ready []GUID
	for _, p := range g.peers {
		c := p.copies[i]
		r := p.replica()
		if !p.attached ||
			!c.live ||
			c.marking ||
			c.undoTo != 0 ||
			r.Availability != SynchronousCommit ||
			r.synchronised(m.id) {
			continue
		}

		// A database that waits for this copy takes no log that could end its waiting.
		if g.in.cfg.Readings.IdleStaysSynchronizing && c.hardened <= c.met && !m.short() {
			continue
		}

		if c.hardened >= m.db.applied && slices.Contains(r.JoinedDBs, m.id) {
			c.marking = true
			ready = append(ready, p.id)
		}
	}

	if len(ready) == 0 {
		return
	}

	g.propose(func(c *Configuration) {
		for _, id := range ready {
			c.replica(id).mark(m.id, true)
		}
	}, nil)
	g.judge()
}

// required is the commit quorum that applies now: a lower one counts when it is committed, a
// higher one at once.
func (m *member) required() int {
	k := m.group.committed.Required
	for _, p := range m.group.proposals {
		k = max(k, p.config.Required)
	}

	return k
}

// participant tells whether commits wait for the copy: its mark is in the committed configuration
// or in a proposal that might yet be committed.
func (m *member) participant(id GUID) bool {
	marked := func(c *Configuration) bool {
		r := c.replica(id)
		return r != nil && r.synchronised(m.id) && r.Availability == SynchronousCommit
	}
	if marked(m.group.committed) {
		return true
	}

	for _, p := range m.group.proposals {
		if marked(p.config) {
			return true
		}
	}

	return false
}

// acknowledged counts the secondaries that are SYNCHRONIZED and finds the log that every participant has.
func (m *member) acknowledged() (limit LSN, counted int) {
	g := m.group

	limit = m.db.end
	i := m.index()
	for _, p := range g.peers {
		c := p.copies[i]
		if m.participant(p.id) {
			if g.in.cfg.Readings.AckBeforeDropCommitted && (!p.attached || !c.live) {
				continue
			}

			limit = min(limit, c.hardened)
		}

		r := g.committed.replica(p.id)
		if p.attached && c.live && r != nil && r.synchronised(m.id) && r.Availability == SynchronousCommit {
			counted++
		}
	}

	return limit, counted
}

// acknowledge completes the commits that the group's rule allows. The lease is looked at here, at
// every single acknowledgement, and not only by its timer.
func (m *member) acknowledge() {
	g := m.group
	d := m.db
	if d == nil || len(d.commits) == 0 || g.role != RolePrimary || g.superseded || g.promoting != 0 {
		return
	}

	if g.leaseOver || (!g.in.cfg.Readings.LeaseByTimer && !g.leaseValid()) {
		g.leaseRanOut()

		if g.role != RolePrimary || !g.in.cfg.Readings.LapseSparesSessions {
			return
		}
	}

	limit := d.end

	counted := 0
	required := m.required()
	if g.local().Availability == SynchronousCommit {
		limit, counted = m.acknowledged()
	} else {
		required = 0 // an asynchronous primary waits for nobody (FG 4.8)
	}

	n := 0
	for n < len(d.commits) && d.commits[n].record.LSN <= limit && !d.commits[n].ready.After(g.in.now) {
		k := required
		if g.in.cfg.Readings.RaiseSparesWaiting {
			k = min(k, d.commits[n].required)
		}

		if counted < k {
			break
		}

		n++
	}

	if n == 0 {
		return
	}

	done := d.commits[:n:n]
	d.commits = d.commits[n:]
	for _, c := range done {
		g.in.settle(d, c)
	}

	if len(d.commits) == 0 {
		d.redo(d.end) // what checkpoints wrote behind them
	}

	m.catchUp()
}

// short tells whether fewer secondaries are in step than commits need: nobody gets into the database
// then, readers neither. It concerns this database alone, not its group.
func (m *member) short() bool {
	g := m.group
	if g.in.cfg.Readings.UnmetWaits ||
		m.db == nil ||
		g.role != RolePrimary ||
		g.local().Availability != SynchronousCommit {
		return false
	}

	required := m.required()
	if required == 0 {
		return false
	}

	_, counted := m.acknowledged()

	return counted < required
}

func lacksQuorum(name string) error {
	return msg(988, 14, 1,
		"Unable to access database '%s' because it lacks a quorum of nodes for high availability. "+
			"Try the operation again later.", name)
}

// giveUp ends the commits that wait for more secondaries than there are, and their sessions. What they
// wrote stays in the log.
func (m *member) giveUp() {
	if m.db == nil || len(m.db.commits) == 0 || !m.short() {
		return
	}

	in := m.group.in
	_, counted := m.acknowledged()

	pending := m.db.commits
	m.db.commits = nil
	for _, c := range pending {
		if in.cfg.Readings.RaiseSparesWaiting && c.required <= counted {
			m.db.commits = append(m.db.commits, c)
			continue
		}

		if w := c.wait; w != nil && !w.done {
			s := w.session
			in.complete(
				w,
				Errors{
					msg(
						3303,
						16,
						1,
						"Remote harden of transaction 'user_transaction' (ID 0x%016x 0000:%08x) started at %s in database '%s' at LSN (%d) failed.",
						uint64(c.record.LSN),
						uint32(c.record.LSN),
						c.record.Time.Format("Jan _2 2006  3:04PM"),
						m.name,
						c.record.LSN,
					),
					killedError(),
				},
			) //nolint:gosec // numbers to look at
			in.kill(func(x *session) bool { return x == s }, killedError())
		}

		in.release(c)
	}

	if len(m.db.commits) == 0 {
		m.db.redo(m.db.end)
	}
}

// checkpointMember frees log that every copy has and that no log backup came for.
func (in *Instance) checkpointMember(m *member) {
	if len(m.db.log) < keptRecords || m.db.state.Recovery != RecoveryFull || len(m.jobs) > 0 || !m.truncatable() {
		return
	}

	in.truncateLog(m.db, m.db.end)
}

// truncatable tells whether no replica needs the log any more.
func (m *member) truncatable() bool {
	g := m.group
	if m.db == nil ||
		len(m.db.commits) > 0 ||
		g.role != RolePrimary ||
		slices.ContainsFunc(m.jobs, func(j *seedJob) bool { return j.image == nil }) {
		return false
	}

	for _, p := range g.peers {
		c := p.copyOf(m)
		if p.replica().Availability != ConfigurationOnly &&
			slices.Contains(p.replica().JoinedDBs, m.id) &&
			(!c.live || c.hardened < m.db.end) {
			return false
		}
	}

	return true
}

// pinned tells whether a lagging replica keeps the log from being freed.
func (m *member) pinned() bool {
	return m.group.role == RolePrimary && m.db != nil && len(m.db.log) > 0 && !m.truncatable()
}

// slowIO runs a log write after the delay of the fault, at once without one.
func (in *Instance) slowIO(write func()) {
	if in.faults.slowIO == 0 {
		write()
		return
	}

	in.after(in.faults.slowIO, write)
}
