package archive

import (
	"context"
	"slices"
)

// withoutLastCertificates returns the expired server sets that may be deleted. One stays if it is the last with a
// certificate that a backup in the archive needs. If no set names such a certificate, all stay that may have it.
func (p *pruner) withoutLastCertificates(ctx context.Context, expired []ServerObject) ([]ServerObject, error) {
	if len(expired) == 0 {
		return nil, nil
	}

	saved, err := p.SavedCertificates(ctx, SavedCertificates{})
	if err != nil || !saved.Any() {
		return expired, err
	}

	needed, err := p.neededCertificates(ctx)
	if err != nil {
		return nil, err
	}

	stays := map[string]bool{}

	for _, thumbprint := range needed {
		if newest := saved.newestWith(thumbprint); newest.key != "" {
			stays[newest.key] = true
			continue
		}

		for _, set := range saved.sets {
			stays[set.key] = stays[set.key] || set.undisclosed
		}
	}

	return slices.DeleteFunc(expired, func(o ServerObject) bool { return stays[o.Key] }), nil
}

// neededCertificates returns the thumbprints of the certificates that the backups in the archive need.
func (a *Archive) neededCertificates(ctx context.Context) ([]string, error) {
	folders, err := a.listFolders(ctx, setsFolder)
	if err != nil {
		return nil, err
	}

	var needed []string

	for _, folder := range folders {
		uses, err := a.certificateUses(ctx, folder)
		if err != nil {
			return nil, err
		}

		needed = append(needed, uses.Thumbprints()...)
	}

	slices.Sort(needed)

	return slices.Compact(needed), nil
}
