package status

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// printRecentCrashes prints the latest crash of the last day, which a running server does not show otherwise.
func (t *textPrinter) printRecentCrashes(crashes []v1alpha1.JournalEntry, name string) {
	if len(crashes) == 0 {
		return
	}

	latest := crashes[len(crashes)-1]

	t.startSection("Crashes of the last 24 hours")
	t.printRow("Latest", "%s, %s ago: %s", latest.Subject, humanize.Age(t.options.Now.Sub(latest.At.Time)), latest.New)
	t.printRow("See all", "%s", t.options.Self.Command("history", name))
}
