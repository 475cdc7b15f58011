package status

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
)

func managedBackupSpec() *v1alpha1.BackupSpec {
	return &v1alpha1.BackupSpec{
		Store: &v1alpha1.StoreSpec{S3: &v1alpha1.S3StoreSpec{Bucket: "sql", Endpoint: "https://s3.example.com"}},
	}
}

func healthySummary() *backup.Summary {
	return &backup.Summary{
		Mode:      backup.ModeManaged,
		Store:     "s3.example.com",
		Archive:   "sales-k3v9x2",
		Known:     true,
		Databases: 4,
		From:      before(30 * day),
		Until:     before(12 * time.Second),
		LastFull:  before(2 * day),
	}
}

// healthyDatabases is what goes with healthySummary.
func healthyDatabases() (databases []backup.Restorable) {
	for _, name := range []string{"audit", "crm", "hr", "orders"} {
		databases = append(databases, backup.Restorable{
			Database:   name,
			From:       before(30 * day),
			Until:      before(time.Minute),
			LiveLog:    true,
			SavedUntil: before(12 * time.Second),
		})
	}

	return databases
}

// withDatabases returns a change that replaces the last of the primary's databases with others.
func withDatabases(others ...backup.Restorable) func(*status.Input) {
	return func(in *status.Input) {
		databases := in.Reports["sales-0"].Restorable
		copy(databases[len(databases)-len(others):], others)
	}
}

func withRefusedKey(s *backup.Summary) *backup.Summary {
	s.Until = before(57 * time.Minute)
	s.NextTry = now.Add(20 * time.Second)
	s.SpoolFiles = 11
	s.SpoolBytes = 3 << 20
	s.Problems = []backup.Problem{{
		Severity:   backup.SeverityFailing,
		Reason:     "KeyRefused",
		Database:   "orders",
		Message:    "orders: s3.example.com refuses the key (403)",
		Remedy:     "correct Secret s3-keys",
		Since:      before(55 * time.Minute),
		LogPercent: 61,
		LogFullAt:  now.Add(5 * time.Hour),
	}}

	return s
}

// backedUp is a healthy group whose primary backs up four databases.
func backedUp() status.Input {
	g, in := group()
	g.Spec.Backup = managedBackupSpec()

	for name, r := range in.Reports {
		r.Backups = &backup.Summary{Mode: backup.ModeManaged, Known: true}
		if r.Holder {
			r.Backups = healthySummary()
			r.Restorable = healthyDatabases()
		}

		in.Reports[name] = r
	}

	return in
}

func primarySummary(in *status.Input) *backup.Summary { return in.Reports["sales-0"].Backups }

func condition(in *status.Input, kind string, is metav1.ConditionStatus, reason, message string) {
	in.Group.Status.Conditions = append(in.Group.Status.Conditions, metav1.Condition{
		Type:    kind,
		Status:  is,
		Reason:  reason,
		Message: message,
	})
}

func restoreTestResult(result v1alpha1.RestoreTestOutcome) *v1alpha1.RestoreTestResult {
	start := before(4 * day)

	return &v1alpha1.RestoreTestResult{
		Result:      result,
		Message:     "exceeded quota",
		StartedAt:   metav1.NewTime(start),
		CompletedAt: metav1.NewTime(start.Add(252 * time.Second)),
	}
}

