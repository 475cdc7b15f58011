package archive

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// entry is what the name of a manifest says about its set.
type entry struct {
	key, folder, stem string
	nameFacts
}

// nameFacts are the fields of a name. GUIDs and the run are tags.
type nameFacts struct {
	end, finish int64 // Unix milliseconds
	id          string
	epoch       int64
	// flags is the letter of the kind, and those of the other flags that are set.
	flags             string
	firstLSN, lastLSN chain.LSN
	fork, run         string
	// utcOffset is that of the writer's clock, in minutes.
	utcOffset, bytes int64
	guid, baseGUID   string
}

const (
	flagCopyOnly = "c"
	flagDamaged  = "x"
	flagSimple   = "s"
	// flagUnusual says that the name is not enough to place the set in a chain.
	flagUnusual = "u"
)

var kindsByLetter = map[string]chain.Kind{"F": chain.Full, "D": chain.Differential, "L": chain.Log}

func (f *nameFacts) kind() chain.Kind         { return kindsByLetter[f.flags[:1]] }
func (f *nameFacts) hasFlag(flag string) bool { return strings.Contains(f.flags, flag) }
func (f *nameFacts) endTime() time.Time       { return time.UnixMilli(f.end).UTC() }
func (f *nameFacts) finishTime() time.Time {
	return time.UnixMilli(f.finish).UTC()
}

func kindFolder(folder string, kind chain.Kind) string {
	if kind == chain.Log {
		return setsFolder + folder + "/l/"
	}

	return setsFolder + folder + "/d/"
}

// entryOf names the manifest of a set that is normal and valid.
func entryOf(s *chain.Set) entry {
	f := nameFacts{
		end:       s.End.UnixMilli(),
		finish:    s.Finish.UnixMilli(),
		id:        s.ID,
		epoch:     s.Epoch,
		flags:     string(s.Kind[:1]),
		firstLSN:  s.FirstLSN,
		lastLSN:   s.LastLSN,
		fork:      tagOf(s.LastFork),
		run:       tagOf(s.Run),
		utcOffset: utcOffsetOf(s),
		bytes:     s.Bytes(),
	}
	if s.Kind != chain.Log {
		f.guid, f.baseGUID = tagOf(s.SetGUID), tagOf(s.BaseGUID)
	}

	flag := func(letter string, set bool) {
		if set {
			f.flags += letter
		}
	}
	flag(flagCopyOnly, s.CopyOnly)
	flag(flagDamaged, s.Damaged)
	flag(flagSimple, s.RecoveryModel == chain.Simple)
	flag(flagUnusual,
		s.BulkLogged || tagOf(s.FirstFork) != f.fork || (s.Epoch != 0 && s.TermSince.IsZero()) || !s.Quiet.Until.IsZero())
	e := entry{folder: DatabaseOf(*s).Folder(), stem: stemOf(s), nameFacts: f}
	e.key = fmt.Sprintf("%s%s_%s_%s_%s_%s_%s_%d_%d_%d_%s_%s.json", kindFolder(e.folder, s.Kind), e.stem, f.flags,
		f.firstLSN, f.lastLSN,
		f.fork, f.run, f.finish-f.end, f.utcOffset, f.bytes, f.guid, f.baseGUID)

	return e
}

// zones caches time zones by name: loading one parses a file.
var zones sync.Map

func utcOffsetOf(s *chain.Set) int64 {
	if s.UTCOffset != nil {
		return int64(*s.UTCOffset)
	}

	return zoneOffset(s.Zone, s.Finish)
}

func zoneOffset(name string, at time.Time) int64 {
	cached, _ := zones.Load(name)
	zone, ok := cached.(*time.Location)
	if !ok {
		var err error
		if zone, err = time.LoadLocation(name); err != nil {
			return 0
		}

		zones.Store(name, zone)
	}

	_, seconds := at.In(zone).Zone()

	return int64(seconds / 60)
}

var errUnknownNameForm = errors.New("its name does not have the form that this release writes")

const nameFields = 13

// parseEntry reads the key of a manifest. It ignores fields and flags that a later release adds.
func parseEntry(key string) (entry, error) {
	folder, rest, _ := strings.Cut(strings.TrimPrefix(key, setsFolder), "/")
	sub, name, _ := strings.Cut(rest, "/")

	name, isJSON := strings.CutSuffix(name, ".json")
	p := strings.SplitN(name, "_", nameFields+1)
	if !isJSON || len(p) < nameFields || p[3] == "" {
		return entry{}, errUnknownNameForm
	}

	e := entry{key: key, folder: folder, stem: name[:len(p[0])+len(p[1])+len(p[2])+2]}
	ok := true
	number := func(text string) int64 {
		n, err := strconv.ParseInt(text, 10, 64)
		ok = ok && err == nil

		return n
	}
	lsn := func(text string) chain.LSN {
		l, err := chain.ParseLSN(text)
		ok = ok && err == nil

		return l
	}
	end, err := time.Parse(timeLayout, p[0])

	e.nameFacts = nameFacts{
		end:       end.UnixMilli(),
		finish:    end.UnixMilli() + number(p[8]),
		id:        p[1],
		epoch:     number(p[2]),
		flags:     p[3],
		firstLSN:  lsn(p[4]),
		lastLSN:   lsn(p[5]),
		fork:      p[6],
		run:       p[7],
		utcOffset: number(p[9]),
		bytes:     number(p[10]),
		guid:      p[11],
		baseGUID:  p[12],
	}
	inPlace := (sub == "l" && e.kind() == chain.Log) || (sub == "d" && e.kind() != chain.Log && e.kind() != "")
	if err != nil || !ok || !inPlace || !setID.MatchString(e.id) || e.finish < e.end || e.epoch < 0 || e.bytes < 0 ||
		e.bytes > maxSetBytes || e.lastLSN.Less(e.firstLSN) {
		return entry{}, errUnknownNameForm
	}

	return e, nil
}

// outlineSet returns the set as far as its name shows it. The database, the zone and the term are those of like.
func (e *entry) outlineSet(like *chain.Set) chain.Set {
	s := chain.Set{
		ID:            e.id,
		Kind:          e.kind(),
		Database:      like.Database,
		Family:        like.Family,
		Server:        like.Server,
		SetGUID:       e.guid,
		BaseGUID:      e.baseGUID,
		FirstLSN:      e.firstLSN,
		LastLSN:       e.lastLSN,
		FirstFork:     e.fork,
		LastFork:      e.fork,
		End:           e.endTime(),
		Finish:        e.finishTime(),
		Zone:          like.Zone,
		Epoch:         e.epoch,
		PreviousEpoch: like.PreviousEpoch,
		TermSince:     like.TermSince,
		TermStartLSN:  like.TermStartLSN,
		TermForced:    like.TermForced,
		Replica:       like.Replica,
		CopyOnly:      e.hasFlag(flagCopyOnly),
		Damaged:       e.hasFlag(flagDamaged),
	}
	if like.UTCOffset != nil {
		s.UTCOffset = new(int(e.utcOffset))
	}

	if e.hasFlag(flagSimple) {
		s.RecoveryModel = chain.Simple
	}

	return s
}

// withTags returns a set with tags for GUIDs, so that it compares with outlines.
func withTags(s chain.Set) chain.Set {
	s.SetGUID, s.BaseGUID, s.FirstFork, s.LastFork = tagOf(s.SetGUID), tagOf(s.BaseGUID), tagOf(s.FirstFork), tagOf(s.LastFork)
	s.TermFork, s.Quiet.Fork = tagOf(s.TermFork), tagOf(s.Quiet.Fork)

	return s
}
