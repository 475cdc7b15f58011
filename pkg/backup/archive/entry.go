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

// listedSet is a set as a listing shows it: what the name of its manifest says.
type listedSet struct {
	key, folder, stem string
	nameFacts
	// These say what the listing shows of the manifest itself. The date is the store's, in Unix milliseconds.
	manifestDate                    int64
	manifestIsEmpty, manifestIsCold bool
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
	// flagInterim says that a log backup needs a certificate which its neighbors may not name.
	flagInterim = "i"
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

// listedSetOf returns a set as a listing of the store shows it, including the key of its manifest. That key carries the
// facts that planning needs, so that few manifests must be read. The set must be normalized and valid.
func listedSetOf(set *chain.Set) listedSet {
	facts := nameFacts{
		end:       set.End.UnixMilli(),
		finish:    set.Finish.UnixMilli(),
		id:        set.ID,
		epoch:     set.Epoch,
		flags:     flagsOf(set),
		firstLSN:  set.FirstLSN,
		lastLSN:   set.LastLSN,
		fork:      hashTagOf(set.LastFork),
		run:       hashTagOf(set.Run),
		utcOffset: utcOffsetOf(set),
		bytes:     set.Bytes(),
	}
	if set.Kind != chain.Log {
		facts.guid = hashTagOf(set.SetGUID)
		facts.baseGUID = hashTagOf(set.BaseGUID)
	}

	listed := listedSet{folder: DatabaseOf(*set).Folder(), stem: stemOf(set), nameFacts: facts}
	listed.key = fmt.Sprintf("%s%s_%s_%s_%s_%s_%s_%d_%d_%d_%s_%s.json",
		kindFolder(listed.folder, set.Kind), listed.stem, facts.flags, facts.firstLSN, facts.lastLSN, facts.fork,
		facts.run,
		facts.finish-facts.end, facts.utcOffset, facts.bytes, facts.guid, facts.baseGUID)

	return listed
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

	// A set is unusual if its name cannot say all that a plan needs, so that its manifest must be read.
	crossesFork := hashTagOf(set.FirstFork) != hashTagOf(set.LastFork)

	lacksTermStart := set.Epoch != 0 && set.TermSince.IsZero()
	recordsIdleTime := !set.Quiet.Until.IsZero()
	if set.BulkLogged || crossesFork || lacksTermStart || recordsIdleTime {
		flags += flagUnusual
	}

	if len(set.InterimTDE) > 0 {
		flags += flagInterim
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

// utcOffsetOf returns how many minutes the server's clock was ahead of UTC when a set finished. If the set did not
// record that, the offset comes from its time zone.
func utcOffsetOf(set *chain.Set) int64 {
	if set.UTCOffset != nil {
		return int64(*set.UTCOffset)
	}

	return zoneOffset(set.Zone, set.Finish)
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

// parseManifestKey reads the facts about a set from the key of its manifest, which has the form
// catalog/FOLDER/SUBFOLDER/FIELD_FIELD_….json. It ignores fields and flags that a later release adds.
func parseManifestKey(key string) (listedSet, error) {
	folder, rest, _ := strings.Cut(strings.TrimPrefix(key, setsFolder), "/")
	subfolder, name, _ := strings.Cut(rest, "/")

	name, isJSON := strings.CutSuffix(name, ".json")
	fields := strings.SplitN(name, "_", nameFields+1)
	if !isJSON || len(fields) < nameFields || fields[fieldFlags] == "" {
		return listedSet{}, errUnknownNameForm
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
		return listedSet{}, errUnknownNameForm
	}

	stemLength := len(fields[fieldEnd]) + len(fields[fieldID]) + len(fields[fieldEpoch]) + len("__")

	return listedSet{key: key, folder: folder, stem: name[:stemLength], nameFacts: facts}, nil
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

// arePossible reports whether the values that were parsed from a manifest's name can be those of a real backup. Nothing
// in the store is trusted.
func (f *nameFacts) arePossible() bool {
	identityIsValid := setIDPattern.MatchString(f.id) && f.epoch >= 0
	sizeIsValid := f.bytes >= 0 && f.bytes <= maxSetBytes
	endsAfterStart := f.finish >= f.end && !f.lastLSN.Less(f.firstLSN)

	// The last field is where a program marks its copy of a file, as in "NAME (1).json".
	endsWithTag := strings.Trim(f.baseGUID, "0123456789abcdef") == ""

	return identityIsValid && sizeIsValid && endsAfterStart && endsWithTag
}

// outlineSet builds a set from the name of its manifest, which saves reading the manifest. The name lacks the database,
// the time zone and the term. Those are copied from sampleManifest, which the same process wrote in the same term.
func (e *listedSet) outlineSet(sampleManifest *chain.Set) chain.Set {
	set := chain.Set{
		ID:            e.id,
		Kind:          e.kind(),
		Database:      sampleManifest.Database,
		Family:        sampleManifest.Family,
		Server:        sampleManifest.Server,
		SetGUID:       e.guid,
		BaseGUID:      e.baseGUID,
		FirstLSN:      e.firstLSN,
		LastLSN:       e.lastLSN,
		FirstFork:     e.fork,
		LastFork:      e.fork,
		End:           e.endTime(),
		Finish:        e.finishTime(),
		Zone:          sampleManifest.Zone,
		Epoch:         e.epoch,
		PreviousEpoch: sampleManifest.PreviousEpoch,
		TermSince:     sampleManifest.TermSince,
		TermStartLSN:  sampleManifest.TermStartLSN,
		TermForced:    sampleManifest.TermForced,
		Replica:       sampleManifest.Replica,
		CopyOnly:      e.hasFlag(flagCopyOnly),
		Damaged:       e.hasFlag(flagDamaged),
	}
	if sampleManifest.UTCOffset != nil {
		set.UTCOffset = new(int(e.utcOffset))
	}

	if e.hasFlag(flagSimple) {
		set.RecoveryModel = chain.Simple
	}

	return set
}

// withHashedGUIDs returns a set with each GUID replaced by its short hash. The names of manifests have only those
// hashes, so this makes the set comparable with sets that were built from names.
func withHashedGUIDs(set chain.Set) chain.Set {
	set.SetGUID = hashTagOf(set.SetGUID)
	set.BaseGUID = hashTagOf(set.BaseGUID)
	set.FirstFork = hashTagOf(set.FirstFork)
	set.LastFork = hashTagOf(set.LastFork)
	set.TermFork = hashTagOf(set.TermFork)
	set.Quiet.Fork = hashTagOf(set.Quiet.Fork)

	return set
}
