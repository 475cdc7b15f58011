package ag

// HasConfirmedFailsafe reports whether this run of the instance manager has ever given a failsafe confirmation. If it
// has not, LastFailsafeAgo is negative. A status without these fields has zero in both, which counts as an instance
// manager that has just started, and has had no time to confirm anything.
func (m ManagerStatus) HasConfirmedFailsafe() bool {
	return m.LastFailsafeAgo >= 0 && m.LastFailsafeAgo < m.StartedAgo
}
