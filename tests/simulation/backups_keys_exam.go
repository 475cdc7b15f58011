//go:build linux

package simulation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// randomRecoveries is the number of recoveries to random moments in each run.
	randomRecoveries = 3
	// keyClaimsEvery is the pause between two checks of the certificates behind the primary's claim.
	keyClaimsEvery = 10 * time.Second
	// dropNoticedWithin is how long the status may count on a certificate that was dropped.
	dropNoticedWithin = time.Minute
)

// keyResults counts what runs with a recovery key have met.
type keyResults struct {
	// recoveries counts the recoveries that match the ledger, encrypted those of them that have needed a certificate,
	// and afterDrop those that have needed a dropped one.
	recoveries, encrypted, afterDrop int
	rotations, drops                 int
}

func (r *keyResults) add(other keyResults) {
	r.recoveries += other.recoveries
	r.encrypted += other.encrypted
	r.afterDrop += other.afterDrop
	r.rotations += other.rotations
	r.drops += other.drops
}

// summaryLine returns a line for the summary, or "" if there is nothing to tell.
func (r keyResults) summaryLine() string {
	if r.recoveries == 0 {
		return ""
	}

	return fmt.Sprintf("\n%d recoveries from the store and the recovery key alone equal the ledger, "+
		"%d of them encrypted, %d with a dropped certificate; %d rotations, %d certificates dropped",
		r.recoveries, r.encrypted, r.afterDrop, r.rotations, r.drops)
}

// watchClaims notes what the primary calls restorable, and checks the certificates of that time; mu is held.
func (k *backupKeys) watchClaims() {
	c := k.backups.cluster
	if c.clients.dead {
		return
	}

	c.world.runAfter(keyClaimsEvery, k.watchClaims)

	primary := c.currentPrimary()

	summary := primary.backupSummary()
	claimsAnyTime := summary.Known && !summary.Until.IsZero() && !summary.From.After(summary.Until)
	if !claimsAnyTime || summary.Databases < len(c.topology.databaseNames()) {
		return
	}

	k.claims = append(k.claims, backup.Window{From: summary.From, Until: summary.Until})
	if len(k.certificates) == 0 {
		return
	}

	for _, at := range []time.Time{summary.From, summary.Until} {
		if err := k.checkCertificatesAt(primary, at); err != nil {
			c.reportViolation("claim: the primary calls %s to %s restorable, but %v",
				timeOfDay(summary.From), timeOfDay(summary.Until), err)
		}
	}
}

// checkCertificatesAt demands that the store and the primary both have the certificates of a moment; mu is held.
func (k *backupKeys) checkCertificatesAt(primary *node, at time.Time) error {
	for _, database := range k.backups.cluster.topology.databaseNames() {
		// As for the other claims, a deleted file can go unnoticed for a while. Restores then use an older chain.
		if database == k.backups.deletedSet.Database && k.backups.mayMissDeletion() {
			continue
		}

		for _, certificate := range k.neededCertificates(database, at) {
			if !k.storeHas(certificate.Thumbprint) {
				return fmt.Errorf("%s needs %s at %s, which the store lacks", database, certificate.Name, timeOfDay(at))
			}

			if !certificate.droppedAt.IsZero() &&
				time.Since(certificate.droppedAt) > dropNoticedWithin &&
				!hasCertificate(primary, certificate) {
				return fmt.Errorf("%s needs %s at %s, which was dropped", database, certificate.Name, timeOfDay(at))
			}
		}
	}

	return nil
}

// neededCertificates returns the certificates that a restore needs. Other checks are about moments without a plan.
func (k *backupKeys) neededCertificates(database string, at time.Time) []*personalCertificate {
	plan, _ := k.backups.planRestore(archiveID, database, at)

	var needed []*personalCertificate

	for _, certificate := range k.certificates {
		for i := range plan.Steps {
			if set := &plan.Steps[i].Set; set.TDE == certificate.Thumbprint || set.Encryptor == certificate.Thumbprint {
				needed = append(needed, certificate)
				break
			}
		}
	}

	return needed
}

