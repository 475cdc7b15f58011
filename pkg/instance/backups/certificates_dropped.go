//go:build linux

package backups

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	// inspectInterval bounds how long a rotation or a dropped certificate goes unnoticed.
	inspectInterval = 30 * time.Second
	// maxNamedDatabases bounds the databases that the problem of one certificate names.
	maxNamedDatabases = 3
)

// serverCertificates is one reading of the server's certificates.
type serverCertificates struct {
	readAt time.Time
	// hasCertificate says, by thumbprint, whether the server has a certificate. It has only those that were asked for.
	hasCertificate map[string]bool
	// tdeCertificateOf has, by the name of a database, the thumbprint of the certificate that protects it now.
	tdeCertificateOf map[string]string
}

// NeededCertificates returns, from memory and in upper case, the thumbprints of the certificates that this server's
// backups in the archive need. On a primary, those include the backups of the group.
func (s *Scheduler) NeededCertificates() []string {
	published := s.publishedReport.Load()
	if published == nil {
		return nil
	}

	var thumbprints []string
	for _, thumbprint := range published.neededCertificates {
		thumbprints = append(thumbprints, strings.ToUpper(thumbprint))
	}

	return thumbprints
}

// inspectIfDue starts a check that the server still has the certificates that are needed to restore its
// backups, and of which certificates protect its databases. It does so at intervals, and at once when the list of
// certificates that are needed or in use has changed.
func (c *certificateTracker) inspectIfDue() {
	needed := c.inventory.neededCertificates()
	backsUpTDE := c.isManaged() && slices.ContainsFunc(c.inventory.scheduledDatabases, func(db *rules.Database) bool {
		return db.Encrypted
	})

	if len(needed) == 0 && !backsUpTDE {
		// What a secondary knows from its time as the primary must not count after its next promotion.
		c.onServer = serverCertificates{}
		c.inspectedThumbprints = nil

		return
	}

	watched := slices.Concat(needed, c.certificatesInUse())

	listHasChanged := !slices.Equal(watched, c.inspectedThumbprints)
	if c.isDue(&c.inspectJob) || (!c.inspectJob.isRunning && listHasChanged) {
		c.inspectedThumbprints = watched
		c.startBackgroundJob(&c.inspectJob, inspectInterval, storeTimeout, c.prepareInspection(nil))
	}
}

// prepareInspection prepares a check of which certificates the server has. The check covers those that backups
// need, and extraThumbprints. The returned function runs in a worker, and returns another function with which the loop
// records the result.
func (c *certificateTracker) prepareInspection(extraThumbprints []string) func(context.Context) (then func()) {
	thumbprints := slices.Concat(c.inventory.neededCertificates(), extraThumbprints)
	arch := c.store.archive
	archived := c.inArchive

	return func(ctx context.Context) func() {
		reading, err := c.readServerCertificates(ctx, thumbprints)
		c.LogOnce("backups: certificates of the server", err)

		if err != nil {
			return func() {}
		}

		lacksCertificate := slices.Contains(slices.Collect(maps.Values(reading.hasCertificate)), false)
		if arch == nil || !lacksCertificate {
			return func() { c.recordServerCertificates(reading) }
		}

		// The remedy for a missing certificate depends on whether the archive has a copy.
		archived, err = arch.SavedCertificates(ctx, archived)
		c.LogOnce("backups: certificates in the archive", err)

		return func() {
			c.inArchive = archived
			c.recordServerCertificates(reading)
		}
	}
}

// readServerCertificates asks SQL Server whether it has each of the certificates with the given thumbprints. It also
// reads which certificate protects each database with TDE.
func (c *certificateTracker) readServerCertificates(
	ctx context.Context,
	thumbprints []string,
) (serverCertificates, error) {
	reading := serverCertificates{
		readAt:           c.now(),
		hasCertificate:   map[string]bool{},
		tdeCertificateOf: map[string]string{},
	}

	var results []mssql.Result

	err := c.WithSysadmin(ctx, func(conn mssql.Conn) (err error) {
		results, err = conn.Query(ctx, tsql.Keys())
		return err
	})
	if err != nil {
		return reading, err
	}

	if len(results) != tsql.KeysSets {
		return reading, errors.New("the server did not list its certificates")
	}

	// The first result lists the certificates of master. The second lists the databases with TDE.
	var onServer []string
	for _, row := range results[0].All() {
		onServer = append(onServer, hex.EncodeToString(row.Bytes(tsql.CertificateThumbprint)))
	}

	// A certificate that is in use cannot have been dropped, although it can be inside a contained group.
	for _, row := range results[1].All() {
		thumbprint := hex.EncodeToString(row.Bytes(tsql.CertificateThumbprint))
		reading.tdeCertificateOf[row.Text(tsql.DatabaseName)] = thumbprint
		onServer = append(onServer, thumbprint)
	}

	for _, thumbprint := range thumbprints {
		reading.hasCertificate[thumbprint] = slices.Contains(onServer, thumbprint)
	}

	return reading, nil
}

