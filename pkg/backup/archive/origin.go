package archive

import (
	"context"
	"errors"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
)

// originDocument is origin.json. It is apart from archive.json, because a person can confirm an empty start long after
// the archive has begun, and no object is overwritten.
type originDocument struct {
	FormatVersion int           `json:"formatVersion"`
	Origin        backup.Origin `json:"origin"`
}

// Origin returns how the archive's server began. It is empty if the archive does not say, or says it illegibly.
func (a *Archive) Origin(ctx context.Context) (backup.Origin, error) {
	document, err := getJSON[originDocument](ctx, a, originKey, maxInfoBytes)
	if _, isOfObject := errors.AsType[*Problem](err); isOfObject {
		return "", nil
	}

	known := []backup.Origin{backup.OriginRestore, backup.OriginSameDatabases, backup.OriginEmpty}
	if !slices.Contains(known, document.Origin) {
		return "", err
	}

	return document.Origin, nil
}

// PutOrigin records how the archive's server began, unless the archive has such a record.
func (a *Archive) PutOrigin(ctx context.Context, origin backup.Origin) error {
	err := putJSON(ctx, a, originKey, maxInfoBytes, originDocument{FormatVersion: FormatVersion, Origin: origin})
	if errors.Is(err, ErrExists) {
		return nil
	}

	return err
}
