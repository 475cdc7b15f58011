package archive

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// CertificateUses says which certificates the backups of one database need, and for which time. The zero value has
// no backups. It is not safe for concurrent use.
type CertificateUses struct {
	byThumbprint map[string]certificateUse
	// fulls is in the order of their finish.
	fulls []setWithCertificates
}

// certificateUse is the stretch of a history that needs one certificate.
type certificateUse struct {
	// unneededUntil is the last moment before the stretch that can be restored without the certificate.
	unneededUntil time.Time
	// lastSet is the newest set that needs it.
	lastSet setWithCertificates
}

// setWithCertificates is what [CertificateUses] keeps of a set. GUIDs in it are tags.
type setWithCertificates struct {
	nameFacts
	start        time.Time
	certificates []string
	// bypassed is true for a full backup that restores to later moments pass over, in favor of an older one.
	bypassed bool
}

// makesNeedless reports whether a restore that begins with this full backup has no use for another set. That is so if
// the other set finished before the full backup began, or if the full backup contains all of its log.
func (full *setWithCertificates) makesNeedless(other *setWithCertificates) bool {
	endedBefore := !other.finishTime().After(full.start)
	contained := other.fork == full.fork && !full.lastLSN.Less(other.lastLSN)

	return endedBefore || contained
}

// Add records which certificates a set of the archive needs. It ignores a damaged set. Sets can come in any order, and
// more than once.
func (u *CertificateUses) Add(set chain.Set) {
	if !set.Damaged {
		u.addCertificatesOfSet(setWithCertificates{
			nameFacts:    listedSetOf(&set).nameFacts,
			start:        set.Start,
			certificates: set.Certificates(),
		}, set.Start)
	}
}

// addCertificatesOfSet widens, for each certificate of a set, the span of time in which restores need that certificate.
// Restores to moments up to unneededUntil do not use the set.
func (u *CertificateUses) addCertificatesOfSet(set setWithCertificates, unneededUntil time.Time) {
	switch set.kind() {
	case chain.Full:
		u.addFull(set)
	case chain.Differential:
		// A restore of a differential needs the certificates of its base too. The base need not be the newest full
		// backup, because that one can be copy-only.
		if i := slices.IndexFunc(u.fulls, func(full setWithCertificates) bool {
			return full.guid == set.baseGUID
		}); i >= 0 {
			set.certificates = slices.Concat(set.certificates, u.fulls[i].certificates)
		}

	case chain.Log: // A log backup needs only its own certificates.
	}

	if u.byThumbprint == nil {
		u.byThumbprint = map[string]certificateUse{}
	}

	for _, thumbprint := range set.certificates {
		use, known := u.byThumbprint[thumbprint]
		if !known || unneededUntil.Before(use.unneededUntil) {
			use.unneededUntil = unneededUntil
		}

		if !known || set.finish > use.lastSet.finish {
			use.lastSet = set
		}

		u.byThumbprint[thumbprint] = use
	}
}

func (u *CertificateUses) addFull(set setWithCertificates) {
	if slices.ContainsFunc(u.fulls, func(full setWithCertificates) bool { return full.id == set.id }) {
		return
	}

	u.fulls = append(u.fulls, set)
	slices.SortStableFunc(u.fulls, func(a, b setWithCertificates) int { return a.finishTime().Compare(b.finishTime()) })
}

// Thumbprints returns the sorted thumbprints of all certificates that some backup needs.
func (u *CertificateUses) Thumbprints() []string { return slices.Sorted(maps.Keys(u.byThumbprint)) }

// FullNeeds reports whether the full backup with a GUID is known to need a certificate.
func (u *CertificateUses) FullNeeds(guid, thumbprint string) bool {
	tag := hashTagOf(guid)

	return slices.ContainsFunc(u.fulls, func(full setWithCertificates) bool {
		return full.guid == tag && slices.Contains(full.certificates, thumbprint)
	})
}

// LastNeededAt returns when the newest backup that needs a certificate has finished.
func (u *CertificateUses) LastNeededAt(thumbprint string) time.Time {
	last := u.byThumbprint[thumbprint].lastSet

	return last.finishTime()
}

