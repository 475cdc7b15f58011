// Package archivetest writes archives for tests and benchmarks. Their files are a few bytes that are no
// SQL Server backups.
package archivetest

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"iter"
	"path"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// Shape describes the archive of a group that takes a full backup every week, a differential on the other
// days, and logs.
type Shape struct {
	ID string
	// Start is the time of the first full backups.
	Start           time.Time
	Days, Databases int
	LogInterval     time.Duration
	// FailoverEvery is the number of logs in each term. Zero means one term.
	FailoverEvery int
}

// Month is 30 days of ten databases with a log backup every five minutes and a failover every week: 86,400 logs.
func Month(end time.Time) Shape {
	return Shape{
		ID:            "demo-month1",
		Start:         end.Add(-30 * 24 * time.Hour),
		Days:          30,
		Databases:     10,
		LogInterval:   5 * time.Minute,
		FailoverEvery: 2000,
	}
}

// Database returns the nth database, from 0. Its name is db0, db1 and so on.
func Database(n int) archive.Database {
	return archive.Database{Name: fmt.Sprint("db", n), Family: fmt.Sprintf("FA000000-0000-0000-0000-%012d", n)}
}

func forkOfDatabase(n int) string { return fmt.Sprintf("F0000000-0000-0000-0000-%012d", n) }

// endOfLog is where the nth log ends.
func endOfLog(n int) chain.LSN { return chain.NewLSN(35, uint32(16+8*n), 1) }

func (s Shape) logCount() int { return int(time.Duration(s.Days) * 24 * time.Hour / s.LogInterval) }

// termOfLog returns the term of the nth log backup, and the LSN at which that term starts. Each term begins a second
// after the last log backup of the previous one.
func (s Shape) termOfLog(n int) (term chain.Term, start chain.LSN) {
	index := 0
	if s.FailoverEvery > 0 {
		index = max(n-1, 0) / s.FailoverEvery
	}

	first := index * s.FailoverEvery
	term = chain.Term{
		Epoch:         int64(index + 1),
		PreviousEpoch: int64(index),
		Since:         s.Start.Add(-time.Second),
		Run:           fmt.Sprint("run", index),
	}
	if index > 0 {
		term.Since = s.Start.Add(time.Duration(first)*s.LogInterval + time.Second)
	}

	return term, endOfLog(first).Block()
}

// Sets yields the backups of the database with the given number, in the order of time and without their files. There is
// a log backup at each interval. Once a day a differential follows it, and every seventh day a full backup instead.
func (s Shape) Sets(database int) iter.Seq[chain.Set] {
	identity := Database(database)
	logsPerDay := s.logCount() / s.Days

	return func(yield func(chain.Set) bool) {
		var lastFullGUID string
		for n := 0; n <= s.logCount(); n++ {
			term, termStartLSN := s.termOfLog(n)

			at := s.Start.Add(time.Duration(n) * s.LogInterval)
			set := chain.Set{
				ID:              fmt.Sprintf("l%dx%d", database, n),
				Kind:            chain.Log,
				Database:        identity.Name,
				Family:          identity.Family,
				FirstLSN:        endOfLog(n - 1),
				LastLSN:         endOfLog(n),
				FirstFork:       forkOfDatabase(database),
				LastFork:        forkOfDatabase(database),
				Start:           at,
				End:             at,
				Finish:          at.Add(200 * time.Millisecond),
				Epoch:           term.Epoch,
				PreviousEpoch:   term.PreviousEpoch,
				TermSince:       term.Since,
				TermStartLSN:    termStartLSN,
				Run:             term.Run,
				RecoveryModel:   "FULL",
				Version:         "16.0.4225.2",
				DatabaseVersion: 957,
				RawBytes:        1 << 20,
			}
			if n > 0 && !yield(set) {
				return
			}

			// Only the first interval of a day has a full or differential backup.
			if n%logsPerDay != 0 || n == s.logCount() {
				continue
			}

			set.ID = fmt.Sprintf("d%dx%d", database, n)
			set.Kind = chain.Differential
			set.BaseGUID = lastFullGUID

			set.SetGUID = set.ID
			set.FirstLSN = set.LastLSN
			if n/logsPerDay%7 == 0 {
				set.Kind = chain.Full
				set.BaseGUID = ""
				lastFullGUID = set.SetGUID
			}

			if !yield(set) {
				return
			}
		}
	}
}

// Put writes a set with a small file, and returns it with that file.
func Put(ctx context.Context, objectStore store.Store, target *archive.Archive, set chain.Set) (chain.Set, error) {
	data := fileContent(set.ID)
	set.Files = []chain.File{{
		Key:    archive.DataKey(set),
		Bytes:  int64(len(data)),
		SHA256: fmt.Sprintf("%x", sha256.Sum256(data)),
	}}
	if err := objectStore.Put(ctx, target.Key(set.Files[0].Key), data); err != nil {
		return set, err
	}

	return set, target.PutSet(ctx, set)
}

// Fill writes an archive of the given shape into an empty store. It sends two requests for each set, and has up to
// parallel sets in flight.
func Fill(ctx context.Context, objectStore store.Store, shape Shape, parallel int) (*archive.Archive, error) {
	uncheckedArchive, err := archive.Create(ctx, uncheckedStore{objectStore}, archive.Info{
		ID:        shape.ID,
		Name:      "demo",
		Namespace: "data",
		Created:   shape.Start,
	})
	if err != nil {
		return nil, err
	}

	group, fillCtx := errgroup.WithContext(ctx)
	group.SetLimit(parallel)

	// Write the document of each term.
	for n := 1; n <= shape.logCount(); n++ {
		if n == 1 || (shape.FailoverEvery > 0 && (n-1)%shape.FailoverEvery == 0) {
			term, start := shape.termOfLog(n)
			for database := range shape.Databases {
				term.Databases = append(term.Databases, chain.TermDatabase{
					Database: Database(database).Name,
					Family:   Database(database).Family,
					StartLSN: start,
					Fork:     forkOfDatabase(database),
				})
			}

			group.Go(func() error { return uncheckedArchive.PutTerm(fillCtx, term) })
		}
	}

	// Write the sets of each database.
	for database := 0; database < shape.Databases && fillCtx.Err() == nil; database++ {
		for set := range shape.Sets(database) {
			group.Go(func() error {
				_, err := Put(fillCtx, objectStore, uncheckedArchive, set)
				return err
			})
		}
	}

	if err := cmp.Or(group.Wait(), ctx.Err()); err != nil {
		return nil, err
	}

	return archive.Open(ctx, objectStore, shape.ID)
}

// uncheckedStore answers the two checks before a manifest is written without asking the store, which
// halves the requests.
type uncheckedStore struct{ store.Store }

// Get reports every manifest as missing without asking the store, which is empty at the start. It reads other objects
// normally.
func (u uncheckedStore) Get(ctx context.Context, key string, limit int64) ([]byte, error) {
	if strings.Contains(key, "/catalog/") {
		return nil, store.NotFound("the store", key)
	}

	return u.Store.Get(ctx, key, limit)
}

// Stat describes a backup file without asking the store. The size follows from the set's ID, which is the second part
// of the file's name.
func (uncheckedStore) Stat(_ context.Context, key string) (store.Object, error) {
	id := strings.Split(path.Base(key), "_")[1]
	return store.Object{Key: key, Size: int64(len(fileContent(id)))}, nil
}

func fileContent(id string) []byte { return []byte("set " + id + "\n") }
