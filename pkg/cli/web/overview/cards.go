package overview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// restorable says how far back the databases can be restored.
type restorable struct {
	Tone, Answer string
	Details      []string
}

func newRestorable(b status.Backups, now time.Time) restorable {
	r := restorable{Tone: toneUnknown, Answer: cmp.Or(backups.Restorable(b, now), "not taken by the operator")}
	switch {
	case b.State == status.BackupsFailing, b.Mode == v1alpha1.BackupDiscardLog:
		r.Tone = toneWarning
	case b.State == status.BackupsHealthy:
		r.Tone = toneOK
	case b.State == status.BackupsWaiting:
		r.Tone = toneBusy
	}

	if b.Store != "" {
		r.Details = append(r.Details, "in "+b.Store)
	}

	if len(b.NotChecked) > 0 && b.Message == "" {
		r.Details = append(r.Details, "not checked: databases outside the group on "+strings.Join(b.NotChecked, ", "))
	}

	r.Details = append(r.Details, backups.ProofLines(b.RestoreTest, now)...)

	return r
}

// problem is a status.Problem. One of the backups has a Remedy in words instead of commands.
type problem struct {
	status.Problem
	Remedy string
}

func newProblems(list []status.Problem, b status.Backups, now time.Time) (all []problem) {
	for _, p := range list {
		x := problem{Problem: p}
		if p.OfBackups() && len(b.Problems) > 0 {
			worst := b.Problems[0]

			x.Message = backups.Clauses(backups.ProblemText(worst, now), backups.Effect(worst, false, now))
			x.Remedy = worst.Remedy
			if more := len(b.Problems) - 1 + b.MoreProblems; more > 0 {
				x.Message += fmt.Sprintf(" (and %d more)", more)
			}
		}

		all = append(all, x)
	}

	return all
}

// volume is the use of a volume, with its size and forecast.
type volume struct {
	fullness
	Replica, Detail string
}

func newVolumes(list []status.Volume) (all []volume) {
	for _, v := range list {
		x := volume{
			fullness: fullness{Label: v.Name, Percent: v.UsedPercent},
			Replica:  v.Replica,
			Detail:   "of " + humanize.Size(v.SizeBytes),
		}
		if v.FullInSeconds != nil && v.UsedPercent < 100 {
			x.Detail += " · full in ~" + humanize.Seconds(max(int64(*v.FullInSeconds), 1))
		}

		all = append(all, x)
	}

	return all
}

// seeding is the progress of one replica.
type seeding struct {
	status.Seeding
	Rows []seedingRow
}

type seedingRow struct {
	Database, State, Detail string
	// Percent is -1 if it is unknown.
	Percent int
}

func newSeedings(d *status.Document) (all []seeding) {
	for _, s := range d.Seeding {
		x := seeding{Seeding: s}
		for _, db := range s.Databases {
			if db.State != "done" && len(x.Rows) < maxDatabases {
				x.Rows = append(x.Rows, newSeedingRow(db))
			}
		}

		all = append(all, x)
	}

	return all
}

func newSeedingRow(db status.SeedingStatus) seedingRow {
	row := seedingRow{Database: db.Database, State: db.State, Percent: -1}
	if share, known := db.Share(); known {
		row.Percent = int(share * 100)
	}

	var parts []string
	if db.Transferred != nil && db.Size != nil {
		parts = append(parts, humanize.Size(*db.Transferred)+" of "+humanize.Size(*db.Size))
	}

	if db.Rate != nil && *db.Rate > 0 {
		parts = append(parts, humanize.Size(*db.Rate)+"/s")
	}

	if db.LeftSeconds != nil {
		parts = append(parts, humanize.Seconds(int64(*db.LeftSeconds))+" left")
	}

	if db.Attempts > 1 {
		parts = append(parts, fmt.Sprintf("attempt %d", db.Attempts))
	}

	row.Detail = strings.Join(parts, " · ")

	return row
}

// fact is one row of the card Details.
type fact struct{ Label, Text string }

func groupFacts(d *status.Document, now time.Time) []fact {
	all := []fact{{Label: "Availability group", Text: d.Group}}
	if d.PrimarySince != nil {
		all = append(all, fact{
			Label: "Primary",
			Text:  fmt.Sprintf("%s for %s (%s)", d.Primary, humanize.Age(now.Sub(*d.PrimarySince)), d.PrimaryBy),
		})
	}

	all = append(all, fact{Label: "Health", Text: d.HealthText(now, true)})
	for _, s := range d.SharedNodes {
		all = append(all, fact{Label: "Nodes", Text: s.Message})
	}

	return nonEmptyFacts(
		all, activityFacts(d.Drain, d.Restore, d.Imports), versionFacts(d.ServerVersion, d.Operator, d.PluginVersion),
	)
}

func instanceFacts(d *status.InstanceDocument, now time.Time) []fact {
	var all []fact
	if d.Since != nil {
		all = append(all, fact{Label: "Pod", Text: d.Name + "-0 for " + humanize.Age(now.Sub(*d.Since))})
	}

	return nonEmptyFacts(
		all, activityFacts(d.Drain, d.Restore, d.Imports), versionFacts(d.ServerVersion, d.Operator, d.PluginVersion),
	)
}

func nonEmptyFacts(lists ...[]fact) []fact {
	return slices.DeleteFunc(slices.Concat(lists...), func(f fact) bool { return f.Text == "" })
}

func activityFacts(drain *status.Drain, restore *v1alpha1.ServerRestoreStatus, imports []status.Import) (all []fact) {
	if drain != nil {
		all = append(all, fact{Label: "Drain", Text: drain.Message})
	}

	if restore != nil && restore.Archive != "" && restore.CompletedAt == nil {
		all = append(all, fact{
			Label: "Restore",
			Text:  "from archive " + restore.Archive + " · " + backups.RestoreProgress(restore),
		})
	}

	for _, x := range imports {
		all = append(all, fact{Label: "Import", Text: x.Database + ": " + x.Text()})
	}

	return all
}

func versionFacts(server string, operator *status.Operator, plugin string) []fact {
	all := []fact{{Label: "SQL Server", Text: server}}
	if operator != nil {
		all = append(all, fact{Label: "Operator", Text: operator.Version})
	}

	return append(all, fact{Label: "Plugin", Text: plugin})
}
