package rules

import (
	"slices"
	"time"
)

// Certificates is what the certificates of a database's backups mean for it. The zero value restricts nothing.
type Certificates struct {
	// UsableFrom is the moment from which restores need only certificates that the server and the archive both have.
	UsableFrom time.Time
	// NewestUnusable is true if there is no such moment, because the newest backups may need another certificate.
	NewestUnusable bool
	// AreUnread is true if that is so because it is not known yet which certificates the backups need.
	AreUnread bool
	// NeedsFullBackup is true if a full backup would end the need for a certificate that was replaced or dropped.
	NeedsFullBackup bool
	// BaseIsOutdated is true if the base of the next differential needs a certificate that was replaced or dropped. The
	// newest full backup does not show that if it is copy-only.
	BaseIsOutdated bool
}

// Protection has the thumbprints of the certificates that encrypt a backup, and its database with TDE. Each can be
// empty.
type Protection struct{ Encryptor, TDE string }

// Replaces reports whether a certificate of an older backup has been replaced by another one, and is no longer in use.
// If one certificate served for both backup encryption and TDE, both uses must have changed, so that one full backup is
// enough. Turning encryption off is no replacement.
func (p Protection) Replaces(older Protection) bool {
	inUse := []string{p.Encryptor, p.TDE}
	replaced := func(before, now string) bool { return before != "" && now != "" && !slices.Contains(inUse, before) }

	return replaced(older.Encryptor, p.Encryptor) || replaced(older.TDE, p.TDE)
}
