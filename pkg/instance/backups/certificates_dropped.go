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
	// held says, by thumbprint, whether the server has a certificate. It has only those that were asked for.
	held map[string]bool
	// tde has, by the name of a database, the thumbprint of the certificate that protects it now.
	tde map[string]string
}

// neededCertificates returns the sorted thumbprints of the certificates that the backups of all databases need.
func (a *archiver) neededCertificates() []string {
	var needed []string
	for _, db := range a.databases {
		needed = append(needed, db.neededCertificates()...)
	}

	slices.Sort(needed)

	return slices.Compact(needed)
}

// neededCertificates returns the thumbprints of the certificates that any backup of the database in the archive needs.
func (db *database) neededCertificates() []string {
	if db.tail == nil || db.skipReason != "" {
		return nil
	}

	return db.certificateUses.Thumbprints()
}

// inspectCertificatesIfDue checks that the server still has the certificates that backups need. It does so at
// intervals, and at once when the list of those has changed.
func (a *archiver) inspectCertificatesIfDue() {
	needed := a.neededCertificates()
	if len(needed) == 0 {
		// What a secondary knows from its time as the primary must not count after its next promotion.
		a.onServer = serverCertificates{}
		a.inspected = nil

		return
	}

	if a.isDue(&a.inspectJob) || (!a.inspectJob.busy && !slices.Equal(needed, a.inspected)) {
		a.inspected = needed
		a.startBackgroundJob(&a.inspectJob, inspectInterval, storeTimeout, a.inspectCertificatesWork(nil))
	}
}

// inspectCertificatesWork returns the work, for a worker, that asks the server for the needed certificates and for
// those in more. If the server lacks one, the work also reads which certificates the archive has.
func (a *archiver) inspectCertificatesWork(more []string) func(context.Context) (then func()) {
	asked := slices.Concat(a.neededCertificates(), more)
	arch := a.archive
	archived := a.archived

	return func(ctx context.Context) func() {
		reading, err := a.readServerCertificates(ctx, asked)
		a.LogOnce("backups: certificates of the server", err)

		if err != nil {
			return func() {}
		}

		lacksOne := slices.Contains(slices.Collect(maps.Values(reading.held)), false)
		if arch == nil || !lacksOne {
			return func() { a.recordServerCertificates(reading) }
		}

		archived, err = arch.SavedCertificates(ctx, archived)
		a.LogOnce("backups: certificates in the archive", err)

		return func() {
			a.archived = archived
			a.recordServerCertificates(reading)
		}
	}
}

// readServerCertificates reads which of the asked thumbprints the server has, and which certificate protects each
// database with TDE.
func (a *archiver) readServerCertificates(ctx context.Context, asked []string) (serverCertificates, error) {
	reading := serverCertificates{readAt: a.now(), held: map[string]bool{}, tde: map[string]string{}}

	var results []mssql.Result

	err := a.WithSysadmin(ctx, func(conn mssql.Conn) (err error) {
		results, err = conn.Query(ctx, tsql.Keys())
		return err
	})
	if err != nil {
		return reading, err
	}

	if len(results) != tsql.KeysSets {
		return reading, errors.New("the server did not list its certificates")
	}

	var held []string
	for _, row := range results[0].All() {
		held = append(held, hex.EncodeToString(row.Bytes(tsql.CertificateThumbprint)))
	}

	// A certificate that is in use cannot have been dropped, although it can be inside a contained group.
	for _, row := range results[1].All() {
		thumbprint := hex.EncodeToString(row.Bytes(tsql.CertificateThumbprint))
		reading.tde[row.Text(tsql.DatabaseName)] = thumbprint
		held = append(held, thumbprint)
	}

	for _, thumbprint := range asked {
		reading.held[thumbprint] = slices.Contains(held, thumbprint)
	}

	return reading, nil
}

// recordServerCertificates keeps a reading of the server's certificates, and updates which of them count as dropped.
func (a *archiver) recordServerCertificates(reading serverCertificates) {
	if reading.readAt.Before(a.onServer.readAt) && !a.onServer.readAt.After(a.now()) {
		return // A later reading has overtaken this one, and the clock was not set back.
	}

	droppedAt := map[string]time.Time{}

	for thumbprint, held := range reading.held {
		since, wasDropped := a.droppedAt[thumbprint]

		switch {
		case !held:
			droppedAt[thumbprint] = cmp.Or(since, reading.readAt)
		case wasDropped:
			// The certificate is back on the server, so it is saved again.
			delete(a.saveResults, thumbprint)
			a.saveCertificatesJob.next = 0
		}
	}

	if !maps.EqualFunc(droppedAt, a.droppedAt, time.Time.Equal) {
		a.timeline.dropAfterLoss()
	}

	a.onServer = reading
	a.droppedAt = droppedAt
}

func (a *archiver) isDropped(thumbprint string) bool {
	_, dropped := a.droppedAt[thumbprint]

	return dropped
}

// isUsable reports whether a certificate is known to be both on this server, for a restore, and in the archive, for a
// recovery. On a secondary the first is enough: it saves no certificates, and certificateProblems adds a note instead.
func (a *archiver) isUsable(thumbprint string) bool {
	if !a.onServer.held[thumbprint] {
		return false
	}

	err, tried := a.saveResults[thumbprint]
	savedNow := tried && err == nil
	savedBefore := a.archived.Recipient(thumbprint) == a.policy.Recipient

	return savedNow || savedBefore || !a.ownsArchive()
}

