package overview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/web"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// maxDatabases limits the rows of a table, which is rendered every second.
const maxDatabases = 50

// grid has a row for each database and a column for each replica with data.
type grid struct {
	Summary  string
	Replicas []string
	// Rows start with the databases that are not synchronized. More counts those that are left out, which All lists.
	Rows []gridRow
	More int
	All  string
}

type gridRow struct {
	Name  string
	Cells []gridCell
	// behind counts the copies that are not synchronized.
	behind int
}

type gridCell struct{ Tone, State, Detail string }

func newGrid(d *status.Document, t web.Target) *grid {
	g := &grid{
		Summary: fmt.Sprintf("%d of %d synchronized", d.DatabasesInStep, d.DatabasesTotal),
		All:     t.Self.Command("status", d.Name, "-v"),
	}
	switch {
	case d.DatabasesTotal == 0:
		g.Summary = "none in the group"
	case d.Primary == "":
		g.Summary = fmt.Sprintf("%d, not compared without a primary", d.DatabasesTotal)
		return g
	}

	for _, r := range d.Replicas {
		if r.Mode != "config" {
			g.Replicas = append(g.Replicas, r.Name)
		}
	}

	seeding := map[[2]string]bool{}
	for _, s := range d.Seeding {
		for _, db := range s.Databases {
			seeding[[2]string{s.Replica, db.Database}] = db.State != "done" && db.State != "failed"
		}
	}

	for _, db := range d.Databases { // sorted by name
		if len(g.Rows) == 0 || g.Rows[len(g.Rows)-1].Name != db.Name {
			unknown := slices.Repeat([]gridCell{{Tone: toneUnknown, State: "not reported"}}, len(g.Replicas))
			g.Rows = append(g.Rows, gridRow{Name: db.Name, Cells: unknown, behind: len(g.Replicas)})
		}

		if row, i := &g.Rows[len(g.Rows)-1], slices.Index(g.Replicas, db.Replica); i >= 0 {
			row.Cells[i] = newGridCell(db, seeding[[2]string{db.Replica, db.Name}])
			if row.Cells[i].Tone == toneOK {
				row.behind--
			}
		}
	}

	slices.SortStableFunc(g.Rows, func(a, b gridRow) int { return min(b.behind, 1) - min(a.behind, 1) })
	g.More = max(0, len(g.Rows)-maxDatabases)
	g.Rows = g.Rows[:len(g.Rows)-g.More]

	return g
}

func newGridCell(db status.Database, seeding bool) gridCell {
	if seeding {
		return gridCell{Tone: toneBusy, State: "seeding"}
	}

	c := gridCell{Tone: toneWarning, State: strings.ToLower(cmp.Or(db.Sync, db.State, "unknown"))}
	var parts []string
	if db.State != "" && db.State != "ONLINE" && db.Sync != "" {
		parts = append(parts, strings.ToLower(db.State))
	} else if db.InStep {
		c.Tone = toneOK
	}

	if db.Message != "" {
		parts = append(parts, db.Message)
	}

	for _, x := range []struct {
		label string
		value *int64
		print func(int64) string
	}{
		{label: "send ", value: db.SendQueue, print: humanize.Size},
		{label: "redo ", value: db.RedoQueue, print: humanize.Size},
		{label: "lag ", value: db.Lag, print: humanize.Seconds},
	} {
		if x.value != nil && *x.value > 0 {
			parts = append(parts, x.label+x.print(*x.value))
		}
	}

	c.Detail = strings.Join(parts, " · ")

	return c
}
