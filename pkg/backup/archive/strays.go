package archive

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// Stray is a backup file without a manifest. Its upload can have ended a moment ago.
//
// The set that adopts it must have its ID, End and Epoch, which the file's header does not all give. The set's other
// members about the term must stay zero unless the epoch is the adopter's own.
type Stray struct {
	// Key is relative to the archive.
	Key      string
	Bytes    int64
	Modified time.Time
	ID       string
	End      time.Time
	Epoch    int64
}

// parseStem reads the start of a backup file's name, END_ID_EPOCH, and reports whether it has that form. Only those
// three fields of the result are set.
func parseStem(stem string) (Stray, bool) {
	endText, rest, _ := strings.Cut(stem, "_")
	id, epochText, _ := strings.Cut(rest, "_")
	end, endErr := time.Parse(timeLayout, endText)
	epoch, epochErr := strconv.ParseInt(epochText, 10, 64)
	valid := endErr == nil && epochErr == nil && setIDPattern.MatchString(id)

	return Stray{ID: id, End: end, Epoch: epoch}, valid
}

// Strays lists the backup files of a database that have no manifest, and whose backups ended since a time. The caller
// can then write the missing manifests.
func (a *Archive) Strays(ctx context.Context, database Database, since time.Time) ([]Stray, error) {
	folder := database.Folder()

	var strays []Stray
	skipSet := func(listedSet, []store.Object) bool { return true } // True continues the walk.
	addStray := func(file store.Object) {
		stray, _ := parseStem(stemOfFile(folder, file.Key))
		stray.Key = file.Key
		stray.Bytes = file.Size
		stray.Modified = file.Modified
		strays = append(strays, stray)
	}

	err := a.newReader().walkSetsAndStrays(ctx, folder, listingStartAt(since), skipSet, addStray)

	return strays, err
}

// walkSetsAndStrays goes through a folder in the order of time. It calls visitSet for each manifest with its files, and
// visitStray for each file without a manifest. It begins after startName, and stops when visitSet returns false.
func (r *reader) walkSetsAndStrays(
	ctx context.Context,
	folder, startName string,
	visitSet func(listedSet, []store.Object) bool,
	visitStray func(store.Object),
) error {
	dataBackups, err := r.listDataBackups(ctx, folder)
	if err != nil {
		return err
	}

	dataBackups = slices.DeleteFunc(dataBackups, func(e listedSet) bool { return e.stem < startName })

	cursor := r.newFileCursor(ctx, folder, startName, visitStray)
	defer cursor.stop()

	for set, err := range r.listLogsMergedWith(ctx, folder, dataBackups, startName) {
		if err != nil {
			return err
		}

		files, err := cursor.advanceTo(set.stem)
		if err != nil || !visitSet(set, files) {
			return err
		}
	}

	// The files after the last manifest are strays too.
	_, err = cursor.advanceTo(stemAfterAll)

	return err
}

// Writer is an instance manager that believes that it alone writes some databases to an archive.
type Writer struct {
	Run string
	// Epoch is that of its term, or zero for an instance.
	Epoch int64
	// Since is the later of the start of its term and of its process. The time of the last check saves requests.
	Since     time.Time
	Databases []Database
}

// Intruder is an object that another server wrote during a writer's term.
type Intruder struct {
	// Key is relative to the store's prefix.
	Key   string
	Epoch int64
	Time  time.Time
}

// FindIntruder looks for signs that another server writes to this archive, which only one may do (B2): a term document
// or a set of another process, in the writer's epoch or a later one. It returns nil if there is none. The objects of a
// legitimate next primary look the same, so the result counts only if the writer is still the primary after the call.
func (a *Archive) FindIntruder(ctx context.Context, writer Writer) (*Intruder, error) {
	r := a.newReader()
	isFromIntruder := func(run string, epoch int64, at time.Time) bool {
		return run != hashTagOf(writer.Run) && epoch >= writer.Epoch && at.After(writer.Since)
	}

	names, err := r.listTermNames(ctx)
	if err != nil {
		return nil, err
	}

	for _, name := range names {
		if writer.Epoch > 0 && isFromIntruder(name.run, name.epoch, name.since) {
			return &Intruder{Key: a.Key(name.key), Epoch: name.epoch, Time: name.since}, nil
		}
	}

	for _, database := range writer.Databases {
		for _, kind := range []chain.Kind{chain.Log, chain.Full} {
			if kind == chain.Log && database.IsSystem() { // No server backs up such a log.
				continue
			}

			for set, err := range r.listSets(ctx, database.Folder(), kind, listingStartAt(writer.Since)) {
				if err != nil {
					return nil, err
				}

				if isFromIntruder(set.run, set.epoch, set.endTime()) {
					return &Intruder{Key: a.Key(set.key), Epoch: set.epoch, Time: set.endTime()}, nil
				}
			}
		}
	}

	return nil, nil
}