// storeHas reports whether the recovery key finds a certificate in some server set; mu is held.
func (k *backupKeys) storeHas(thumbprint string) bool {
	for _, key := range k.backups.store.Keys() {
		if !strings.HasPrefix(key, archiveID+"/server/") {
			continue
		}

		if _, opened := k.opened[key]; !opened {
			text, _ := k.backups.store.Peek(key)
			set, _ := serverset.Decode(text)
			secrets, _ := set.Open(serverset.Key{k.recoveryKey}) // one that does not open has nothing

			k.opened[key] = nil
			for _, c := range secrets.Certificates {
				k.opened[key] = append(k.opened[key], strings.ToLower(c.Thumbprint))
			}
		}

		if slices.Contains(k.opened[key], thumbprint) {
			return true
		}
	}

	return false
}

// installCertificates gives a spare the person's copies of all certificates, for the checks that are about the files.
func (k *backupKeys) installCertificates(s *spareInstance) error {
	if k == nil || len(k.certificates) == 0 {
		return nil
	}

	conn, err := s.dialOwnServer(s.ctx, "sa", saPassword)
	if err != nil {
		return err
	}

	defer func() { _ = conn.Close() }()

	for _, c := range k.certificates {
		err = errors.Join(err, installCertificate(s.ctx, conn, c))
	}

	return err
}

// recoverClaimed recovers to moments that the status has called restorable: the ends of its last claim, those around
// each rotation and each drop, and random ones.
func (e *archiveExam) recoverClaimed() error {
	k := e.keys
	if k == nil || len(k.claims) == 0 {
		return nil
	}

	last := k.claims[len(k.claims)-1]
	moments := []time.Time{last.From, last.Until}

	for i, certificate := range k.certificates {
		if i > 0 && !certificate.approvedAt.IsZero() {
			e.results.keys.rotations++
			moments = append(moments, certificate.approvedAt.Add(policyArrives))
		}

		if !certificate.droppedAt.IsZero() {
			e.results.keys.drops++
			moments = append(moments, certificate.droppedAt, certificate.droppedAt.Add(time.Minute))
		}
	}

	dice := e.cluster.faults.plan.diceFor("recoveries")
	for range randomRecoveries {
		claim := k.claims[dice.IntN(len(k.claims))]
		moments = append(moments, claim.From.Add(drawDuration(dice.Rand, 0, claim.Until.Sub(claim.From)+1)))
	}

	return e.recoverEach(moments)
}

// recoverOldestKept recovers to the oldest moment that retention has left of each database.
func (e *archiveExam) recoverOldestKept() error {
	if e.keys == nil {
		return nil
	}

	var moments []time.Time

	for _, database := range e.cluster.topology.databaseNames() {
		if windows := e.windows[database]; len(windows) > 0 {
			moments = append(moments, windows[0].From)
		}
	}

	if err := e.recoverEach(moments); err != nil {
		return fmt.Errorf("retention: %w", err)
	}

	return nil
}

// recoverEach recovers each database to those of the moments that were claimed, and whose files are still there.
// Each recovery has a new server without any certificate.
func (e *archiveExam) recoverEach(moments []time.Time) error {
	for _, at := range moments {
		at = at.Truncate(time.Millisecond)

		for _, database := range e.cluster.topology.databaseNames() {
			if !windowsCover(e.keys.claims, at) || !windowsCover(e.windows[database], at) {
				continue
			}

			if e.lostWithDeletedFile(database, at) {
				continue
			}

			if err := e.recoverAndCount(database, at); err != nil {
				return err
			}
		}
	}

	if err := e.replaceSpare(); err != nil {
		return err
	}

	return e.keys.installCertificates(e.spare)
}

// lostWithDeletedFile reports whether a moment is in the hole of a deleted file, and the older backups that bridge the
// hole need a certificate that the store lacks. The product must show that hole, as backup list does.
func (e *archiveExam) lostWithDeletedFile(database string, at time.Time) bool {
	isInHole := slices.ContainsFunc(e.excused[database], func(x excuse) bool {
		return x.cause == deletedFile && windowsCover([]backup.Window{x.Window}, at)
	})
	lacksCertificate := slices.ContainsFunc(e.keys.neededCertificates(database, at), func(c *personalCertificate) bool {
		return !c.droppedAt.IsZero() && !e.keys.storeHas(c.Thumbprint)
	})

	if database != e.deletedSet.Database || !isInHole || !lacksCertificate {
		return false
	}

	listing, _, err := e.archive.Listing(context.Background(), database)

	return err == nil && !windowsCover(listing.Databases[0].Windows, at)
}