// recordServerCertificates stores the result of a check of the server's certificates. A needed certificate that the
// server lacks counts as dropped, from the first check that missed it.
func (c *certificateTracker) recordServerCertificates(reading serverCertificates) {
	if reading.readAt.Before(c.onServer.readAt) && !c.onServer.readAt.After(c.now()) {
		return // A later reading has overtaken this one, and the clock was not set back.
	}

	droppedAt := map[string]time.Time{}

	// A reading that began before the older backups were known says nothing about their certificates.
	for _, thumbprint := range c.inventory.neededCertificates() {
		if _, wasAsked := reading.hasCertificate[thumbprint]; !wasAsked && c.isDropped(thumbprint) {
			droppedAt[thumbprint] = c.droppedAt[thumbprint]
		}
	}

	for thumbprint, isOnServer := range reading.hasCertificate {
		droppedSince, wasDropped := c.droppedAt[thumbprint]

		switch {
		case !isOnServer:
			droppedAt[thumbprint] = cmp.Or(droppedSince, reading.readAt)
		case wasDropped:
			// The certificate is back on the server, so it is saved again.
			delete(c.saveErrors, thumbprint)
			c.saveJob.dueAt = 0
		}
	}

	// The cached listing of the archive shows what can be restored, which depends on the dropped certificates.
	if !maps.EqualFunc(droppedAt, c.droppedAt, time.Time.Equal) {
		c.timeline.discardListing()
	}

	for _, db := range c.inventory.databases {
		db.recordTDE(reading.tdeCertificateOf[db.Name])
	}

	c.onServer = reading
	c.droppedAt = droppedAt
}

// isDropped reports whether the server lacks a certificate that some of its backups need.
func (c *certificateTracker) isDropped(thumbprint string) bool {
	_, dropped := c.droppedAt[thumbprint]

	return dropped
}

// isUsable reports whether the backups that need a certificate can be restored. The server must have the
// certificate, and the archive must have a copy in case the server is lost. A secondary saves no certificates, so there
// only the server must have it.
func (c *certificateTracker) isUsable(thumbprint string) bool {
	if !c.onServer.hasCertificate[thumbprint] {
		return false
	}

	err, tried := c.saveErrors[thumbprint]
	savedNow := tried && err == nil
	savedBefore := c.inArchive.Recipient(thumbprint) == c.policy.Recipient

	return savedNow || savedBefore || !c.ownsArchive()
}

// updateVerdicts works out for each database how missing certificates limit its restores: since when its
// backups can be restored, or that even the newest cannot. It also notes whether the database needs a new full backup,
// because a certificate was replaced or dropped.
func (c *certificateTracker) updateVerdicts() {
	for _, db := range c.inventory.databases {
		needed := db.neededCertificates()

		// Even the latest moment needs the log backups before the newest, and those can have other certificates.
		mayNeedUnknownCertificate := len(needed) > 0 && !db.hasReadCertificateUses
		verdict := rules.Certificates{
			NeedsFullBackup: c.wasRotated(db),
			NewestUnusable:  mayNeedUnknownCertificate,
			AreUnread:       mayNeedUnknownCertificate,
		}

		for _, thumbprint := range needed {
			if db.certificateUses.FullNeeds(db.DifferentialBase, thumbprint) && c.isRetired(db, thumbprint) {
				verdict.BaseIsOutdated = true
			}

			if c.isUsable(thumbprint) {
				continue
			}

			switch unneededFrom, onlyOlderBackupsNeedIt := db.certificateUses.UnneededFrom(thumbprint); {
			case !onlyOlderBackupsNeedIt:
				verdict.NewestUnusable = true
				verdict.NeedsFullBackup = verdict.NeedsFullBackup || c.wouldFullBackupHelp(db, thumbprint)
			case unneededFrom.After(verdict.UsableFrom):
				verdict.UsableFrom = unneededFrom
			}
		}

		db.Certificates = verdict
	}
}

// isRetired reports whether new backups of a database should not depend on a certificate, because it was dropped or
// the newest full backup does without it.
func (c *certificateTracker) isRetired(db *database, thumbprint string) bool {
	wasReplaced := db.tail.Full != nil && !slices.Contains(db.tail.Full.Certificates(), thumbprint)

	return wasReplaced || c.isDropped(thumbprint)
}

// wasRotated reports whether the database's newest full backup depends on a certificate that has since been replaced.
// That can be the certificate that encrypts backups, or that of TDE.
func (c *certificateTracker) wasRotated(db *database) bool {
	if db.tail == nil || db.tail.Full == nil {
		return false
	}

	full := db.tail.Full
	current := rules.Protection{Encryptor: strings.ToLower(c.policy.Encryptor), TDE: full.TDE}

	// Only a reading from after the backup can show that the certificate of TDE has changed.
	if full.Start.Before(c.onServer.readAt) {
		current.TDE = c.onServer.tdeCertificateOf[db.Name]
	}

	return current.Replaces(rules.Protection{Encryptor: full.Encryptor, TDE: full.TDE})
}

