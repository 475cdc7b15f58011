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
	// dropped has the thumbprints of those that the server is known to lack.
	dropped []string
}

// whyLost returns nil if the backups of a database can count on a certificate. A server set that does not name its
// certificates is not enough for one that the server has dropped.
func (c obtainableCertificates) whyLost(database, thumbprint string) error {
	const needs = "backups of %s need the certificate 0x%s, which "

	switch {
	case c.saved.Lacks(thumbprint):
		return fmt.Errorf(needs+"the archive does not have", database, thumbprint)
	case slices.Contains(c.dropped, thumbprint) && c.saved.newestWith(thumbprint).key == "":
		return fmt.Errorf(needs+"the server lacks and the archive is not known to have", database, thumbprint)
	}

	return nil
}

// CutLostCertificates takes the moments out of a timeline whose backups need a certificate that no server set has.
// It returns one problem for each such certificate of each database.
func (a *Archive) CutLostCertificates(ctx context.Context, timeline *backup.Timeline) ([]*Problem, error) {
	saved, err := a.SavedCertificates(ctx, SavedCertificates{})
	if err != nil {
		return nil, err
	}

	return a.cutLostCertificates(ctx, timeline, obtainableCertificates{saved: saved})
}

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

			freeFrom, _ := uses.UnneededFrom(thumbprint)
			database.Windows = withoutTime(database.Windows, uses.byThumbprint[thumbprint].freeUntil, freeFrom)
			problems = append(problems, a.newProblem(setsFolder+folder, lost))
		}
	}

	return problems, nil
}

// withoutTime returns the windows without the time between two moments. A zero end means all later time.
func withoutTime(windows []backup.Window, after, before time.Time) []backup.Window {
	left := []backup.Window{}

	for _, window := range windows {
		if !window.From.After(after) {
			start := window
			start.Until = slices.MinFunc([]time.Time{window.Until, after}, time.Time.Compare)
			left = append(left, start)
		}

		if !before.IsZero() && !window.Until.Before(before) {
			window.From = laterOf(window.From, before)
			left = append(left, window)
		}
	}

	return left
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
