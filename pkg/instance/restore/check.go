//go:build linux

package restore

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/foreign"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Target is what decides whether a server can restore backups.
type Target struct {
	// Site words the remedies for space, and Replica names the server in messages.
	Site    *spool.Site
	Replica string
	// Version and Edition are as SERVERPROPERTY gives them.
	Version, Edition string
	// Certificates are the thumbprints, in hex, of the certificates whose private keys the server has.
	Certificates []string
	// SavedCertificates is what the archive is known to have.
	SavedCertificates archive.SavedCertificates
	// Volumes have their space less what other restores are about to take.
	Volumes spool.Volumes
	// Foreign is true for the backups of another server. Pending is set if their files need no download: it is how many
	// of their bytes have not reached the spool yet.
	Foreign bool
	Pending *int64
}

// Check returns the obstacles that keep the target server from restoring the backups in steps: an older version, a
// lower edition, a missing certificate, or too little space. Each obstacle appears once.
func Check(steps []chain.Step, target Target) (obstacles []backup.Obstacle) {
	add := func(o backup.Obstacle) {
		if !slices.ContainsFunc(obstacles, o.Equal) {
			obstacles = append(obstacles, o)
		}
	}
	for i := range steps {
		set := &steps[i].Set
		if majorVersion(set.Version) > majorVersion(target.Version) && majorVersion(target.Version) > 0 {
			add(backup.NewObstacle(backup.ObstacleVersion,
				fmt.Sprintf("SQL Server %d wrote these backups, and %s runs the older version %d",
					majorVersion(set.Version), target.Replica, majorVersion(target.Version)),
				"restore on a server of that version or a later one"))
		}

		if limitation := target.whyEditionCannotOpen(set); limitation != "" {
			add(backup.NewObstacle(backup.ObstacleVersion,
				fmt.Sprintf("%s runs %s, which %s", target.Replica, target.Edition, limitation),
				"restore on a server of a higher edition"))
		}

		for _, thumbprint := range set.Certificates() {
			if !target.hasCertificate(thumbprint) {
				obstacle := backup.NewObstacle(backup.ObstacleCertificate,
					fmt.Sprintf("the backups are encrypted, and %s lacks the certificate with the thumbprint 0x%s",
						target.Replica, thumbprint),
					target.certificateRemedy(thumbprint))
				obstacle.Thumbprint = thumbprint

				add(obstacle)
			}
		}
	}

	// A download needs room for the largest backup. Files that need no download take only their Pending bytes.
	need := spaceForFiles(steps)
	need[v1alpha1.VolumeBackup] = largestBackup(steps)
	if target.Pending != nil {
		need[v1alpha1.VolumeBackup] = *target.Pending
	}

	return append(obstacles, target.spaceObstacles(need)...)
}

// hasCertificate reports whether the server has the certificate with a thumbprint, and its private key.
func (t Target) hasCertificate(thumbprint string) bool {
	return slices.ContainsFunc(t.Certificates, func(installed string) bool {
		return strings.EqualFold(installed, thumbprint)
	})
}

// certificateRemedy tells the user how to install a missing certificate. The advice depends on whether the backups are
// imported from another server, or come from an archive, which may have saved the certificate.
func (t Target) certificateRemedy(thumbprint string) string {
	if t.Foreign {
		return foreign.CertificateRemedy
	}

	return t.SavedCertificates.Remedy(thumbprint)
}

func majorVersion(version string) int {
	first, _, _ := strings.Cut(version, ".")
	n, _ := strconv.Atoi(first)

	return n
}

func (t Target) edition() ag.Edition { return ag.EditionOf(t.Edition, t.Version) }

// whyEditionCannotOpen returns why the server's edition of SQL Server cannot open the database in a backup set, or ""
// if it can.
func (t Target) whyEditionCannotOpen(set *chain.Set) string {
	edition := t.edition()
	// An edition can limit the data files with their free space (edition.DataFiles, 0 for no limit). If the set does
	// not record their size, the uncompressed size of a full backup is the best estimate.
	dataBytes := set.DatabaseBytes - set.LogBytes
	if set.DatabaseBytes == 0 && set.Kind == chain.Full {
		dataBytes = set.RawBytes
	}

	switch {
	// Small editions have no TDE.
	case set.TDE != "" && edition.Small:
		return "cannot open a database with TDE"
	case edition.DataFiles > 0 && dataBytes > edition.DataFiles:
		return "cannot open a database with more than " + humanize.Size(edition.DataFiles) +
			" of data files, including their free space"
	}

	return ""
}

// spaceObstacles returns an obstacle for each volume that has no room for its part of the database and of a backup. A
// margin stays free for the databases that are running.
func (t Target) spaceObstacles(needs spool.Need) (obstacles []backup.Obstacle) {
	for _, kind := range v1alpha1.VolumeKinds() {
		space := t.Volumes[kind]
		bytes := needs.BytesOn(t.Volumes, kind)

		// The margin is a tenth of the bytes, and at least a tenth of the volume or 1 GiB, whichever is less.
		margin := max(bytes/10, min(space.Total/10, 1<<30))
		bytesWithMargin := bytes + margin
		if bytes == 0 || bytesWithMargin <= space.Free {
			continue
		}

		// The obstacle tells the size to which the volume would have to grow, and how much of the need is for the
		// downloaded backup.
		requiredSize := space.Total + bytesWithMargin - space.Free
		backupBytes := spool.Need{v1alpha1.VolumeBackup: needs[v1alpha1.VolumeBackup]}.BytesOn(t.Volumes, kind)
		obstacles = append(obstacles, t.Site.SpaceObstacle(kind, requiredSize, fmt.Sprintf(
			"the restore needs %s on the %s volume of %s (%s for the database, %s for its largest backup, "+
				"%s to spare), and %s are free",
			humanize.Size(bytesWithMargin), kind, t.Replica, humanize.Size(bytes-backupBytes),
			humanize.Size(backupBytes),
			humanize.Size(margin), humanize.Size(max(space.Free, 0)),
		)))
	}

	return obstacles
}

// spaceForFiles returns the largest sizes that the database's data files and its log files reach during the steps.
func spaceForFiles(steps []chain.Step) spool.Need {
	var dataBytes, logBytes int64
	for i := range steps {
		set := &steps[i].Set
		// DatabaseBytes is 0 if the set does not record it. Its uncompressed size then serves as an estimate.
		dataBytes = max(dataBytes, max(set.DatabaseBytes, set.RawBytes)-set.LogBytes)
		logBytes = max(logBytes, set.LogBytes)
	}

	return spool.Need{v1alpha1.VolumeData: dataBytes, v1alpha1.VolumeLog: logBytes}
}

// databaseBytes returns the largest size that the database's files reach while the steps are restored. The uncompressed
// size of a backup (RawBytes) serves as a lower bound.
func databaseBytes(steps []chain.Step) (largest int64) {
	for i := range steps {
		largest = max(largest, steps[i].Set.DatabaseBytes, steps[i].Set.RawBytes)
	}

	return largest
}

func largestBackup(steps []chain.Step) (n int64) {
	for i := range steps {
		n = max(n, steps[i].Set.Bytes())
	}

	return n
}