// UnneededFrom returns the moment from which no restore needs a certificate: the finish of the first full backup that
// replaces all backups which need it. It returns false if a restore to the latest moment still needs the certificate.
// The thumbprint must be that of a certificate which some backup needs.
func (u *CertificateUses) UnneededFrom(thumbprint string) (time.Time, bool) {
	last := u.byThumbprint[thumbprint].lastSet

	for i := range u.fulls {
		full := &u.fulls[i]
		if !full.bypassed && !slices.Contains(full.certificates, thumbprint) && full.makesNeedless(&last) {
			return full.finishTime(), true
		}
	}

	return time.Time{}, false
}

// CertificateUses finds out which certificates the backups of a database need, and for which time. It lists the whole
// history. It reads the manifest of each full backup, and of the other sets only enough to see where the certificates
// change.
func (a *Archive) CertificateUses(ctx context.Context, database Database) (CertificateUses, error) {
	return a.certificateUses(ctx, database.Folder())
}

// logsPerSearch is how many names of logs are held in memory at a time.
const logsPerSearch = 1000

// certificateUses finds out which certificates the backups in a folder need, and for which time.
func (a *Archive) certificateUses(ctx context.Context, folder string) (CertificateUses, error) {
	search := &certificateSearch{reader: a.newReader()}

	if err := search.addDataBackups(ctx, folder); err != nil {
		return CertificateUses{}, err
	}

	if err := search.addLogs(ctx, folder); err != nil {
		return CertificateUses{}, err
	}

	if err := search.markBypassed(ctx, folder); err != nil {
		return CertificateUses{}, err
	}

	return search.uses, nil
}

// markBypassed marks the full backups that later restores do not start from, because a failover has left them out of
// the next primary's history. Such a backup does not make an older certificate unnecessary. To find them, it plans
// restores to a few telling moments, and sees which full backup each plan starts from.
func (s *certificateSearch) markBypassed(ctx context.Context, folder string) error {
	if len(s.uses.byThumbprint) == 0 || len(s.uses.fulls) < 2 {
		return nil
	}

	listing, err := s.readWholeOutline(ctx, []string{folder})
	if err != nil || len(listing.pieces) == 0 {
		return err
	}

	// Try the latest moment (the zero time), and the moment before each term's first full or differential backup.
	moments := []time.Time{{}}
	epochs := map[int64]bool{}

	for i := range listing.pieces {
		if set := &listing.pieces[i].first; set.kind() != chain.Log && !epochs[set.epoch] {
			epochs[set.epoch] = true
			moments = append(moments, momentBefore(set))
		}
	}

	history := listing.chainArchive()
	database := listing.pieces[0].set.Database

	// Also try the last moment before each hole, because the moments above can lie in a hole.
	for _, window := range chain.Windows(history, database) {
		if window.From.Before(window.Until) {
			moments = append(moments, window.Until)
		}
	}

	for _, at := range moments {
		// A moment without a plan has no restore that could bypass a full backup.
		if plan, err := chain.Plan(history, database, at, nil); err == nil {
			s.uses.markBypassedBetween(plan.Steps[0].Set.Finish, at)
		}
	}

	return nil
}

// markBypassedBetween marks the full backups that finished between two moments as ones that restores do not start from.
// A zero until means no limit.
func (u *CertificateUses) markBypassedBetween(since, until time.Time) {
	for i := range u.fulls {
		finish := u.fulls[i].finishTime()
		if finish.After(since) && (until.IsZero() || !finish.After(until)) {
			u.fulls[i].bypassed = true
		}
	}
}

// certificateSearch is the state of one call of [Archive.CertificateUses].
type certificateSearch struct {
	*reader
	uses CertificateUses
}

// addDataBackups records the certificates of a folder's full and differential backups. It reads the manifest of each
// full backup, but only enough of the differentials to find where their certificates change.
func (s *certificateSearch) addDataBackups(ctx context.Context, folder string) error {
	dataBackups, err := s.listDataBackups(ctx, folder)
	if err != nil {
		return err
	}

	var differentials []listedSet

	for _, set := range dataBackups {
		switch {
		case set.hasFlag(flagDamaged): // No restore uses it.
		case set.kind() == chain.Differential:
			differentials = append(differentials, set)
			// This records only the certificates of the differential's base. The bisection below finds its own.
			s.uses.addCertificatesOfSet(setWithCertificates{nameFacts: set.nameFacts}, momentBefore(&set))
		default:
			full, err := s.readVerifiedManifest(ctx, &set)
			if _, err := s.addManifest(&set, full, err, momentBefore(&set)); err != nil {
				return err
			}
		}
	}

	return s.addByBisection(ctx, differentials, 0, len(differentials)-1)
}