// wouldFullBackupHelp reports whether a new full backup would end the need of a database's newest backups for a dropped
// certificate. It is false for the certificate that encrypts new backups, because none can be taken without that one.
func (c *certificateTracker) wouldFullBackupHelp(db *database, thumbprint string) bool {
	encryptor, _ := c.inventory.currentEncryptor()
	full, differential := db.tail.Full, db.tail.Differential
	if full == nil || thumbprint == encryptor || !c.isDropped(thumbprint) {
		return false
	}

	wasDroppedSinceFull := full.Start.Before(c.droppedAt[thumbprint])
	// After a copy-only full backup, a differential brings back the need for the certificates of an older base.
	hasLaterDifferential := differential != nil && differential.Start.After(full.Start)
	// A log backup can name a certificate that was replaced and dropped before the full backup.
	wasNamedSinceFull := full.Start.Before(db.certificateUses.LastNeededAt(thumbprint))

	return wasDroppedSinceFull || hasLaterDifferential || wasNamedSinceFull
}

// droppedCertificateProblems returns a problem for each certificate that backups need and the server
// lacks. The problem is a failure while the newest backups need the certificate, and then a note until
// retention has deleted the older ones.
func (c *certificateTracker) droppedCertificateProblems() []backup.Problem {
	var problems []backup.Problem

	for _, thumbprint := range slices.Sorted(maps.Keys(c.droppedAt)) {
		newest, older := c.databasesThatNeed(thumbprint)
		problem := backup.Problem{
			Severity: backup.SeverityNote,
			Reason:   rules.ReasonCertificateDropped,
			Remedy:   c.inArchive.Remedy(thumbprint),
		}
		backups := "older backups of " + humanize.Some(older, maxNamedDatabases)

		if len(newest) > 0 {
			backUp := advice.For(c.Config.Namespace, c.Config.Name).BackUp()
			backups = "the newest backups of " + humanize.Some(newest, maxNamedDatabases)
			problem.Severity = backup.SeverityFailing
			step := advice.Do("Wait for the new full backup, or take one", backUp)
			problem.Steps = []advice.Step{step, advice.Do("For the certificate, "+problem.Remedy, "")}
			problem.Remedy += "; " + backup.RemedyOf(step)
		}

		if len(newest)+len(older) > 0 {
			problem.Message = fmt.Sprintf("%s cannot be restored on %s, which lacks their certificate 0x%s",
				backups, c.Identity.Pod, thumbprint)
			if len(newest) == 0 {
				problem.Message += c.describeRestoreLimit(thumbprint)
			}

			problems = append(problems, problem)
		}
	}

	return problems
}

// describeRestoreLimit tells the user how far back restores still reach while the server lacks a certificate. The text
// is meant to be appended to a message. It is "" if the missing certificate sets no such limit for any user database.
func (c *certificateTracker) describeRestoreLimit(thumbprint string) string {
	var limit time.Time

	for _, db := range c.inventory.databases {
		if db.System || !slices.Contains(db.neededCertificates(), thumbprint) {
			continue
		}

		if from, _ := db.certificateUses.UnneededFrom(thumbprint); from.After(limit) {
			limit = from
		}
	}

	if limit.IsZero() {
		return ""
	}

	roundedUp := limit.Add(time.Second - time.Nanosecond).Truncate(time.Second)

	return ": until it is put back, this server cannot restore to some or all times before " +
		humanize.RFC3339(roundedUp)
}

// databasesThatNeed names the databases whose backups need a certificate, in two lists. newest has those whose newest
// backups need it. older has those where only older backups do.
func (c *certificateTracker) databasesThatNeed(thumbprint string) (newest, older []string) {
	// A message names only the first few, so the user's databases come before those of the system.
	for _, system := range []bool{false, true} {
		for _, db := range c.inventory.databases {
			if db.System != system || !slices.Contains(db.neededCertificates(), thumbprint) {
				continue
			}

			if _, onlyOlderBackupsNeedIt := db.certificateUses.UnneededFrom(thumbprint); onlyOlderBackupsNeedIt {
				older = append(older, db.Name)
			} else {
				newest = append(newest, db.Name)
			}
		}
	}

	return newest, older
}

// prepareReadingOfUses prepares a reading of the archive that finds which certificates the backups of a database
// need. The returned function runs in a worker, and returns another function with which the loop records the result.
func (c *certificateTracker) prepareReadingOfUses(db *database) func(context.Context) (then func(), _ error) {
	arch := c.store.archive
	id := c.archiveIdentityOf(db)
	archived := c.inArchive
	savesCertificates := c.policy.Recipient != ""
	needsCertificate := len(db.certificateUses.Thumbprints()) > 0

	return func(ctx context.Context) (then func(), err error) {
		if savesCertificates {
			archived, err = arch.SavedCertificates(ctx, archived)
		}

		// A server that has never had a certificate is spared a request for each full backup.
		var uses archive.CertificateUses
		if err == nil && (archived.MayHaveAny() || needsCertificate) {
			uses, err = arch.CertificateUses(ctx, id)
		}

		if err != nil {
			return func() {}, err
		}

		return func() {
			c.inArchive = archived
			db.certificateUses = uses
			db.hasReadCertificateUses = true
		}, nil
	}
}
