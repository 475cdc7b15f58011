package archive

import (
	"context"
	"slices"
)

// withoutLastCertificateCopies returns those of the expired server sets that may be deleted. A server set is a saved
// copy of logins, jobs and certificates. It must stay if it has the newest copy of a certificate that some backup still
// needs.
func (p *pruner) withoutLastCertificateCopies(ctx context.Context, expired []ServerObject) ([]ServerObject, error) {
	if len(expired) == 0 {
		return nil, nil
	}

	saved, err := p.SavedCertificates(ctx, SavedCertificates{})
	if err != nil || !saved.MayHaveAny() {
		return expired, err
	}

	needed, err := p.neededCertificates(ctx)
	if err != nil {
		return nil, err
	}

	stays := map[string]bool{}

	for _, thumbprint := range needed {
		if newest := saved.newestSetWith(thumbprint); newest.key != "" {
			stays[newest.key] = true
			continue
		}

		// No set names this certificate, so keep all that may have it.
		for _, set := range saved.sets {
			stays[set.key] = stays[set.key] || set.mayHaveUnlisted
		}
	}

	return slices.DeleteFunc(expired, func(object ServerObject) bool { return stays[object.Key] }), nil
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