// addLogs records the certificates of a folder's log backups. It searches them in batches that overlap, so that a
// change between two batches is found too. It reads each log that names an interim certificate.
func (s *certificateSearch) addLogs(ctx context.Context, folder string) error {
	var logs []listedSet

	for log, err := range s.listSets(ctx, folder, chain.Log, "") {
		if err != nil {
			return err
		}

		logs = append(logs, log)

		if log.hasFlag(flagInterim) {
			if _, err := s.readAndAddSet(ctx, logs, len(logs)-1); err != nil {
				return err
			}
		}

		if len(logs) <= logsPerSearch {
			continue
		}

		// This batch ends with the last log but one. The next batch begins with that same log.
		if err := s.addByBisection(ctx, logs, 0, len(logs)-2); err != nil {
			return err
		}

		logs = slices.Clone(logs[len(logs)-2:])
	}

	return s.addByBisection(ctx, logs, 0, len(logs)-1)
}

// addByBisection records the certificates of sets[low] to sets[high], which are of one kind, without reading every
// manifest. If both ends need the same certificates, it assumes that the sets between them do too. Otherwise it halves
// the range. So it can miss a certificate that was used only for a while, but the full backup after each rotation shows
// that one.
func (s *certificateSearch) addByBisection(ctx context.Context, sets []listedSet, low, high int) error {
	if high < low {
		return nil
	}

	atLow, err := s.readAndAddSet(ctx, sets, low)
	if err != nil {
		return err
	}

	atHigh, err := s.readAndAddSet(ctx, sets, high)
	if err != nil || high-low < 2 || slices.Equal(atLow, atHigh) {
		return err
	}

	middle := (low + high) / 2
	if err := s.addByBisection(ctx, sets, low, middle); err != nil {
		return err
	}

	return s.addByBisection(ctx, sets, middle, high)
}

// readAndAddSet reads the manifest of sets[i], records from when on restores need its certificates, and returns those
// certificates.
func (s *certificateSearch) readAndAddSet(ctx context.Context, sets []listedSet, i int) ([]string, error) {
	set := &sets[i]

	// A log backup is needed for every moment after the previous one, or after the oldest full backup if
	// it is the first.
	unneededUntil := momentBefore(set)
	if set.kind() == chain.Log && i > 0 {
		unneededUntil = sets[i-1].endTime()
	} else if set.kind() == chain.Log && len(s.uses.fulls) > 0 {
		unneededUntil = s.uses.fulls[0].finishTime()
	}

	manifest, err := s.readManifest(ctx, set)

	return s.addManifest(set, manifest, err, unneededUntil)
}

// addManifest records the certificates of a set whose manifest the caller has tried to read, and returns them. Restores
// to moments up to unneededUntil do not use the set. It skips a manifest that cannot be used, or to which the store
// denies access, as after the change of a KMS key.
func (s *certificateSearch) addManifest(
	set *listedSet,
	manifest *chain.Set,
	readErr error,
	unneededUntil time.Time,
) ([]string, error) {
	if readErr != nil && store.ReasonOf(readErr) != store.ReasonDenied {
		return nil, readErr
	}

	if manifest == nil {
		return []string{"unknown"}, nil // This differs from all real certificates, so the bisection continues.
	}

	withCertificates := setWithCertificates{
		nameFacts:    set.nameFacts,
		start:        manifest.Start,
		certificates: manifest.Certificates(),
	}
	s.uses.addCertificatesOfSet(withCertificates, unneededUntil)

	return manifest.Certificates(), nil
}

// momentBefore returns the last moment before a full or differential backup finished. A restore to that moment cannot
// use the backup.
func momentBefore(dataBackup *listedSet) time.Time {
	return dataBackup.finishTime().Add(-time.Millisecond)
}
