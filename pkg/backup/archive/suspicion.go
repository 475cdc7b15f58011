package archive

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// A secondary can get damaged downloads of a whole file, as behind a faulty proxy. If its word counted, it could take
// every backup from all readers. So it only writes a note with suspectTag, and the primary checks the files itself.

// reportSuspicions writes a note with suspectTag for each new finding, and forgets that finding.
func (a *Archive) reportSuspicions(ctx context.Context, findings *Findings) error {
	for _, key := range findings.unwrittenBelow(a.Key(damageFolder)) {
		set, _ := parseNoteKey(strings.TrimPrefix(key, a.Key("")))
		if err := a.putOnce(ctx, set.noteKey(suspectTag), []byte(noteText)); !isStored(err) {
			return err
		}

		findings.forget(key)
	}

	return nil
}

// checkSuspectedSet downloads the files of a set, and adds those without their checksum to the findings.
func (a *Archive) checkSuspectedSet(ctx context.Context, listed *listedSet, findings *Findings) error {
	set, err := a.readSet(ctx, listed)
	if err != nil {
		return err
	}

	for _, file := range set.Files {
		file.Key = a.Key(file.Key)

		// The object is described first, so that one which is replaced meanwhile is not condemned.
		stored, err := a.store.Stat(ctx, file.Key)
		if err != nil {
			return err
		}

		sum := sha256.New()

		_, err = a.store.Download(ctx, file.Key, sum, nil)
		if err != nil && store.ReasonOf(err) != store.ReasonDamaged {
			return err
		}

		if err != nil || (file.SHA256 != "" && hex.EncodeToString(sum.Sum(nil)) != file.SHA256) {
			findings.AddFile(file, stored)
		}
	}

	return nil
}
