package engine

// revertsAfter returns the position for CopyState.RevertsAfter, or 0 if the copy need not revert. A copy with an
// interrupted transaction must always revert, because it has pages that no other replica has.
func (m *member) revertsAfter() LSN {
	cfg := &m.group.in.cfg

	switch db := m.db; {
	case (cfg.Timings.UndoGigabyte == 0 && cfg.Observed.Reverting == 0) || m.reverted:
		return 0
	case db.state.Uncommitted > 0 || db.state.Reverting:
		return db.nextLSN
	case cfg.Observed.Reverting > 0:
		return db.endLSN
	default:
		return db.lastLoadLSN
	}
}

// startReverting undoes the log after the common point, once the rollback here has ended, and offers the copy again.
func (m *member) startReverting(common LSN) {
	group := m.group
	db := m.db
	in := group.in
	m.stopReverting()

	if db.rollback.isRunning() {
		m.revertTimer = in.runAfter(db.rollback.timeLeft(in.now), func() { m.startReverting(common) })
		return
	}

	in.setState(db, func(st *DatabaseState) { st.Reverting = true })
	bytes := max(db.state.Uncommitted, declaredBytes(db.log[db.log.indexAfter(common):]))
	takes := max(timeFor(bytes, in.cfg.Timings.UndoGigabyte), in.cfg.Observed.Reverting)
	m.reverting = in.startTask(bytes, takes, func() {
		m.reverted = true
		m.awaitsPlan = true
		in.sendMessage(group.upstream.link, CopyReady{Group: group.id(), Copy: m.describeCopy()})
	})
}

// stopReverting interrupts the reverting of the copy. The next attempt starts from the beginning.
func (m *member) stopReverting() {
	m.group.in.stopTimer(m.reverting.timer)
	m.group.in.stopTimer(m.revertTimer)
	m.reverted = false
}