func TestBackups_Screens(t *testing.T) {
	t.Parallel()

	var all strings.Builder
	for _, c := range []struct {
		name   string
		state  status.BackupState
		change func(*status.Input)
	}{
		{name: "healthy", state: status.BackupsHealthy, change: func(*status.Input) {}},
		{
			name:   "the key is not saved",
			state:  status.BackupsHealthy,
			change: func(in *status.Input) { in.RecoveryKeySaved = new(false) },
		},
		{
			name:  "the store refuses the key",
			state: status.BackupsFailing,
			change: func(in *status.Input) {
				withRefusedKey(primarySummary(in))

				stalled := before(57 * time.Minute)
				withDatabases(backup.Restorable{Database: "orders", From: before(30 * day), Until: stalled, SavedUntil: stalled})(in)
			},
		},
		{
			name:  "the store has just begun to refuse the key",
			state: status.BackupsFailing,
			change: func(in *status.Input) {
				problem := &withRefusedKey(primarySummary(in)).Problems[0]
				problem.Severity, problem.Database = backup.SeverityNote, ""
			},
		},
		{
			name:  "a young database, and one with a hole",
			state: status.BackupsHealthy,
			change: withDatabases(
				backup.Restorable{Database: "scratch", Created: before(time.Hour), From: before(time.Hour), Until: now, SavedUntil: now},
				backup.Restorable{Database: "orders", From: before(2 * day), Until: now, SavedUntil: now},
			),
		},
		{
			name:  "offline, SIMPLE and excluded",
			state: status.BackupsHealthy,
			change: withDatabases(
				backup.Restorable{Database: "crm", State: "OFFLINE", From: before(30 * day), Until: before(day), SavedUntil: before(day)},
				backup.Restorable{Database: "hr", Limit: backup.LimitNoLogBackups, Until: before(time.Hour), SavedUntil: before(time.Hour)},
				backup.Restorable{Database: "orders", Limit: backup.LimitExcluded},
			),
		},
		{
			name:   "all are excluded",
			state:  status.BackupsHealthy,
			change: withDatabases(slices.Repeat([]backup.Restorable{{Database: "cache", Limit: backup.LimitExcluded}}, 4)...),
		},
		{
			name:  "the local clock is behind",
			state: status.BackupsHealthy,
			change: func(in *status.Input) {
				report := in.Reports["sales-0"]
				report.Now = now.Add(3 * time.Minute)
				in.Reports["sales-0"] = report
			},
		},
		{
			name:  "a pod of release 0.8.0",
			state: status.BackupsHealthy,
			change: func(in *status.Input) {
				report := in.Reports["sales-0"]
				report.Restorable = nil
				in.Reports["sales-0"] = report
			},
		},
		{
			name:  "many databases fail for one cause",
			state: status.BackupsFailing,
			change: func(in *status.Input) {
				s := withRefusedKey(primarySummary(in))
				general := backup.Problem{
					Severity: backup.SeverityFailing,
					Message:  s.Problems[0].Message,
					Remedy:   s.Problems[0].Remedy,
				}
				for i, name := range []string{"audit", "crm", "hr"} {
					p := general
					p.Database = name
					p.Message = name + " cannot be restored to any time after 07:18"
					p.LogPercent = 10 + 30*i
					s.Problems = append(s.Problems, p)
				}

				s.Problems = append(s.Problems, general)
				in.Reports["sales-1"].Backups.Problems = []backup.Problem{general}
			},
		},
		{
			name:  "a secondary has a database of its own",
			state: status.BackupsHealthy,
			change: func(in *status.Input) {
				report, saved := in.Reports["sales-1"], before(4*time.Minute)
				report.Backups.Databases = 1
				report.Restorable = []backup.Restorable{
					{Database: "tools", Replica: "sales-1", From: before(3 * day), Until: saved, SavedUntil: saved},
				}
				in.Reports["sales-1"] = report
			},
		},
		{
			name:  "the first full backup",
			state: status.BackupsWaiting,
			change: func(in *status.Input) {
				*primarySummary(in) = backup.Summary{
					Mode:      backup.ModeManaged,
					Store:     "s3.example.com",
					Known:     true,
					Databases: 4,
					Waiting:   4,
					Running:   &backup.Progress{Database: "orders", Step: "full backup", Percent: 42},
				}
				withDatabases(slices.Repeat([]backup.Restorable{{Database: "new", Limit: backup.LimitNoFullBackup}}, 4)...)(in)
			},
		},
		{
			name:  "a new database",
			state: status.BackupsWaiting,
			change: func(in *status.Input) {
				primarySummary(in).Waiting = 1
				withDatabases(backup.Restorable{Database: "new", Limit: backup.LimitNoFullBackup})(in)
			},
		},
		{
			name:  "a note",
			state: status.BackupsHealthy,
			change: func(in *status.Input) {
				primarySummary(in).Problems = []backup.Problem{{
					Severity: backup.SeverityNote,
					Message:  "old backups cannot be deleted",
				}}
			},
		},
		{
			name:   "not compared yet",
			state:  status.BackupsUnknown,
			change: func(in *status.Input) { primarySummary(in).Known = false },
		},
		{
			name:  "the policy has not arrived",
			state: status.BackupsUnknown,
			change: func(in *status.Input) {
				*primarySummary(in) = backup.Summary{Mode: backup.ModeExternal, Known: true}
			},
		},
		{
			name:   "a secondary is silent",
			state:  status.BackupsHealthy,
			change: func(in *status.Input) { delete(in.Reports, "sales-2") },
		},
		{
			name:  "no manager can be asked",
			state: status.BackupsUnknown,
			change: func(in *status.Input) {
				in.Reports = map[string]managerapi.Report{}
				condition(
					in, v1alpha1.ConditionBackupsHealthy, metav1.ConditionTrue, v1alpha1.ReasonAsExpected,
					"all is well",
				)
			},
		},
		{
			name:  "only the operator knows of a problem",
			state: status.BackupsFailing,
			change: func(in *status.Input) {
				condition(in, v1alpha1.ConditionBackupsHealthy, metav1.ConditionFalse, v1alpha1.ReasonRestoreUnproven,
					"no restore test has succeeded for 14 days")
			},
		},
		{
			name:  "proven",
			state: status.BackupsHealthy,
			change: func(in *status.Input) {
				in.Group.Status.RestoreTest = &v1alpha1.RestoreTestStatus{
					LastSuccess: restoreTestResult(v1alpha1.RestoreTestSucceeded),
					Databases: []v1alpha1.ProvenDatabase{
						{Name: "lake", Omitted: "5.1 TiB is above restoreTest.maxSize"},
						{Name: "hr"},
					},
				}
			},
		},
		{
			name:  "a restore test runs after a failed one",
			state: status.BackupsHealthy,
			change: func(in *status.Input) {
				in.Group.Status.RestoreTest = &v1alpha1.RestoreTestStatus{
					LastSuccess: restoreTestResult(v1alpha1.RestoreTestSucceeded),
					LastFailure: restoreTestResult(v1alpha1.RestoreTestFailed),
					Current: &v1alpha1.RestoreTestRun{
						StartedAt: metav1.NewTime(before(time.Minute)),
						Message:   "checking orders (1 of 4)",
					},
				}
			},
		},
		{
			name:  "a restore test was skipped",
			state: status.BackupsHealthy,
			change: func(in *status.Input) {
				in.Group.Status.RestoreTest = &v1alpha1.RestoreTestStatus{
					Last: restoreTestResult(v1alpha1.RestoreTestSkipped),
				}
			},
		},
		{
			name:  "External",
			state: status.BackupsNotManaged,
			change: func(in *status.Input) {
				in.Group.Spec.Backup = nil
				condition(in, v1alpha1.ConditionDatabasesBackedUp, metav1.ConditionFalse,
					v1alpha1.ReasonFullBackupMissing,
					"1 of 4 databases without a full backup: hr")
			},
		},
		{
			name:  "DiscardLog",
			state: status.BackupsNotManaged,
			change: func(in *status.Input) {
				in.Group.Spec.Backup = &v1alpha1.BackupSpec{Mode: v1alpha1.BackupDiscardLog}
			},
		},
	} {
		in := backedUp()
		c.change(&in)

		d := buildFixture(in)
		if d.Backups.State != c.state {
			t.Errorf("%s: state %s, want %s", c.name, d.Backups.State, c.state)
		}

		hasOneProblem := len(d.Diagnosis.Causes) == 1 && d.Problems[0].Code != ""
		if hasOneProblem != (c.state == status.BackupsFailing) {
			t.Errorf("%s: problems %v, want one with a code only for failing backups", c.name, d.Problems)
		}

		if d.ExitCode != 0 {
			t.Errorf("%s: exit code %d, want 0", c.name, d.ExitCode)
		}

		fmt.Fprintf(&all, "# %s\n%s\n", c.name, backupsText(in))
	}

	golden(t, "backups.golden", []byte(all.String()))
}

