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
	fulls []outlinedSet
}

// certificateUse is the stretch of a history that needs one certificate.
type certificateUse struct {
	// freeUntil is the last moment before the stretch that can be restored without the certificate.
	freeUntil time.Time
	// last is the newest set that needs it.
	last outlinedSet
}

// outlinedSet is what [CertificateUses] keeps of a set. GUIDs in it are tags.
type outlinedSet struct {
	nameFacts
	start        time.Time
	certificates []string
	// bypassed is true for a full backup that restores to later moments pass over, in favor of an older one.
	bypassed bool
}

// makesNeedless reports whether a restore that begins with this full backup has no use for another set.
func (full *outlinedSet) makesNeedless(other *outlinedSet) bool {
	endedBefore := !other.finishTime().After(full.start)
	contained := other.fork == full.fork && !full.lastLSN.Less(other.lastLSN)

	return endedBefore || contained
}

// Add records a set that the archive has. Sets can come in any order, and more than once.
func (u *CertificateUses) Add(s chain.Set) {
	if !s.Damaged {
		u.addOutlinedSet(outlinedSet{
			nameFacts:    entryOf(&s).nameFacts,
			start:        s.Start,
			certificates: s.Certificates(),
		}, s.Start)
	}
}

// addOutlinedSet records that a set needs its certificates. Restores to moments up to freeUntil do not use the set.
func (u *CertificateUses) addOutlinedSet(set outlinedSet, freeUntil time.Time) {
	switch set.kind() {
	case chain.Full:
		u.addFull(set)
	case chain.Differential:
		// A differential keeps its base in use, also after a copy-only full backup.
		if i := slices.IndexFunc(u.fulls, func(full outlinedSet) bool { return full.guid == set.baseGUID }); i >= 0 {
			set.certificates = slices.Concat(set.certificates, u.fulls[i].certificates)
		}
	case chain.Log:
	}

	if u.byThumbprint == nil {
		u.byThumbprint = map[string]certificateUse{}
	}

	for _, thumbprint := range set.certificates {
		use, known := u.byThumbprint[thumbprint]
		if !known || freeUntil.Before(use.freeUntil) {
			use.freeUntil = freeUntil
		}

		if !known || set.finish > use.last.finish {
			use.last = set
		}

		u.byThumbprint[thumbprint] = use
	}
}

func (u *CertificateUses) addFull(set outlinedSet) {
	if slices.ContainsFunc(u.fulls, func(full outlinedSet) bool { return full.id == set.id }) {
		return
	}

	u.fulls = append(u.fulls, set)
	slices.SortStableFunc(u.fulls, func(a, b outlinedSet) int { return a.finishTime().Compare(b.finishTime()) })
}

// Thumbprints returns those of all certificates that some backup needs, in order.
func (u *CertificateUses) Thumbprints() []string { return slices.Sorted(maps.Keys(u.byThumbprint)) }

// UnneededFrom returns the moment from which no restore needs the certificate with a thumbprint, which must be one of
// [CertificateUses.Thumbprints]. That moment is the finish of a full backup. It returns false if a restore to the
// latest moment still needs the certificate.
func (u *CertificateUses) UnneededFrom(thumbprint string) (time.Time, bool) {
	last := u.byThumbprint[thumbprint].last

	for i := range u.fulls {
		full := &u.fulls[i]
		if !full.bypassed && !slices.Contains(full.certificates, thumbprint) && full.makesNeedless(&last) {
			return full.finishTime(), true
		}
	}

	return time.Time{}, false
}

// CertificateUses lists the whole history of a database. It reads the manifest of each full backup, and of the other
// sets only those that show where the certificates change.
func (a *Archive) CertificateUses(ctx context.Context, d Database) (CertificateUses, error) {
	return a.certificateUses(ctx, d.Folder())
}

// logsPerSearch is how many names of logs are held in memory at a time.
const logsPerSearch = 1000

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

// markBypassed marks the full backups that restores to later moments do not use, because a failover has left them off
// the line of the next primary. To find them, it plans restores to these moments: the latest, the one before the first
// data backup of each term, and the last one before each hole.
func (s *certificateSearch) markBypassed(ctx context.Context, folder string) error {
	if len(s.uses.byThumbprint) == 0 || len(s.uses.fulls) < 2 {
		return nil
	}

	o, err := s.readWholeOutline(ctx, []string{folder})
	if err != nil || len(o.pieces) == 0 {
		return err
	}

	moments := []time.Time{{}}
	epochs := map[int64]bool{}

	for i := range o.pieces {
		if e := &o.pieces[i].first; e.kind() != chain.Log && !epochs[e.epoch] {
			epochs[e.epoch] = true
			moments = append(moments, momentBefore(e))
		}
	}

	history := o.chainArchive()
	database := o.pieces[0].set.Database

	// The moment before a term's first full backup lies in a hole until a log backup covers it, or for good.
	for _, w := range chain.Windows(history, database) {
		if w.From.Before(w.Until) {
			moments = append(moments, w.Until)
		}
	}

	for _, at := range moments {
		// A moment without a plan is not called restorable.
		if plan, err := chain.Plan(history, database, at, nil); err == nil {
			s.uses.bypassBetween(plan.Steps[0].Set.Finish, at)
		}
	}

	return nil
}

