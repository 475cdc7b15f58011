//go:build linux && !race

package instance

import (
	"bytes"
	"encoding/json"
	"hash/crc32"
	"maps"
	"math/rand/v2"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// This file finds the kinds of objects in a store, and harms them.

const (
	harmDeleted = "deleted"
	harmEmptied = "emptied"
	harmFlipped = "flipped"
	harmCold    = "cold"
)

// storeHarm is one harm to one object. The zero value harms nothing.
type storeHarm struct {
	// title is KIND/POSITION/HOW. It is the same in each run, while the key need not be.
	title string
	store.Object
	how string
	// member is that of a JSON document whose value gets the flipped bit, so that the document stays valid.
	member string
}

var (
	wordOfKey      = regexp.MustCompile(`[A-Za-z0-9]+`)
	variableWord   = regexp.MustCompile(`[0-9]|^.{8,}$`)
	variableWords  = regexp.MustCompile(`#([-_.]+#)*[-_]*`)
	systemDatabase = regexp.MustCompile(`/(master|model|msdb)-`)
	// stemOfBackup is the part of a name that a manifest shares with its file. The backup's ID is its submatch.
	stemOfBackup = regexp.MustCompile(`\d{8}T[\d.]+Z_([a-z0-9]+)_\d+`)
)

// kindOfKey returns a key with X in the place of its times, numbers and hashes, and without slashes.
func kindOfKey(key string) string {
	archiveID, rest, _ := strings.Cut(systemDatabase.ReplaceAllString(key, "/system-"), "/")
	extension := path.Ext(rest)

	shape := wordOfKey.ReplaceAllStringFunc(strings.TrimSuffix(rest, extension), func(word string) string {
		isFolder := strings.Contains("/"+rest, "/"+word+"/") && !strings.ContainsAny(word, "0123456789")
		if variableWord.MatchString(word) && !isFolder {
			return "#"
		}

		return word
	})
	shape = strings.ReplaceAll(variableWords.ReplaceAllString(shape, "X"), "/", ",")

	return map[string]string{olderArchive: "older,", newerArchive: "newer,"}[archiveID] + shape + extension
}

// listHarms returns each harm to the oldest, a middle and the newest object of each kind that a store has.
func listHarms(t *testing.T, s *storetest.Memory) (harms []storeHarm) {
	t.Helper()

	byKind := map[string][]store.Object{}

	for object, err := range s.List(t.Context(), store.Query{}) {
		if err != nil {
			t.Fatal(err)
		}

		byKind[kindOfKey(object.Key)] = append(byKind[kindOfKey(object.Key)], object)
	}

	for _, kind := range slices.Sorted(maps.Keys(byKind)) {
		objects := byKind[kind]
		slices.SortStableFunc(objects, func(a, b store.Object) int { return a.Modified.Compare(b.Modified) })

		positions := []string{"newest", "oldest", "middle"}[:min(3, len(objects))]
		indexes := []int{len(objects) - 1, 0, len(objects) / 2}

		for i, position := range positions {
			object := objects[indexes[i]]
			title := kind + "/" + position + "/"

			for _, how := range []string{harmDeleted, harmEmptied, harmFlipped, harmCold} {
				harms = append(harms, storeHarm{title: title + how, Object: object, how: how})
			}

			content, _ := s.Peek(object.Key)
			for _, member := range membersToFlip(content, title) {
				harms = append(harms,
					storeHarm{title: title + "flipped-" + member, Object: object, how: harmFlipped, member: member})
			}
		}
	}

	return harms
}

func findHarm(t *testing.T, harms []storeHarm, title string) storeHarm {
	t.Helper()

	i := slices.IndexFunc(harms, func(h storeHarm) bool { return h.title == title })
	if i < 0 {
		t.Fatal("this run of the history has no object for " + title)
	}

	return harms[i]
}

func randomOf(title string) *rand.Rand {
	return rand.New(rand.NewPCG(uint64(crc32.ChecksumIEEE([]byte(title))), 0)) //nolint:gosec // a seeded choice
}

// membersToFlip returns all members of a short JSON document, and two of a long one. A long run takes all.
func membersToFlip(content []byte, title string) []string {
	const membersOfShortDocument = 8

	var members map[string]json.RawMessage
	if json.Unmarshal(content, &members) != nil {
		return nil
	}

	// No flipped bit leaves true or false valid.
	maps.DeleteFunc(
		members,
		func(_ string, value json.RawMessage) bool { return !bytes.ContainsAny(value, `"0123456789`) },
	)

	names := slices.Sorted(maps.Keys(members))
	if len(names) <= membersOfShortDocument {
		return names
	}

	randomOf(title).Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })

	return names[:long.Pick(2, len(names))]
}

func (h storeHarm) apply(s *storetest.Memory) {
	content, exists := s.Peek(h.Key)

	switch {
	case !exists:
	case h.how == harmDeleted:
		s.Remove(h.Key)
	case h.how == harmEmptied:
		s.Poke(h.Key, nil)
	case h.how == harmFlipped:
		s.Poke(h.Key, h.flipBit(content))
	case h.how == harmCold:
		var isRewritten atomic.Bool

		s.SetFaults(storetest.Faults{
			Cold: func(key string) bool { return key == h.Key && !isRewritten.Load() },
			Before: func(op storetest.Op, key string) error {
				if op == storetest.OpPut && key == h.Key {
					isRewritten.Store(true)
				}

				return nil
			},
		})
	}
}

// flipBit leaves a JSON document valid only if the harm names a member.
func (h storeHarm) flipBit(content []byte) []byte {
	start, length := 0, len(content)

	if h.member != "" {
		var members map[string]json.RawMessage

		_ = json.Unmarshal(content, &members) // listHarms has read it
		label := `"` + h.member + `":`
		start = bytes.Index(content, append([]byte(label), members[h.member]...)) + len(label)
		length = len(members[h.member])
	}

	for random := randomOf(h.title); ; {
		flipped := bytes.Clone(content)
		flipped[start+random.IntN(length)] ^= 1 << random.IntN(7)

		if json.Valid(flipped) == (h.member != "") {
			return flipped
		}
	}
}

func (h storeHarm) archiveID() string {
	if strings.HasPrefix(h.Key, olderArchive) {
		return olderArchive
	}

	return newerArchive
}

// backupID returns the ID of the backup whose file or manifest is harmed, or "".
func (h storeHarm) backupID() string {
	if match := stemOfBackup.FindStringSubmatch(h.Key); match != nil && !strings.Contains(h.Key, "/terms/") {
		return match[1]
	}

	return ""
}

// isNamedIn reports whether a text names the object. The file of a backup and its manifest stand for each other.
func (h storeHarm) isNamedIn(text string) bool {
	if h.backupID() != "" {
		return strings.Contains(text, stemOfBackup.FindString(h.Key))
	}

	_, keyInArchive, _ := strings.Cut(h.Key, "/")

	return h.Key != "" && strings.Contains(text, keyInArchive)
}

// showsOnlyInDownload reports whether the harm is a difference between a backup file and its checksum.
func (h storeHarm) showsOnlyInDownload() bool {
	return h.how == harmFlipped && h.backupID() != "" && path.Ext(h.Key) != ".json"
}
