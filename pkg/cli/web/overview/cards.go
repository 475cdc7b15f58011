package overview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// restorable says how far back the databases can be restored.
type restorable struct {
	Tone, Answer string
	Details      []string
}

// newRestorable returns the card that says to which times the databases can be restored. Its color follows the state of
// the backups.
func newRestorable(state status.Backups, now time.Time) restorable {
	const notTakenByOperator = "not taken by the operator"

	card := restorable{Tone: toneUnknown, Answer: cmp.Or(backups.Restorable(state, now), notTakenByOperator)}
	switch {
	case state.State == status.BackupsFailing, state.Mode == v1alpha1.BackupDiscardLog:
		card.Tone = toneWarning
	case state.State == status.BackupsHealthy:
		card.Tone = toneOK
	case state.State == status.BackupsWaiting:
		card.Tone = toneBusy
	}

	// What is known about other software's backups is a detail, however long it is.
	if state.Mode == v1alpha1.BackupExternal && state.Message != "" {
		card.Answer = notTakenByOperator
		card.Details = append(card.Details, state.Message)
	}

	card.Details = append(card.Details, backups.Exceptions(state, now)...)
	if state.Store != "" {
		card.Details = append(card.Details, "in "+state.Store)
	}

	if len(state.NotChecked) > 0 && state.Message == "" {
		card.Details = append(card.Details,
			"not checked: databases outside the group on "+strings.Join(state.NotChecked, ", "))
	}

	card.Details = append(card.Details, backups.ProofLines(state.RestoreTest, now)...)

	return card
}

// volume is the use of a volume, with its size and forecast.
type volume struct {
	fullness
	Replica, Detail string
}

// newVolumes prepares the volumes for display, each with its use, its size and, if known, the time until it is full.
func newVolumes(list []status.Volume) (volumes []volume) {
	for _, reported := range list {
		shown := volume{
			fullness: fullness{Label: reported.Name, Percent: reported.UsedPercent},
			Replica:  reported.Replica,
			Detail:   "of " + humanize.Size(reported.SizeBytes),
		}
		if reported.FullInSeconds != nil && reported.UsedPercent < 100 {
			shown.Detail += " · full in ~" + humanize.Seconds(max(int64(*reported.FullInSeconds), 1))
		}

		volumes = append(volumes, shown)
	}

	return volumes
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

// newSeedings returns the seeding progress of each replica, with a row for each unfinished database, up to
// maxDatabases.
func newSeedings(doc *status.Document) (all []seeding) {
	for _, reported := range doc.Seeding {
		shown := seeding{Seeding: reported}
		for _, db := range reported.Databases {
			if db.State != "done" && len(shown.Rows) < maxDatabases {
				shown.Rows = append(shown.Rows, newSeedingRow(db))
			}
		}

		all = append(all, shown)
	}

	return all
}

// newSeedingRow returns the table row for the seeding of one database, with as much as is known of its progress, rate
// and time left.
func newSeedingRow(db status.SeedingStatus) seedingRow {
	row := seedingRow{Database: db.Database, State: db.State, Percent: -1} // -1 means unknown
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

// groupFacts returns the rows of the card Details for a group: its name, primary, health, running activities and
// versions.
func groupFacts(doc *status.Document, now time.Time) []fact {
	facts := []fact{{Label: "Availability group", Text: doc.Group}}
	if doc.PrimarySince != nil {
		facts = append(facts, fact{
			Label: "Primary",
			Text:  fmt.Sprintf("%s for %s (%s)", doc.Primary, humanize.Age(now.Sub(*doc.PrimarySince)), doc.PrimaryBy),
		})
	}

	const includeCleanResult = true

	facts = append(facts, fact{Label: "Health", Text: doc.HealthText(now, includeCleanResult)})
	for _, s := range doc.SharedNodes {
		facts = append(facts, fact{Label: "Nodes", Text: s.Message})
	}

	return nonEmptyFacts(
		facts, activityFacts(doc.Drain, doc.Restore, doc.Imports),
		versionFacts(doc.ServerVersion, doc.Operator, doc.PluginVersion),
	)
}

// instanceFacts returns the rows of the card Details for an instance: its pod's age, running activities and versions.
func instanceFacts(doc *status.InstanceDocument, now time.Time) []fact {
	var facts []fact
	if doc.Since != nil {
		facts = append(facts, fact{Label: "Pod", Text: doc.Name + "-0 for " + humanize.Age(now.Sub(*doc.Since))})
	}

	return nonEmptyFacts(
		facts, activityFacts(doc.Drain, doc.Restore, doc.Imports),
		versionFacts(doc.ServerVersion, doc.Operator, doc.PluginVersion),
	)
}

func nonEmptyFacts(lists ...[]fact) []fact {
	return slices.DeleteFunc(slices.Concat(lists...), func(f fact) bool { return f.Text == "" })
}

// activityFacts returns a row of the card Details for a drain, an unfinished restore, and each import.
func activityFacts(drain *status.Drain, restore *v1alpha1.ServerRestoreStatus, imports []status.Import) (facts []fact) {
	if drain != nil {
		facts = append(facts, fact{Label: "Drain", Text: drain.Message})
	}

	if restore != nil && restore.Archive != "" && restore.CompletedAt == nil {
		facts = append(facts, fact{
			Label: "Restore",
			Text:  "from archive " + restore.Archive + " · " + backups.RestoreProgress(restore),
		})
	}

	for _, imported := range imports {
		facts = append(facts, fact{Label: "Import", Text: imported.Database + ": " + imported.Text()})
	}

	return facts
}

func versionFacts(server string, operator *status.Operator, plugin string) []fact {
	all := []fact{{Label: "SQL Server", Text: server}}
	if operator != nil {
		all = append(all, fact{Label: "Operator", Text: operator.Version})
	}

	return append(all, fact{Label: "Plugin", Text: plugin})
}
