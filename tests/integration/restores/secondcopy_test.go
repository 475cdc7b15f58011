//go:build linux

package restores

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// secondCopy tests the sample backup-copy.yaml on the archive of one history.
type secondCopy struct {
	*copySites
	history *groupHistory
	seed    uint64
	stops   int
}

func TestSlow_SecondCopy(t *testing.T) {
	long.OnlySlow(t, "runs rclone between two stores")

	// The stores start first, because they are slow to take writes for a while.
	c := secondCopy{
		copySites: startCopySites(t),
		history:   playGroupHistory(t),
		seed:      uint64(numberFromEnvironment(t, "KUBECTL_MSSQL_COPY_SEED", 1)), //nolint:gosec // any seed will do
		stops:     numberFromEnvironment(t, "KUBECTL_MSSQL_COPY_STOPS", long.Pick(0, 50)),
	}

	t.Run("a killed job leaves a copy that is exact or refused", c.killedJob)
	t.Run("files in any order give no wrong result that they could show", c.anyOrder)
	t.Run("a finished run restores although backups and retention continue", c.changingSource)
	t.Run("damage to the source does not reach the copy", c.damagedSource)
	t.Run("the copy deletes old backups and keeps named ones", c.retention)
	t.Run("a copy-only full backup does not replace the base of a differential", c.copyOnlyFulls)
}

func numberFromEnvironment(t *testing.T, name string, fallback int) int {
	t.Helper()

	if os.Getenv(name) == "" {
		return fallback
	}

	number, err := strconv.Atoi(os.Getenv(name))
	requireNoError(t, err)

	return number
}

func (c secondCopy) newRandom() *rand.Rand { return rand.New(rand.NewPCG(c.seed, 0)) }

// newJob returns a job from a source with these objects of the history to an empty copy.
func (c secondCopy) newJob(t *testing.T, keys []string) copyJob {
	t.Helper()

	job := copyJob{sites: c.copySites, from: c.newFolder(t, c.source), to: c.newFolder(t, c.copy)}
	requireNoError(t, c.write(t.Context(), job.from, keys))

	return job
}

func (c secondCopy) write(ctx context.Context, to folder, keys []string) error {
	for _, key := range keys {
		data, _ := c.history.objects.Peek(key)
		if err := to.Put(ctx, key, data); err != nil {
			return err
		}
	}

	return nil
}

// expireOldBackups applies the product's retention as if a week had passed.
func expireOldBackups(ctx context.Context, source folder) error {
	opened, err := archive.Open(ctx, source, ArchiveID)
	if err != nil {
		return err
	}

	_, err = opened.Prune(ctx, archive.Retention{
		Now:      time.Now().AddDate(0, 0, 7),
		StoreNow: time.Now().AddDate(0, 0, 7),
		Days:     1,
		Confirm:  func(context.Context) error { return nil },
	})

	return err
}

func finish(t *testing.T, job copyJob) (requests int) {
	t.Helper()

	requests, err := job.run(t)
	requireNoError(t, err)

	return requests
}

// countRecoveries recovers the whole server to the latest moment, to a given one and from the named backup, and each
// database alone.
func (c secondCopy) countRecoveries(t *testing.T, copied folder, at time.Time, counts map[verdict]int) {
	t.Helper()

	recoveries := []backup.Recovery{{}, {At: at}, {Backup: monthlyBackup, At: backup.NoMoment()}}
	for _, name := range c.history.databases {
		recoveries = append(recoveries, backup.Recovery{Databases: []string{name}})
	}

	judge := newCopyJudge(t, c.history, copied)
	for _, recovery := range recoveries {
		result, _ := judge.recover(recovery)
		counts[result]++
	}
}

func (c secondCopy) randomMoment(random *rand.Rand) time.Time {
	return c.history.moments[random.IntN(len(c.history.moments))]
}

// lateFraction returns a number below 1, more often a high one, because a copy that has only begun is simply refused.
func lateFraction(random *rand.Rand) float64 { return math.Cbrt(random.Float64()) }

