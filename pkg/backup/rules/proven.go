package rules

// owesProvenFull reports whether a full backup is due so that replicas can be rebuilt from the store again. It is due
// once a day at most, so that changed manifests cannot keep the server busy with backups.
func (d *Database) owesProvenFull(s Situation) bool {
	return d.LacksProvenFull && s.Now.Sub(d.provenFullAt).Abs() >= day
}