func backupsText(in status.Input) string {
	d := buildFixture(in)
	s, _, _, _ := iostreams.Test()
	x := &textPrinter{doc: d, streams: s, options: textOptions{Now: now, Self: program}}
	x.printBackups(d.Backups, d.Name)
	x.printDiagnosis(d.Diagnosis)
	x.printBackupNotes(d.Backups, d.Diagnosis)
	x.wrapBuffer()

	return x.finished.String()
}

func TestBackups_AWindowOfTodayBeginsAtItsFirstSecond(t *testing.T) {
	t.Parallel()

	in := backedUp()
	in.Reports["sales-0"].Restorable[0].From = before(30500 * time.Millisecond)

	if got := backupsText(in); !strings.Contains(got, "restorable from 2026-08-22T08:15:05Z (31s ago) for audit") {
		t.Error(got)
	}
}

func TestBackups_TheNextTryIsThatOfTheStore(t *testing.T) {
	t.Parallel()
	in := backedUp()
	s := withRefusedKey(primarySummary(&in))
	s.Problems[0].Severity = backup.SeverityNote
	s.Problems = append(s.Problems, backup.Problem{
		Severity: backup.SeverityConflict,
		Reason:   "ForeignLogBackups",
		Message:  "a job",
		Remedy:   "stop that job",
	})

	if got := backupsText(in); !strings.Contains(got, "Stop that job.\n") ||
		!strings.Contains(got, "It is tried again in 20s") {
		t.Error(got)
	}
}