func (c secondCopy) killedJob(t *testing.T) {
	random := c.newRandom()
	counts := map[verdict]int{}
	job := c.newJob(t, c.history.keys)
	requestsOfFirstRun := finish(t, job)

	judge := newCopyJudge(t, c.history, job.to)
	judge.requireWhole()

	for range c.stops / 3 {
		judge.requireExact(backup.Recovery{At: c.randomMoment(random)})
	}

	// Every other job is a later run, which finds a copy of the history's beginning.
	for stop := range c.stops {
		alreadyCopied := c.history.keys[:stop%2*random.IntN(len(c.history.keys))]
		share := 1 - float64(len(alreadyCopied))/float64(len(c.history.keys))
		lastRequest := 1 + int(lateFraction(random)*share*float64(requestsOfFirstRun))
		at := c.randomMoment(random)

		t.Run(fmt.Sprintf("seed %d stop %d", c.seed, stop), func(t *testing.T) {
			job.to = c.newFolder(t, c.copy)
			requireNoError(t, c.write(t.Context(), job.to, alreadyCopied))

			killed := job
			killed.beforeRequest = func(number int) bool { return number < lastRequest }
			if _, err := killed.run(t); err == nil || !strings.Contains(err.Error(), "signal: killed") {
				t.Fatalf("the job was not killed at request %d: %v", lastRequest, err)
			}

			c.countRecoveries(t, job.to, at, counts)

			if stop%5 == 0 {
				finish(t, job)
				newCopyJudge(t, c.history, job.to).requireWhole()
			}
		})
	}

	t.Logf("recoveries after %d stops: %v", c.stops, counts)

	if counts[traceless] > 0 {
		t.Error("the job has copied a backup before the objects that show its databases and failovers")
	}
}

func (c secondCopy) anyOrder(t *testing.T) {
	long.Only(t, "needs many stops to find anything")

	random := c.newRandom()
	counts := map[verdict]int{}
	job := c.newJob(t, c.history.keys)

	for stop := range c.stops {
		keys := slices.Clone(c.history.keys)
		random.Shuffle(len(keys), func(i, j int) { keys[i], keys[j] = keys[j], keys[i] })
		arrived := keys[:1+int(lateFraction(random)*float64(len(keys)-1))]
		at := c.randomMoment(random)

		t.Run(fmt.Sprintf("seed %d stop %d", c.seed, stop), func(t *testing.T) {
			job.to = c.newFolder(t, c.copy)
			job.replicate(t, arrived)
			c.countRecoveries(t, job.to, at, counts)
		})
	}

	t.Logf("recoveries after %d stops: %v", c.stops, counts)
}

func (c secondCopy) changingSource(t *testing.T) {
	long.Only(t, "copies the whole history again")

	random := c.newRandom()

	for range 1 + c.stops/20 {
		job := c.newJob(t, c.history.keys[:c.history.keysUntilLastFull])
		pending := c.history.keys[c.history.keysUntilLastFull:]
		retentionAt := 30 + random.IntN(200)

		job.beforeRequest = func(number int) bool {
			var err error
			if number == retentionAt {
				err = expireOldBackups(t.Context(), job.from)
			} else if len(pending) > 0 {
				err = c.write(t.Context(), job.from, pending[:1])
				pending = pending[1:]
			}

			if err != nil {
				t.Error(err)
			}

			return err == nil
		}
		finish(t, job)

		judge := newCopyJudge(t, c.history, job.to)
		judge.requireExact(backup.Recovery{})
		judge.requireExact(backup.Recovery{Backup: monthlyBackup})

		if judge.hasKeyWith("/named/later") {
			judge.requireExact(backup.Recovery{Backup: "later"})
		}
	}
}

