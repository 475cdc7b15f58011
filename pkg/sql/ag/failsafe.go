package ag

// HasConfirmedFailsafe reports whether the instance manager has given a failsafe confirmation since it started.
// LastFailsafeAgo is negative if it has not. A status that lacks both fields has zeros, and also gives false.
func (m ManagerStatus) HasConfirmedFailsafe() bool {
	return m.LastFailsafeAgo >= 0 && m.LastFailsafeAgo < m.StartedAgo
}
