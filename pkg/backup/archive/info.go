package archive

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"
)

var ownerPattern = regexp.MustCompile(`^[a-z0-9-]+/[a-z0-9.-]+$`)

// infoMembers is [Info] without its JSON methods.
type infoMembers Info

// infoDocument is archive.json. Its checksum covers the members by which a recovery chooses among archives, because a
// changed character in one of them leaves valid JSON.
type infoDocument struct {
	infoMembers
	Checksum string `json:"checksum,omitempty"`
}

func (i Info) checksum() string {
	return shortHash(fmt.Sprintf("%s/%s/%s", i.Namespace, i.Name, formatTime(i.Created)), 8)
}

// MarshalJSON adds the checksum.
func (i Info) MarshalJSON() ([]byte, error) {
	return json.Marshal(infoDocument{infoMembers: infoMembers(i), Checksum: i.checksum()})
}

// UnmarshalJSON fails if the document has changed since it was written. Without a checksum, it can only check that the
// document is plausible, and that the archive's ID begins with the server's name.
func (i *Info) UnmarshalJSON(data []byte) error {
	var document infoDocument
	if err := json.Unmarshal(data, &document); err != nil {
		return err
	}

	info := Info(document.infoMembers)
	info.lacksChecksum = document.Checksum == ""

	switch {
	case !info.lacksChecksum:
		if document.Checksum != info.checksum() {
			return errors.New("its content does not match its checksum")
		}
	case !ownerPattern.MatchString(info.Namespace+"/"+info.Name) || info.Created.IsZero():
		return errors.New("its namespace, name or date is missing or not possible")
	case !strings.HasPrefix(info.ID, IDPrefix(info.Name)):
		return errors.New("its name does not match its id")
	}

	*i = info

	return nil
}

// LacksChecksum reports whether archive.json is of release 0.7.0 or earlier, so that damage to its namespace, its date
// or the end of a long name can go unnoticed.
func (i Info) LacksChecksum() bool { return i.lacksChecksum }
