//go:build linux

package restore

// BytesToFill returns the size of the databases for which a RESTORE statement is running. SQL Server can fill their
// files with zeros before it reports any progress: log files always, and data files under TDE.
func (r *Restorer) BytesToFill() int64 {
	r.mu.Lock()
	defer r.mu.Unlock()

	var bytes int64
	for _, e := range r.entries {
		if e.ended.IsZero() {
			bytes += e.job.meter.bytesToFill()
		}
	}

	return bytes
}

// bytesToFill returns the size of the database while a RESTORE statement is running, and otherwise 0.
func (m *progressMeter) bytesToFill() int64 {
	m.mu.Lock()
	defer m.mu.Unlock()

	if !m.applying {
		return 0
	}

	return databaseBytes(m.steps[m.currentStep : m.currentStep+1])
}