func TestBackups_TheRemedyInTheConditionIsSaidOnce(t *testing.T) {
	t.Parallel()
	in := backedUp()
	in.Group.Status.Backup = &v1alpha1.BackupStatus{
		Problems: []v1alpha1.BackupProblem{{Message: "a job", Remedy: "stop it"}},
	}
	condition(
		&in, v1alpha1.ConditionBackupsHealthy, metav1.ConditionFalse, v1alpha1.ReasonBackupConflict, "a job; stop it",
	)

	if got := backupsText(in); strings.Count(strings.ToLower(got), "stop it") != 1 {
		t.Error(got)
	}
}

func TestBackups_AWatchIgnoresEachNewLogBackup(t *testing.T) {
	t.Parallel()
	in := backedUp()
	fingerprint := func() string { return status.Snapshot{Group: new(buildFixture(in))}.Fingerprint() }
	first := fingerprint()
	primarySummary(&in).Until = now

	if fingerprint() != first {
		t.Error("a new log backup changes the fingerprint")
	}

	if withRefusedKey(primarySummary(&in)); fingerprint() == first {
		t.Error("a problem does not change the fingerprint")
	}
}

func TestBackups_AFailureIsFollowedByItsCostButNotByWhatIsWell(t *testing.T) {
	t.Parallel()
	in := backedUp()
	withRefusedKey(primarySummary(&in))

	screen, err := GroupText(buildFixture(in), program, now)
	if err != nil || strings.Contains(screen, "Summary") || !strings.Contains(screen, "not in the store yet: 11") {
		t.Error(screen, err)
	}
}

func TestBackups_NoNoteRepeatsThatADatabaseIsOffline(t *testing.T) {
	t.Parallel()
	in := backedUp()
	in.Group.Status.UnavailableDatabases = []v1alpha1.UnavailableDatabase{
		{Name: "old", State: "OFFLINE", Reason: v1alpha1.ReasonDatabaseOffline, Replica: "sales-0"},
	}
	primarySummary(&in).Problems = []backup.Problem{
		{Severity: backup.SeverityNote, Reason: "NotOnline", Database: "old", Message: "the same news"},
		{Severity: backup.SeverityNote, Reason: "NotOnline", Database: "other", Message: "further news"},
	}

	screen, err := GroupText(buildFixture(in), program, now)
	if err != nil || strings.Contains(screen, "Summary") || strings.Contains(screen, "the same news") ||
		!strings.Contains(screen, "further news") {
		t.Error(screen, err)
	}
}
