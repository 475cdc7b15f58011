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

// AddCertificates looks for the certificates that the objects lack in all server sets of the archive, the newest
// first. It passes over sets that are damaged or that the key does not open. Without a key it does nothing.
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
		if err != nil && !concernsOneSet(err) {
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

// concernsOneSet reports whether the other sets can be read after this error of [readSet].
func concernsOneSet(err error) bool {
	_, refused := errors.AsType[*Refusal](err)
	_, unusable := errors.AsType[*archive.Problem](err)

	return refused || unusable || errors.Is(err, serverset.ErrDamaged)
}

// findCertificates adds the certificates that the planned backups need to the objects, and refuses the plan if one
// cannot be had. Without the recovery key, the plan has a note instead.
func (p *planner) findCertificates(ctx context.Context, found []*candidate) error {
	if p.request.Key == nil {
		return nil
	}

	for _, c := range found {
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

	for _, c := range found {
		for _, thumbprint := range c.certificates {
			available := p.objects.hasCertificate(thumbprint) || containsThumbprint(p.request.Held, thumbprint)
			if c.Failure == "" && !available {
				return p.refuseCertificate(ctx, c.Name, thumbprint)
			}
		}
	}

	return nil
}

// earlierCertificates returns all that the backups of a database with TDE have used. After a rotation, a backup can
// contain log that needs the certificate from before, although its manifest names only the new one.
func (p *planner) earlierCertificates(ctx context.Context, c *candidate) ([]string, error) {
	if !c.hasTDE {
		return nil, nil
	}

	uses, err := p.archive.CertificateUses(ctx, archive.Database{Name: c.Name, Family: c.Family, Server: c.Server})

	return uses.Thumbprints(), err
}

func (p *planner) refuseCertificate(ctx context.Context, database, thumbprint string) error {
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
