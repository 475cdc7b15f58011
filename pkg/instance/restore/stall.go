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
	since time.Time
	// ofStore is true if the last failure was one of the store, so that a download proves its end.
	ofStore bool
	// Stall is nil during the grace period.
	Stall *backup.Stall
}

// After returns r with one more failure, which is followed by a pause. It sets Stall if the failures will have lasted
// for stallGracePeriod after that pause, or at once if a certificate is missing.
func (r Retries) After(err error, now time.Time, pause time.Duration, isForeign bool) Retries {
	if r.since.IsZero() {
		r.since = now
	}

	r.ofStore = isStoreUnreachable(err)
	r.Stall = nil

	needsCertificate := lacksCertificate(err)
	if needsCertificate || now.Add(pause).Sub(r.since) >= stallGracePeriod {
		r.Stall = &backup.Stall{Message: withRemedy(err, isForeign), NeedsCertificate: needsCertificate}
	}

	return r
}

func lacksCertificate(err error) bool {
	obstacles, _ := errors.AsType[refusal](err)
	isOfCertificate := func(o backup.Obstacle) bool { return o.Reason == backup.ObstacleCertificate }

	return slices.ContainsFunc(obstacles, isOfCertificate) || mssql.AsError(err).Has(msgNoCertificate)
}

// withRemedy returns the text of a failure, with what a user can do about it if that is known.
func withRemedy(err error, isForeign bool) string {
	remedy := store.RemedyOf(err)
	if mssql.AsError(err).Has(msgNoCertificate) {
		remedy = Target{Foreign: isForeign}.certificateRemedy("")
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

// clearRetries ends a stall.
func (m *progressMeter) clearRetries() {
	m.mu.Lock()
	defer m.mu.Unlock()

	m.retries = Retries{}
}