func (e *archiveExam) replaceSpare() (err error) {
	e.spare.stop()
	e.spare, err = e.startSpare(nil)

	return err
}

// recoverAndCount recovers a database on a new spare with only the recovery key, compares it with the ledger, and
// counts which certificates that has needed.
func (e *archiveExam) recoverAndCount(database string, at time.Time) error {
	if err := e.replaceSpare(); err != nil {
		return err
	}

	e.spare.recoveryKey = ag.Password(e.keys.recoveryKey.String())
	before := e.results.restores

	// A refusal can have an excuse in the schedule, and then does not count.
	if err := e.checkRestore(database, at); err != nil || e.results.restores == before {
		return err
	}

	results := &e.results.keys
	needed := e.keys.neededCertificates(database, at)

	results.recoveries++
	if len(needed) > 0 {
		results.encrypted++
	}

	if slices.ContainsFunc(needed, func(c *personalCertificate) bool { return !c.droppedAt.IsZero() }) {
		results.afterDrop++
	}

	return nil
}

// recoverDatabase runs the task recover for one database, and returns its rows after DBCC CHECKDB has passed.
func (s *spareInstance) recoverDatabase(archive, database string, at time.Time) ([]int64, backup.RestoreReport, error) {
	ctx, cancel := context.WithTimeout(s.ctx, restoreTimeout)
	defer cancel()

	report, err := s.awaitRecovery(ctx, backup.Recovery{Archive: archive, At: at, Databases: []string{database}})
	if err != nil {
		answer := ag.TaskAnswer{State: ag.TaskFailed, Error: &ag.Error{Message: "recovery: " + err.Error()}}
		return nil, backup.RestoreReport{}, refusedRestore{answer}
	}

	conn, err := s.dialOwnServer(ctx, "sa", saPassword)
	if err != nil {
		return nil, backup.RestoreReport{}, err
	}

	defer func() { _ = conn.Close() }()

	batch := fmt.Sprintf("DBCC CHECKDB (%[1]s) WITH NO_INFOMSGS; SELECT v FROM %[1]s.dbo.t", database)

	restored := backup.RestoreReport{Until: report.Databases[0].Until, Notes: report.Notes}

	results, err := conn.Query(ctx, batch)
	if err != nil {
		return nil, restored, err
	}

	var rows []int64
	for _, row := range results[len(results)-1].All() {
		rows = append(rows, row.Int("v"))
	}

	return rows, restored, nil
}

// awaitRecovery repeats the task recover every second, until its one database is restored or has failed.
func (s *spareInstance) awaitRecovery(ctx context.Context, from backup.Recovery) (*backup.RecoveryReport, error) {
	task := ag.Task{
		ID:    "recovery",
		Kind:  ag.TaskRecover,
		AGUID: s.backups.cluster.config.UID,
		Recover: &ag.RecoverTask{
			Step:  ag.RecoverRestore,
			From:  from,
			Key:   s.recoveryKey,
			Store: &backup.Credentials{For: s.backups.plan.policy.Store},
		},
	}

	for ctx.Err() == nil && s.sleep(time.Second) {
		answer, err := s.handler.Task(ctx, task)

		switch report := answer.Recovery; {
		case err != nil:
			return nil, err
		case report == nil:
			return nil, fmt.Errorf("the answer has no report: %+v", answer)
		case len(report.Obstacles) > 0:
			return nil, errors.New(report.Obstacles[0].String())
		case len(report.Databases) == 0:
		case report.Databases[0].State == backup.DatabaseFailed:
			return nil, errors.New(report.Databases[0].Message)
		case report.Databases[0].State == backup.DatabaseRestored:
			return report, nil
		}
	}

	return nil, errors.New("it does not end")
}
