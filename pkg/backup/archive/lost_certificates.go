package archive

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
)

// CutLostCertificates takes the moments out of a timeline whose backups need a certificate that no server set has.
// It returns one problem for each such certificate of each database.
func (a *Archive) CutLostCertificates(ctx context.Context, timeline *backup.Timeline) ([]*Problem, error) {
	saved, err := a.SavedCertificates(ctx, SavedCertificates{})
	if err != nil {
		return nil, err
	}

	return a.cutLostCertificates(ctx, timeline, saved)
}

func (a *Archive) cutLostCertificates(
	ctx context.Context, timeline *backup.Timeline, saved SavedCertificates,
) ([]*Problem, error) {
	var problems []*Problem

	for i := range timeline.Databases {
		d := &timeline.Databases[i]
		folder := Database{Name: d.Name, Family: d.Family, Server: d.Replica}.Folder()

		uses, err := a.certificateUses(ctx, folder)
		if err != nil {
			return nil, err
		}

		for _, thumbprint := range uses.Thumbprints() {
			if !saved.Lacks(thumbprint) {
				continue
			}

			freeFrom, _ := uses.FreeFrom(thumbprint)
			d.Windows = withoutTime(d.Windows, uses.byThumbprint[thumbprint].freeUntil, freeFrom)
			problems = append(problems, a.problem(setsFolder+folder, lostCertificateError(d.Name, thumbprint)))
		}
	}

	return problems, nil
}

func lostCertificateError(database, thumbprint string) error {
	return fmt.Errorf("backups of %s need the certificate 0x%s, which the archive does not have", database, thumbprint)
}

// withoutTime returns the windows without the time between two moments. A zero end means all later time.
func withoutTime(windows []backup.Window, after, before time.Time) []backup.Window {
	left := []backup.Window{}

	for _, w := range windows {
		if !w.From.After(after) {
			until := slices.MinFunc([]time.Time{w.Until, after}, time.Time.Compare)
			left = append(left, backup.Window{From: w.From, Until: until, Abandoned: w.Abandoned})
		}

		if !before.IsZero() && !w.Until.Before(before) {
			left = append(left, backup.Window{From: later(w.From, before), Until: w.Until, Abandoned: w.Abandoned})
		}
	}

	return left
}

// verifyNamedCertificates returns a [*NamedError] if a named backup needs a certificate that no server set has.
func (a *Archive) verifyNamedCertificates(ctx context.Context, n Named, saved SavedCertificates) error {
	r := a.reader()

	for i := range n.Sets {
		manifest, err := r.manifest(ctx, &n.Sets[i].entry)
		if err != nil {
			return err
		}
		if manifest == nil {
			continue
		}

		needed := manifest.Certificates()
		if lost := slices.IndexFunc(needed, saved.Lacks); lost >= 0 {
			message := lostCertificateError(manifest.Database, needed[lost]).Error()
			return &NamedError{backup.Obstacle{Reason: backup.ObstacleCertificate, Message: message}}
		}
	}

	return nil
}
