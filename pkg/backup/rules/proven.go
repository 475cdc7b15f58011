package rules

// needsFullBackupForRebuilds reports whether a full backup is due because a replica could not be rebuilt from the
// newest one, whose manifest failed authentication. It is due once a day at most, so that altered manifests cannot keep
// the server busy with backups.
func (d *Database) needsFullBackupForRebuilds(situation Situation) bool {
	return d.LacksProvenFull && situation.Now.Sub(d.fullForRebuildsAt).Abs() >= day
}