// bypassBetween marks as bypassed the full backups that finished after one moment, and not after until. A zero until is
// no limit.
func (u *CertificateUses) bypassBetween(after, until time.Time) {
	for i := range u.fulls {
		finish := u.fulls[i].finishTime()
		if finish.After(after) && (until.IsZero() || !finish.After(until)) {
			u.fulls[i].bypassed = true
		}
	}
}

// certificateSearch is the state of one call of [Archive.CertificateUses].
type certificateSearch struct {
	*reader
	uses CertificateUses
}

// addDataBackups records the certificates of a folder's data backups. It reads the manifest of each full backup, and
// only as many of the differentials as addChanges needs.
func (s *certificateSearch) addDataBackups(ctx context.Context, folder string) error {
	data, err := s.listDataBackups(ctx, folder)
	if err != nil {
		return err
	}

	var differentials []entry

	for _, e := range data {
		switch {
		case e.hasFlag(flagDamaged):
		case e.kind() == chain.Differential:
			differentials = append(differentials, e)
			s.uses.addOutlinedSet(outlinedSet{nameFacts: e.nameFacts}, momentBefore(&e))
		default:
			full, err := s.readVerifiedManifest(ctx, &e)
			if _, err := s.addManifest(&e, full, err, momentBefore(&e)); err != nil {
				return err
			}
		}
	}

	return s.addChanges(ctx, differentials, 0, len(differentials)-1)
}

// addLogs records the certificates of a folder's log backups. It searches them in batches that overlap, so that a
// change between two batches is found too.
func (s *certificateSearch) addLogs(ctx context.Context, folder string) error {
	var logs []entry

	for e, err := range s.listEntries(ctx, folder, chain.Log, "") {
		if err != nil {
			return err
		}

		logs = append(logs, e)
		if len(logs) <= logsPerSearch {
			continue
		}

		if err := s.addChanges(ctx, logs, 0, len(logs)-2); err != nil {
			return err
		}

		logs = slices.Clone(logs[len(logs)-2:])
	}

	return s.addChanges(ctx, logs, 0, len(logs)-1)
}

// addChanges finds, by bisection, where the certificates change among sets[low] to sets[high], which are
// of one kind. It can miss a certificate that was replaced by its own predecessor, but the full backup
// after a rotation shows that one.
func (s *certificateSearch) addChanges(ctx context.Context, sets []entry, low, high int) error {
	if high < low {
		return nil
	}

	atLow, err := s.addSet(ctx, sets, low)
	if err != nil {
		return err
	}

	atHigh, err := s.addSet(ctx, sets, high)
	if err != nil || high-low < 2 || slices.Equal(atLow, atHigh) {
		return err
	}

	middle := (low + high) / 2
	if err := s.addChanges(ctx, sets, low, middle); err != nil {
		return err
	}

	return s.addChanges(ctx, sets, middle, high)
}

// addSet reads the manifest of sets[i], records it, and returns its certificates.
func (s *certificateSearch) addSet(ctx context.Context, sets []entry, i int) ([]string, error) {
	set := &sets[i]

	// A log backup is needed for every moment after the previous one, or after the oldest full backup if
	// it is the first.
	freeUntil := momentBefore(set)
	if set.kind() == chain.Log && i > 0 {
		freeUntil = sets[i-1].endTime()
	} else if set.kind() == chain.Log && len(s.uses.fulls) > 0 {
		freeUntil = s.uses.fulls[0].finishTime()
	}

	manifest, err := s.readManifest(ctx, set)

	return s.addManifest(set, manifest, err, freeUntil)
}

// addManifest records the result of reading a manifest, and returns its certificates. It skips a manifest that cannot
// be used, or to which the store denies access, as after the change of a KMS key.
func (s *certificateSearch) addManifest(
	set *entry,
	manifest *chain.Set,
	readErr error,
	freeUntil time.Time,
) ([]string, error) {
	if readErr != nil && store.ReasonOf(readErr) != store.ReasonDenied {
		return nil, readErr
	}

	if manifest == nil {
		return []string{"unknown"}, nil // This differs from all real certificates, so the bisection continues.
	}

	outlined := outlinedSet{nameFacts: set.nameFacts, start: manifest.Start, certificates: manifest.Certificates()}
	s.uses.addOutlinedSet(outlined, freeUntil)

	return manifest.Certificates(), nil
}

// momentBefore returns the last moment whose restore cannot use a data backup, because that had not finished yet.
func momentBefore(e *entry) time.Time { return e.finishTime().Add(-time.Millisecond) }
