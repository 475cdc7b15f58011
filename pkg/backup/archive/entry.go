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

// nameFacts are the fields of a manifest's name. The GUIDs and the run are tags.
type nameFacts struct {
	end, finish int64 // Unix milliseconds
	id          string
	epoch       int64
	// flags has the letter of the kind, followed by those of the flags that are set.
	flags             string
	firstLSN, lastLSN chain.LSN
	fork, run         string
	// utcOffset is that of the server's clock, in minutes.
	utcOffset      int64
	bytes          int64
	guid, baseGUID string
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

// kindFolder returns the prefix of a database's manifests of one kind. Full and differential backups share theirs.
func kindFolder(folder string, kind chain.Kind) string {
	if kind == chain.Log {
		return setsFolder + folder + "/l/"
	}

	return setsFolder + folder + "/d/"
}

// entryOf returns the entry, with the key of the manifest, for a set that is normalized and valid.
func entryOf(set *chain.Set) entry {
	facts := nameFacts{
		end:       set.End.UnixMilli(),
		finish:    set.Finish.UnixMilli(),
		id:        set.ID,
		epoch:     set.Epoch,
		flags:     flagsOf(set),
		firstLSN:  set.FirstLSN,
		lastLSN:   set.LastLSN,
		fork:      tagOf(set.LastFork),
		run:       tagOf(set.Run),
		utcOffset: utcOffsetOf(set),
		bytes:     set.Bytes(),
	}
	if set.Kind != chain.Log {
		facts.guid = tagOf(set.SetGUID)
		facts.baseGUID = tagOf(set.BaseGUID)
	}

	e := entry{folder: DatabaseOf(*set).Folder(), stem: stemOf(set), nameFacts: facts}
	e.key = fmt.Sprintf("%s%s_%s_%s_%s_%s_%s_%d_%d_%d_%s_%s.json",
		kindFolder(e.folder, set.Kind), e.stem, facts.flags, facts.firstLSN, facts.lastLSN, facts.fork, facts.run,
		facts.finish-facts.end, facts.utcOffset, facts.bytes, facts.guid, facts.baseGUID)

	return e
}

// flagsOf returns the letters for the name of a set's manifest: that of its kind, and those of its flags.
func flagsOf(set *chain.Set) string {
	flags := string(set.Kind[:1])
	if set.CopyOnly {
		flags += flagCopyOnly
	}

	if set.Damaged {
		flags += flagDamaged
	}

	if set.RecoveryModel == chain.Simple {
		flags += flagSimple
	}

	crossesFork := tagOf(set.FirstFork) != tagOf(set.LastFork)

	lacksTermStart := set.Epoch != 0 && set.TermSince.IsZero()
	recordsIdleTime := !set.Quiet.Until.IsZero()
	if set.BulkLogged || crossesFork || lacksTermStart || recordsIdleTime {
		flags += flagUnusual
	}

	return flags
}

// The fields of a manifest's name, which underscores separate. The first three are the stem.
const (
	fieldEnd = iota
	fieldID
	fieldEpoch
	fieldFlags
	fieldFirstLSN
	fieldLastLSN
	fieldFork
	fieldRun
	fieldMillisToFinish
	fieldUTCOffset
	fieldBytes
	fieldGUID
	fieldBaseGUID
)

// zones caches time zones by name, because loading one parses a file.
var zones sync.Map

func utcOffsetOf(s *chain.Set) int64 {
	if s.UTCOffset != nil {
		return int64(*s.UTCOffset)
	}

	return zoneOffset(s.Zone, s.Finish)
}

// zoneOffset returns the UTC offset of a named time zone at a time, in minutes. It is zero for an unknown zone.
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

const nameFields = fieldBaseGUID + 1

// parseEntry reads the key of a manifest. It ignores fields and flags that a later release adds.
func parseEntry(key string) (entry, error) {
	folder, rest, _ := strings.Cut(strings.TrimPrefix(key, setsFolder), "/")
	subfolder, name, _ := strings.Cut(rest, "/")

	name, isJSON := strings.CutSuffix(name, ".json")
	fields := strings.SplitN(name, "_", nameFields+1)
	if !isJSON || len(fields) < nameFields || fields[fieldFlags] == "" {
		return entry{}, errUnknownNameForm
	}

	end, err := time.Parse(timeLayout, fields[fieldEnd])
	allParsed := err == nil

	parseNumber := func(field int) int64 {
		number, err := strconv.ParseInt(fields[field], 10, 64)
		allParsed = allParsed && err == nil

		return number
	}
	parseLSN := func(field int) chain.LSN {
		lsn, err := chain.ParseLSN(fields[field])
		allParsed = allParsed && err == nil

		return lsn
	}

	facts := nameFacts{
		end:       end.UnixMilli(),
		finish:    end.UnixMilli() + parseNumber(fieldMillisToFinish),
		id:        fields[fieldID],
		epoch:     parseNumber(fieldEpoch),
		flags:     fields[fieldFlags],
		firstLSN:  parseLSN(fieldFirstLSN),
		lastLSN:   parseLSN(fieldLastLSN),
		fork:      fields[fieldFork],
		run:       fields[fieldRun],
		utcOffset: parseNumber(fieldUTCOffset),
		bytes:     parseNumber(fieldBytes),
		guid:      fields[fieldGUID],
		baseGUID:  fields[fieldBaseGUID],
	}
	if !allParsed || !facts.belongsIn(subfolder) || !facts.arePossible() {
		return entry{}, errUnknownNameForm
	}

	stemLength := len(fields[fieldEnd]) + len(fields[fieldID]) + len(fields[fieldEpoch]) + len("__")

	return entry{key: key, folder: folder, stem: name[:stemLength], nameFacts: facts}, nil
}

// belongsIn reports whether the set is of a known kind, whose manifests are kept in the subfolder.
func (f *nameFacts) belongsIn(subfolder string) bool {
	switch f.kind() {
	case chain.Log:
		return subfolder == "l"
	case chain.Full, chain.Differential:
		return subfolder == "d"
	default:
		return false
	}
}

// arePossible reports whether a real set can have these values.
func (f *nameFacts) arePossible() bool {
	identityIsValid := setID.MatchString(f.id) && f.epoch >= 0
	sizeIsValid := f.bytes >= 0 && f.bytes <= maxSetBytes
	endsAfterStart := f.finish >= f.end && !f.lastLSN.Less(f.firstLSN)

	return identityIsValid && sizeIsValid && endsAfterStart
}

// outlineSet returns the set as far as its name shows it, without reading its manifest. The database, the time zone and
// the term come from sample, which is the manifest of another set of the same writer.
func (e *entry) outlineSet(sample *chain.Set) chain.Set {
	set := chain.Set{
		ID:            e.id,
		Kind:          e.kind(),
		Database:      sample.Database,
		Family:        sample.Family,
		Server:        sample.Server,
		SetGUID:       e.guid,
		BaseGUID:      e.baseGUID,
		FirstLSN:      e.firstLSN,
		LastLSN:       e.lastLSN,
		FirstFork:     e.fork,
		LastFork:      e.fork,
		End:           e.endTime(),
		Finish:        e.finishTime(),
		Zone:          sample.Zone,
		Epoch:         e.epoch,
		PreviousEpoch: sample.PreviousEpoch,
		TermSince:     sample.TermSince,
		TermStartLSN:  sample.TermStartLSN,
		TermForced:    sample.TermForced,
		Replica:       sample.Replica,
		CopyOnly:      e.hasFlag(flagCopyOnly),
		Damaged:       e.hasFlag(flagDamaged),
	}
	if sample.UTCOffset != nil {
		set.UTCOffset = new(int(e.utcOffset))
	}

	if e.hasFlag(flagSimple) {
		set.RecoveryModel = chain.Simple
	}

	return set
}

// withTags returns a set with tags in place of its GUIDs, so that it can be compared with the sets of an outline.
func withTags(set chain.Set) chain.Set {
	set.SetGUID = tagOf(set.SetGUID)
	set.BaseGUID = tagOf(set.BaseGUID)
	set.FirstFork = tagOf(set.FirstFork)
	set.LastFork = tagOf(set.LastFork)
	set.TermFork = tagOf(set.TermFork)
	set.Quiet.Fork = tagOf(set.Quiet.Fork)

	return set
}