// judgeCertificates tells package rules, for each database, from when on its backups have usable certificates, and
// whether it needs a new full backup because a certificate was replaced or dropped.
func (a *archiver) judgeCertificates() {
	for _, db := range a.databases {
		verdict := rules.Certificates{OwesFull: a.wasRotated(db)}

		for _, thumbprint := range db.neededCertificates() {
			if a.isUsable(thumbprint) {
				continue
			}

			switch from, free := db.certificateUses.UnneededFrom(thumbprint); {
			case !free:
				verdict.NewestUnusable = true
				verdict.OwesFull = verdict.OwesFull || a.wasDroppedSinceFull(db, thumbprint)
			case from.After(verdict.UsableFrom):
				verdict.UsableFrom = from
			}
		}

		db.Certificates = verdict
	}
}

// wasRotated reports whether a certificate of the database's newest full backup has been replaced since.
func (a *archiver) wasRotated(db *database) bool {
	if db.tail == nil || db.tail.Full == nil {
		return false
	}

	full := db.tail.Full
	current := rules.Protection{Encryptor: strings.ToLower(a.policy.Encryptor), TDE: full.TDE}

	if full.Start.Before(a.onServer.readAt) {
		current.TDE = a.onServer.tde[db.Name]
	}

	return current.Replaces(rules.Protection{Encryptor: full.Encryptor, TDE: full.TDE})
}

// wasDroppedSinceFull reports whether the server has dropped a certificate since the database's newest
// full backup began.
// It is false for the certificate that encrypts new backups, because no new backup can be taken without that one.
func (a *archiver) wasDroppedSinceFull(db *database, thumbprint string) bool {
	encryptor, _ := a.currentEncryptor()

	return db.tail.Full != nil && db.tail.Full.Start.Before(a.droppedAt[thumbprint]) && thumbprint != encryptor
}

// droppedCertificateProblems returns a problem for each certificate that backups need and the server
// lacks. The problem is a failure while the newest backups need the certificate, and then a note until
// retention has deleted the older ones.
func (a *archiver) droppedCertificateProblems() []backup.Problem {
	var problems []backup.Problem

	for _, thumbprint := range slices.Sorted(maps.Keys(a.droppedAt)) {
		newest, older := a.databasesThatNeed(thumbprint)
		problem := backup.Problem{
			Severity: backup.SeverityNote,
			Reason:   rules.ReasonCertificateDropped,
			Remedy:   a.archived.Remedy(thumbprint),
		}
		backups := "older backups of " + humanize.Some(older, maxNamedDatabases)

		if len(newest) > 0 {
			backUp := advice.For(a.Config.Namespace, a.Config.Name).BackUp()
			backups = "the newest backups of " + humanize.Some(newest, maxNamedDatabases)
			problem.Severity = backup.SeverityFailing
			problem.Remedy += "; wait for the new full backup, or take one: " + backUp
		}

		if len(newest)+len(older) > 0 {
			problem.Message = fmt.Sprintf("%s cannot be restored on %s, which lacks their certificate 0x%s",
				backups, a.Identity.Pod, thumbprint)
			if len(newest) == 0 {
				problem.Message += a.describeRestoreLimit(thumbprint)
			}

			problems = append(problems, problem)
		}
	}

	return problems
}

// describeRestoreLimit returns the end of a message, which names the earliest time to which the user databases can be
// restored without a certificate. It returns "" if there is no such limit.
func (a *archiver) describeRestoreLimit(thumbprint string) string {
	var limit time.Time

	for _, db := range a.databases {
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

	return ": until it is put back, this server cannot restore to a time before " + humanize.RFC3339(roundedUp)
}

// databasesThatNeed returns the names of the databases whose newest backups need a certificate, and of those of which
// only older ones do.
func (a *archiver) databasesThatNeed(thumbprint string) (newest, older []string) {
	// A message names only the first few, so the user's databases come before those of the system.
	for _, system := range []bool{false, true} {
		for _, db := range a.databases {
			if db.System != system || !slices.Contains(db.neededCertificates(), thumbprint) {
				continue
			}

			if _, free := db.certificateUses.UnneededFrom(thumbprint); free {
				older = append(older, db.Name)
			} else {
				newest = append(newest, db.Name)
			}
		}
	}

	return newest, older
}

// readCertificateUsesWork returns the work, for a worker, that reads which certificates the whole history
// of a database needs.
func (a *archiver) readCertificateUsesWork(db *database) func(context.Context) (then func(), _ error) {
	arch := a.archive
	id := a.archiveIdentityOf(db)
	archived := a.archived
	savesCertificates := a.policy.Recipient != ""
	knownToNeedOne := len(db.certificateUses.Thumbprints()) > 0

	return func(ctx context.Context) (then func(), err error) {
		if savesCertificates {
			archived, err = arch.SavedCertificates(ctx, archived)
		}

		// A server that has never had a certificate is spared a request for each full backup.
		var uses archive.CertificateUses
		if err == nil && (archived.Any() || knownToNeedOne) {
			uses, err = arch.CertificateUses(ctx, id)
		}

		if err != nil {
			return func() {}, err
		}

		return func() {
			a.archived = archived
			db.certificateUses = uses
		}, nil
	}
}
