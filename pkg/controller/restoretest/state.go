package restoretest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	// errorGracePeriod is how long an error must last to fail a test. A failover or a short fault of the
	// store does not.
	errorGracePeriod = 2 * time.Minute
	// startTimeout is how long a test waits for the source, or for a node, before it is skipped.
	startTimeout = time.Hour
	// maxText is the maximum length in bytes of a text in the status.
	maxText = 900
	// maxFailure is the maximum length in bytes of one database's failure.
	maxFailure = 400
	// maxNames is how many databases a message names.
	maxNames = 5
)

// state is status.restoreTest at one moment. Its methods change the status.
type state struct {
	*v1alpha1.RestoreTestStatus
	now metav1.Time
}

func (s state) testAge() time.Duration { return s.now.Sub(s.Current.StartedAt.Time) }

func (s state) setMessage(format string, args ...any) {
	s.Current.Message = shortenText(fmt.Sprintf(format, args...))
}

// enterPhase moves the current test to a phase, and resets its progress and its record of errors.
func (s state) enterPhase(phase v1alpha1.RestoreTestPhase, message string) {
	s.Current.Phase = phase
	s.Current.Message = message
	s.Current.TroubleSince = nil

	s.Current.Progress = 0
	s.Current.ProgressAt = nil
	if phase != v1alpha1.RestoreTestPreparing {
		s.Current.ProgressAt = &s.now
	}
}

// recordProgress notes how far this phase is. Work that starts again counts as progress only once it is further than
// before.
func (s state) recordProgress(progress int64) {
	if progress > s.Current.Progress {
		s.Current.Progress = progress
		s.Current.ProgressAt = &s.now
	}
}

// noteErrorAndCheckIfLasting writes an error into the test's message, and starts a timer at the first error. It returns
// true once the errors have lasted for errorGracePeriod, so that the caller must fail the test.
func (s state) noteErrorAndCheckIfLasting(why string) bool {
	s.Current.TroubleSince = cmp.Or(s.Current.TroubleSince, &s.now)
	s.setMessage("trying again: %s", why)

	return s.now.Sub(s.Current.TroubleSince.Time) >= errorGracePeriod
}

// endTest turns the current test into the last result. A success also clears the last failure, whereas a skipped test
// changes neither the last success nor the last failure.
func (s state) endTest(outcome v1alpha1.RestoreTestOutcome, message string) {
	s.Last = &v1alpha1.RestoreTestResult{
		Result:      outcome,
		Message:     shortenText(message),
		StartedAt:   s.Current.StartedAt,
		CompletedAt: s.now,
	}
	s.Current = nil
	switch outcome {
	case v1alpha1.RestoreTestSucceeded:
		s.LastSuccess = s.Last
		s.LastFailure = nil
	case v1alpha1.RestoreTestFailed:
		s.LastFailure = s.Last
	case v1alpha1.RestoreTestSkipped:
	}
}

func (s state) skipTest(why string) { s.endTest(v1alpha1.RestoreTestSkipped, why) }

func (s state) failTest(why string) { s.endTest(v1alpha1.RestoreTestFailed, why) }

// concludeTest ends the test with the results of the checks, and updates each database's proof. A database is proven
// only if the temporary instance has reported on it without a failure.
func (s state) concludeTest(proofs []backup.Proof, restore *v1alpha1.ServerRestoreStatus) {
	failures := failuresByDatabase(proofs, restore)
	entries := byName(s.Proofs())

	var failed, unmarked []string
	var bytes int64
	for _, database := range s.Current.Databases {
		entry := entries[database.Name]

		failure, checked := failures[database.Name]
		if !checked {
			failure = "check: the temporary instance has not reported on it"
		}

		entry.Name = database.Name
		entry.Failure = humanize.Shorten(failure, maxFailure)
		if failure != "" {
			failed = append(failed, database.Name)
		} else {
			entry.ProvenAt = &s.now
			entry.FoundAt = nil
		}

		// Marked is true if the source has written the test's marker, which the restored copy must then have.
		if !database.Marked {
			unmarked = append(unmarked, database.Name)
		}

		entries[database.Name] = entry
		bytes += database.Bytes
	}

	s.SetProofs(trimProofs(slices.Collect(maps.Values(entries))))

	if len(failed) > 0 {
		s.failTest(failed[0] + ": " + entries[failed[0]].Failure + labeledNames("; also failed: ", failed[1:]))
		return
	}

	s.succeedTest(restore, bytes, unmarked)
}

// succeedTest ends the test as a success, and records how fast the bytes were restored. unmarked names the databases
// into which the source could not write the test's marker.
func (s state) succeedTest(restore *v1alpha1.ServerRestoreStatus, bytes int64, unmarked []string) {
	if restore.StartedAt != nil && restore.CompletedAt != nil {
		s.Rate = &v1alpha1.RestoreRate{
			Bytes:   bytes,
			Seconds: max(int64(restore.CompletedAt.Sub(restore.StartedAt.Time).Seconds()), 1),
		}
	}

	tested := humanize.Count(len(s.Current.Databases), "database")
	if all := int(s.Current.TotalDatabases); len(s.Current.Databases) < all {
		tested = fmt.Sprintf("%d of %s", len(s.Current.Databases), humanize.Count(all, "database"))
	}

	s.endTest(v1alpha1.RestoreTestSucceeded, fmt.Sprintf("restored and checked %s (%s)%s",
		tested, humanize.Size(bytes), labeledNames("; without a marker: ", unmarked)))
}

// failuresByDatabase returns why the restore or the check of each database has failed. A database that has passed its
// check maps to "", and one without any result is missing.
func failuresByDatabase(proofs []backup.Proof, restore *v1alpha1.ServerRestoreStatus) map[string]string {
	failures := map[string]string{}
	for _, p := range proofs {
		failures[p.Name] = p.Failure
	}

	for _, database := range restore.Databases {
		if database.State == string(backup.DatabaseFailed) {
			failures[database.Name] = "restore: " + database.Message
		}
	}

	return failures
}

// labeledNames returns the first names after a label, or "" if there are none.
func labeledNames(label string, names []string) string {
	if len(names) == 0 {
		return ""
	}

	return label + humanize.Some(names, maxNames)
}

func shortenText(text string) string { return humanize.Shorten(text, maxText) }
