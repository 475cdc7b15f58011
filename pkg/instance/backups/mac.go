//go:build linux

package backups

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// manifestKey returns the key for new manifests, which is empty if they get no MAC.
func (a *archiver) manifestKey() backup.ManifestKey {
	if a.Omit.Has(ag.FeatureWriteMAC) {
		return ""
	}

	return a.own.ManifestKey
}

// macOf returns the MAC for a set in the spool. Only a backup that a replica has taken gets one. An adopted file names
// no replica: it came from the store, so it stays unproven even if it is uploaded again.
func macOf(a *archive.Archive, key backup.ManifestKey, set chain.Set) string {
	if set.Replica == "" {
		return ""
	}

	return a.MAC(key, set)
}

// lacksProvenFull reports whether secondaries would restore a database from the store, but must refuse its newest full
// backup. That is so after an upgrade from 0.4.0, and after the key was lost.
func (a *archiver) lacksProvenFull(db *database) bool {
	key := a.manifestKey()
	isCopiedFromStore := a.Config.Group != "" && !db.System && db.DataBytes > agops.MaxSizeWithoutConsent

	if key == "" || !isCopiedFromStore || db.tail.Full == nil {
		return false
	}

	return a.archive.Authenticate(key, *db.tail.Full) != nil
}
