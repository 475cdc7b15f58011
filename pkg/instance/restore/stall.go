//go:build linux

package restore

import (
	"errors"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// stallGracePeriod is how long a restore tries again before it reports a stall. A restart of SQL Server or a short
// outage of the store needs no intervention.
const stallGracePeriod = time.Minute

// Retries are the failures of a restore since it last made progress. The zero value has none.
type Retries struct {
	firstFailureAt time.Time
	// isStoreFailure is true if the last failure was one of the store, so that a download proves its end.
	isStoreFailure bool
	// Stall is nil during the grace period.
	Stall *backup.Stall
}

// After returns the retry state with one more failure. pause is the wait before the next attempt. The restore is
// reported as stalled once the failures last for stallGracePeriod, or at once if a certificate is missing. isImport
// selects the remedy for another server's backups.
func (r Retries) After(err error, now time.Time, pause time.Duration, isImport bool) Retries {
	if r.firstFailureAt.IsZero() {
		r.firstFailureAt = now
	}

	r.isStoreFailure = isStoreUnreachable(err)
	r.Stall = nil

	needsCertificate := lacksCertificate(err)
	if needsCertificate || now.Add(pause).Sub(r.firstFailureAt) >= stallGracePeriod {
		r.Stall = &backup.Stall{Message: withRemedy(err, isImport), NeedsCertificate: needsCertificate}
	}

	return r
}

func lacksCertificate(err error) bool {
	obstacles, _ := errors.AsType[refusal](err)
	isOfCertificate := func(o backup.Obstacle) bool { return o.Reason == backup.ObstacleCertificate }

	return slices.ContainsFunc(obstacles, isOfCertificate) || mssql.AsError(err).Has(msgNoCertificate)
}

// withRemedy returns the text of a failure, followed by what a user can do about it if that is known. isImport selects
// the advice for another server's backups.
func withRemedy(err error, isImport bool) string {
	remedy := store.RemedyOf(err)
	if mssql.AsError(err).Has(msgNoCertificate) {
		// The thumbprint is not known here, so the advice is a general one.
		remedy = Target{Foreign: isImport}.certificateRemedy("")
	}

	if remedy == "" {
		return describeError(err)
	}

	return describeError(err) + "; " + remedy
}

// recordRetry shows that the restore has failed, and tries again after a pause.
func (m *progressMeter) recordRetry(err error, pause time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()

	m.activity = "trying again: " + withRemedy(err, m.isForeign)
	m.retries = m.retries.After(err, m.now(), pause, m.isForeign)
}

// clearRetries forgets the failures so far, so that the restore is no longer reported as stalled.
func (m *progressMeter) clearRetries() {
	m.mu.Lock()
	defer m.mu.Unlock()

	m.retries = Retries{}
}
