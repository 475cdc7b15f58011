package serverplan

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
)

// AddCertificates adds the certificates with the given thumbprints to o, if it lacks them. It searches all of the
// archive's records of server objects, the newest first, and skips those that are damaged or that the recovery key does
// not open. Without a key it does nothing.
func (o *Objects) AddCertificates(
	ctx context.Context, a *archive.Archive, key serverset.Key, thumbprints []string,
) error {
	lacking := slices.DeleteFunc(slices.Clone(thumbprints), o.hasCertificate)
	if key == nil || len(lacking) == 0 {
		return nil
	}

	sets, err := a.ServerObjects(ctx)
	if err != nil {
		return err
	}

	for _, set := range slices.Backward(sets) {
		other, err := readSet(ctx, a, set, key)
		if err != nil && !affectsOnlyOneSet(err) {
			return err
		}

		for _, certificate := range other.Secrets.Certificates {
			if containsThumbprint(lacking, certificate.Thumbprint) {
				o.Secrets.Certificates = append(o.Secrets.Certificates, certificate)
			}
		}

		lacking = slices.DeleteFunc(lacking, o.hasCertificate)
		if len(lacking) == 0 {
			break
		}
	}

	return nil
}

func (o *Objects) hasCertificate(thumbprint string) bool {
	return slices.ContainsFunc(o.Secrets.Certificates, func(c serverset.Certificate) bool {
		return strings.EqualFold(c.Thumbprint, thumbprint)
	})
}

func containsThumbprint(thumbprints []string, wanted string) bool {
	return slices.ContainsFunc(thumbprints, func(thumbprint string) bool {
		return strings.EqualFold(thumbprint, wanted)
	})
}

// affectsOnlyOneSet reports whether an error from reading a server set is specific to that set, such as damage or a
// wrong key. The other sets may then still be readable.
func affectsOnlyOneSet(err error) bool {
	_, refused := errors.AsType[*Refusal](err)
	_, unusable := errors.AsType[*archive.Problem](err)

	return refused || unusable
}

// loadNeededCertificates adds the certificates that the planned backups need to the objects, and refuses the plan if
// one cannot be had. Without the recovery key it does nothing; prependSummaryNotes then warns of the encrypted
// databases.
func (p *planner) loadNeededCertificates(ctx context.Context, candidates []*candidate) error {
	if p.request.Key == nil {
		return nil
	}

	for _, c := range candidates {
		earlier, err := p.earlierCertificates(ctx, c)
		if err != nil {
			return err
		}

		p.Certificates = append(p.Certificates, slices.Concat(c.certificates, earlier)...)
	}

	slices.Sort(p.Certificates)
	p.Certificates = slices.Compact(p.Certificates)

	if err := p.objects.AddCertificates(ctx, p.archive, p.request.Key, p.Certificates); err != nil {
		return err
	}

	for _, c := range candidates {
		for _, thumbprint := range c.certificates {
			available := p.objects.hasCertificate(thumbprint) ||
				containsThumbprint(p.request.ExistingCertificates, thumbprint)
			if c.Failure == "" && !available {
				return p.explainMissingCertificate(ctx, c.Name, thumbprint)
			}
		}
	}

	return nil
}

// earlierCertificates returns the thumbprints of all certificates that the backups of a database with TDE have ever
// used. After a rotation, a backup can contain log that needs the previous certificate, although its manifest names
// only the new one.
func (p *planner) earlierCertificates(ctx context.Context, c *candidate) ([]string, error) {
	if !c.hasTDE {
		return nil, nil
	}

	uses, err := p.archive.CertificateUses(ctx, archive.Database{Name: c.Name, Family: c.Family, Server: c.Server})

	return uses.Thumbprints(), err
}

// explainMissingCertificate returns the refusal for a database whose backups need a certificate that is not available.
// If the archive has the certificate for another recovery key, the remedy names that key.
func (p *planner) explainMissingCertificate(ctx context.Context, database, thumbprint string) error {
	saved, err := p.archive.SavedCertificates(ctx, archive.SavedCertificates{})
	if err != nil {
		return err
	}

	need := fmt.Sprintf("the backups of %s need the certificate 0x%s", database, thumbprint)

	if recipient := saved.Recipient(thumbprint); recipient != "" {
		return newRefusal(backup.ObstacleKey, need+", which archive "+p.Archive+" has only for another recovery key",
			"give both keys, one on each line; the public half of the other one is "+recipient)
	}

	return newRefusal(backup.ObstacleCertificate, need+", and the recovery key finds it nowhere in archive "+p.Archive,
		"choose another time, or name only the other databases. If you have a copy of the certificate, "+
			"create the server from a manifest, and then the certificate in its master")
}
