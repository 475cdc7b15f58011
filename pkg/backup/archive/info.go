package archive

import (
	"context"
	"errors"
	"regexp"
	"strings"
)

var ownerPattern = regexp.MustCompile(`^[a-z0-9-]+/[a-z0-9.-]+$`)

// readInfo reads archive.json. Without a checksum, it checks that the document is plausible, because a recovery chooses
// among archives by it. If the object is missing, damaged or of a newer format, the error is a [*Problem].
func (a *Archive) readInfo(ctx context.Context) (Info, error) {
	content, err := a.store.Get(ctx, a.Key(infoKey), maxInfoBytes)
	if err != nil {
		return Info{}, a.asProblemOfObject(infoKey, err)
	}

	info, err := decodeJSON[Info](a, infoKey, content)
	if _, _, hasChecksum := cutChecksum(content); err != nil || hasChecksum {
		return info, err
	}

	info.lacksChecksum = true

	switch {
	case !ownerPattern.MatchString(info.Namespace+"/"+info.Name) || info.Created.IsZero():
		return Info{}, a.newDamage(infoKey, errors.New("its namespace, name or date is missing or not possible"))
	case !strings.HasPrefix(info.ID, IDPrefix(info.Name)):
		return Info{}, a.newDamage(infoKey, errors.New("its name does not match its id"))
	}

	return info, nil
}

// LacksChecksum reports whether archive.json is of release 0.7.0 or earlier, so that damage to its namespace, its date
// or the end of a long name can go unnoticed.
func (i Info) LacksChecksum() bool { return i.lacksChecksum }
