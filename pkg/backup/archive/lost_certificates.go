package archive

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
)

// obtainableCertificates is what is known about the places from which a restore can get a certificate.
type obtainableCertificates struct {
	saved SavedCertificates
	// droppedByServer has the thumbprints of those that the server is known to lack.
	droppedByServer []string
}

// whyLost returns an error if a certificate that a database's backups need cannot be had, and otherwise nil. It is lost
// if the archive is proven to lack it. It also counts as lost if the server has dropped it, and the archive is not
// known to have it.
func (c obtainableCertificates) whyLost(database, thumbprint string) error {
	const needs = "backups of %s need the certificate 0x%s, which "

	switch {
	case c.saved.Lacks(thumbprint):
		return fmt.Errorf(needs+"the archive does not have", database, thumbprint)
	case slices.Contains(c.droppedByServer, thumbprint) && c.saved.newestSetWith(thumbprint).key == "":
		return fmt.Errorf(needs+"the server lacks and the archive is not known to have", database, thumbprint)
	}

	return nil
}

// CutLostCertificates removes from a timeline the times whose backups need a certificate that the archive does not
// have. It returns one problem for each such certificate of each database.
func (a *Archive) CutLostCertificates(ctx context.Context, timeline *backup.Timeline) ([]*Problem, error) {
	saved, err := a.SavedCertificates(ctx, SavedCertificates{})
	if err != nil {
		return nil, err
	}

	return a.cutLostCertificates(ctx, timeline, obtainableCertificates{saved: saved})
}

// cutLostCertificates removes from a timeline the times that cannot be restored, because their backups need a
// certificate that is lost. It returns one problem for each such certificate of each database.
func (a *Archive) cutLostCertificates(
	ctx context.Context, timeline *backup.Timeline, certificates obtainableCertificates,
) ([]*Problem, error) {
	var problems []*Problem

	for i := range timeline.Databases {
		database := &timeline.Databases[i]
		folder := Database{Name: database.Name, Family: database.Family, Server: database.Replica}.Folder()

		uses, err := a.certificateUses(ctx, folder)
		if err != nil {
			return nil, err
		}

		for _, thumbprint := range uses.Thumbprints() {
			lost := certificates.whyLost(database.Name, thumbprint)
			if lost == nil {
				continue
			}

			// The time is zero if the newest backups still need the certificate.
			unneededFrom, _ := uses.UnneededFrom(thumbprint)
			database.Windows = withoutPeriod(
				database.Windows, uses.byThumbprint[thumbprint].unneededUntil, unneededFrom,
			)
			problems = append(problems, a.newProblem(setsFolder+folder, lost))
		}
	}

	return problems, nil
}

// withoutPeriod cuts a period out of restorable windows, which can split a window in two. The two ends of the period
// stay restorable. A zero periodEnd cuts off all later time.
func withoutPeriod(windows []backup.Window, periodStart, periodEnd time.Time) []backup.Window {
	remaining := []backup.Window{}

	for _, window := range windows {
		if !window.From.After(periodStart) {
			earlierPart := window
			earlierPart.Until = slices.MinFunc([]time.Time{window.Until, periodStart}, time.Time.Compare)
			remaining = append(remaining, earlierPart)
		}

		if !periodEnd.IsZero() && !window.Until.Before(periodEnd) {
			window.From = laterOf(window.From, periodEnd)
			remaining = append(remaining, window)
		}
	}

	return remaining
}

// verifyNamedCertificates returns a [*NamedError] if a named backup needs a certificate that is lost.
func (a *Archive) verifyNamedCertificates(ctx context.Context, named Named, certificates obtainableCertificates) error {
	r := a.newReader()

	for i := range named.Sets {
		manifest, err := r.readManifest(ctx, &named.Sets[i].entry)
		if err != nil {
			return err
		}

		if manifest == nil {
			continue
		}

		for _, thumbprint := range manifest.Certificates() {
			if lost := certificates.whyLost(manifest.Database, thumbprint); lost != nil {
				return &NamedError{backup.Obstacle{Reason: backup.ObstacleCertificate, Message: lost.Error()}}
			}
		}
	}

	return nil
}