func (c secondCopy) damagedSource(t *testing.T) {
	remove := func(source folder, key string, _ int64) error { return source.Delete(t.Context(), key) }

	for name, damage := range map[string]struct {
		apply       func(source folder, key string, size int64) error
		wantFailure string
	}{
		"emptied": {apply: remove, wantFailure: "has no backups"},
		"overwritten": {
			apply: func(source folder, key string, size int64) error {
				return source.Put(t.Context(), key, make([]byte, size+16))
			},
			wantFailure: "has changed objects",
		},
		"overwritten with the same sizes": {apply: func(source folder, key string, size int64) error {
			return source.Put(t.Context(), key, make([]byte, size))
		}},
		"renamed": {
			apply: func(source folder, key string, size int64) error {
				return errors.Join(
					source.Put(t.Context(), key+".locked", make([]byte, size)), remove(source, key, size),
				)
			},
			wantFailure: "has no backups",
		},
		"emptied but for the logs": {apply: func(source folder, key string, size int64) error {
			if strings.Contains(key, "/l/") {
				return nil
			}

			return remove(source, key, size)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "emptied" {
				long.Only(t, "runs the job twice for one more kind of damage")
			}

			job := c.newJob(t, c.history.keys)
			job.settings = map[string]string{"KEEP_DAYS": "0"} // It is as if the damage was never noticed.
			requireNoError(t, c.write(t.Context(), job.to, c.history.keys))
			before := job.to.sizes(t)

			for key, size := range before {
				requireNoError(t, damage.apply(job.from, key, size))
			}

			for range 2 {
				_, err := job.run(t)
				if (err != nil) != (damage.wantFailure != "") ||
					!strings.Contains(fmt.Sprint(err), damage.wantFailure) {
					t.Errorf("the job ends with %v, want %q", err, damage.wantFailure)
				}
			}

			if diff := cmp.Diff(before, job.to.sizes(t)); diff != "" {
				t.Errorf("the copy has changed:\n%s", diff)
			}

			newCopyJudge(t, c.history, job.to).requireWhole()
		})
	}
}

func (c secondCopy) retention(t *testing.T) {
	long.Only(t, "runs the job three times")

	job := c.newJob(t, c.history.keys)
	requireNoError(t, c.write(t.Context(), job.to, c.history.keys))
	all := job.to.sizes(t)

	requireNoError(t, expireOldBackups(t.Context(), job.from))
	finish(t, job)

	if diff := cmp.Diff(all, job.to.sizes(t)); diff != "" {
		t.Errorf("backups were deleted within KEEP_DAYS:\n%s", diff)
	}

	// A wrong prefix has the archives of other servers.
	wrong := job
	wrong.from = c.newFolder(t, c.source)
	wrong.settings = map[string]string{"KEEP_DAYS": "0"}

	for _, key := range c.history.keys[:6] {
		data, _ := c.history.objects.Peek(key)
		requireNoError(t, wrong.from.Put(t.Context(), "other-"+key, data))
	}

	finish(t, wrong)
	maps.Copy(all, wrong.from.sizes(t))

	if diff := cmp.Diff(all, job.to.sizes(t)); diff != "" {
		t.Errorf("a wrong prefix has deleted backups:\n%s", diff)
	}

	// The source loses the monthly backup, and the copy has a name whose date has passed.
	const expiredName = ArchiveID + "/named/expired.json"

	requireNoError(t, job.to.Put(t.Context(), expiredName, []byte(`{"keepUntil": "2020-01-01T00:00:00Z"}`)))
	requireNoError(t, job.from.Delete(t.Context(), ArchiveID+"/named/"+monthlyBackup+".json"))
	requireNoError(t, expireOldBackups(t.Context(), job.from))

	job.settings = wrong.settings
	finish(t, job)

	// All stays from the last full backups that are not copy-only, each of which has a file and a manifest.
	inCopy := job.to.sizes(t)
	lastFulls := c.history.keysUntilLastFull - 2*len(c.history.databases)
	for _, key := range c.history.keys[lastFulls:] {
		if _, stays := inCopy[key]; !stays {
			t.Errorf("the copy has lost %s", key)
		}

		delete(inCopy, key)
	}

	inSource := job.from.sizes(t)
	var onlyInCopy []string
	for key := range inCopy {
		_, isInSource := inSource[key]
		if !isInSource && strings.HasPrefix(key, ArchiveID) && !strings.Contains(key, "/server/") {
			onlyInCopy = append(onlyInCopy, strings.Split(key, "/")[1])
		}
	}

	slices.Sort(onlyInCopy)

	objectsOfMonthlyBackup := []string{"catalog", "catalog", "data", "data", "named"}
	if diff := cmp.Diff(objectsOfMonthlyBackup, onlyInCopy); diff != "" {
		t.Errorf("the copy must have the monthly backup, and no other old one that the source lacks:\n%s", diff)
	}

	newCopyJudge(t, c.history, job.to).requireWhole()
}
