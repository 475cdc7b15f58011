package overview

import (
	"cmp"
	"context"
	_ "embed" // for the template, the style and the script
	"errors"
	"fmt"
	"html/template"
	"maps"
	"slices"
	"strconv"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/web"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

var (
	//go:embed fleet.html
	fleetText string
	//go:embed fleetrow.html
	rowText string
	//go:embed fleet.css
	fleetStyle string
	//go:embed fleet.js
	fleetScript string

	fleetPage = web.MustParse(fleetText, nil)
	rowPage   = web.MustParse(rowText, nil)
)

// Fleet is the page of all groups and instances, worst first.
func Fleet(collector *status.Collector) web.Page {
	return web.Page{
		Title:  "Fleet",
		Every:  2 * time.Second,
		Style:  fleetStyle,
		Script: fleetScript,
		Open: func(ctx context.Context, target web.Target) web.Look {
			config, err := collector.Source.RESTConfig()
			var openWatch watcher
			if err == nil {
				openWatch, err = newWatcher(config, collector.Client)
			}

			if err != nil {
				return func(context.Context) (web.View, error) { return web.View{}, err }
			}

			return openFleet(ctx, collector, openWatch, target).readView
		},
	}
}

// fleet is the state of an open Fleet page.
type fleet struct {
	collector *status.Collector
	target    web.Target
	mirrors   mirrors
	sampler   *sampler
	// rendered has the rows of the last look, because most stay the same and rendering is what costs most.
	rendered map[string]template.HTML
}

// openFleet sets up the page that lists all groups and instances. The page refreshes often, so it reads them from
// copies in memory that watches keep current.
func openFleet(ctx context.Context, base *status.Collector, openWatch watcher, target web.Target) *fleet {
	collector := target.Collector(base)
	clk := base.Source.Clock()
	mirrored := newMirrors(ctx, newCachingClient(collector.Client, clk), openWatch, clk)
	collector.Client = mirrored

	return &fleet{
		collector: collector,
		target:    target,
		mirrors:   mirrored,
		sampler:   newSampler(ctx, collector.Asker, clk),
	}
}

// fleetData is the data of fleet.html.
type fleetData struct {
	Rows       []fleetRow
	Namespaces []string
	// Bad, Warned and OK count the levels, and Unsafe the rows whose backups fail.
	Bad, Warned, OK, Unsafe int
	// Sampled is about the age of the oldest sample.
	Sampled string
	// Create is the command for an empty fleet.
	Create string
}

// readView reads all groups and instances, and renders the Fleet page with a row for each. Lag and possible loss
// come from samples of the primaries' instance managers.
func (f *fleet) readView(ctx context.Context) (web.View, error) {
	doc, err := f.collector.List(ctx, f.target.Namespace == "")
	if err != nil {
		return web.View{}, err
	}

	rows := make([]fleetRow, len(doc.Items))
	var sources []source
	for i, item := range doc.Items {
		rows[i] = newFleetRow(item)
		if rows[i].source.pod.Name != "" {
			sources = append(sources, rows[i].source)
		}
	}

	samples := f.sampler.refreshSamples(ctx, sources)
	now := f.collector.Source.Clock().Now()
	for i := range rows {
		rows[i].showSample(samples[rows[i].source.pod], now)
	}

	if err := f.renderRows(rows); err != nil {
		return web.View{}, err
	}

	data := sortAndCountRows(rows)
	data.Sampled = formatOldestSampleAge(samples, now)
	data.Create = f.target.Self.Command("create ag", "--help")
	body, err := fleetPage.Render(data)

	return web.View{Body: body, Summary: data.tabSummary(), Unseen: f.describeUnreadSources(doc.Errors, samples)}, err
}

// renderRows sets the HTML of each row. Rendering is costly, so a row whose cells are unchanged since the last refresh
// reuses its HTML.
func (f *fleet) renderRows(rows []fleetRow) (err error) {
	rendered := make(map[string]template.HTML, len(rows))
	for i := range rows {
		row := &rows[i]

		key := fmt.Sprintf("%+v", row.cells)
		row.HTML = f.rendered[key]
		if row.HTML == "" {
			if row.HTML, err = rowPage.Render(row.cells); err != nil {
				return err
			}
		}

		rendered[key] = row.HTML
	}

	f.rendered = rendered

	return nil
}

// sortAndCountRows returns the data of the Fleet page: the rows, their counts by health, and their namespaces. It sorts
// the rows in place, so that those that need attention come first.
func sortAndCountRows(rows []fleetRow) fleetData {
	data := fleetData{Rows: rows}
	namespaces := map[string]bool{}
	for _, row := range rows {
		namespaces[row.Namespace] = true
		switch row.Level {
		case status.LevelBad:
			data.Bad++
		case status.LevelWarn:
			data.Warned++
		case status.LevelOK:
			data.OK++
		}

		if row.BackupsFailing {
			data.Unsafe++
		}
	}

	slices.SortStableFunc(rows, func(a, b fleetRow) int { return cmp.Compare(a.sortRank(), b.sortRank()) })
	data.Namespaces = slices.Sorted(maps.Keys(namespaces))

	return data
}

// tabSummary returns the worst state in the fleet as a short text for the title of the browser tab.
func (d fleetData) tabSummary() string {
	switch {
	case d.Bad > 0:
		return fmt.Sprintf("✖ %d down", d.Bad)
	case d.Warned > 0:
		return fmt.Sprintf("! %d not healthy", d.Warned)
	case d.Unsafe > 0:
		return "! backups failing"
	case d.OK > 0:
		return fmt.Sprintf("✔ %d healthy", d.OK)
	}

	return ""
}

// formatOldestSampleAge formats the age of the oldest sample. It rounds up, so that the text rarely changes.
func formatOldestSampleAge(samples map[client.ObjectKey]sample, now time.Time) string {
	var oldest time.Duration
	for _, s := range samples {
		if s.err == nil {
			oldest = max(oldest, now.Sub(s.at))
		}
	}

	return humanize.Age(oldest.Truncate(15*time.Second) + 15*time.Second)
}

// describeUnreadSources returns a message for each kind of data that the Fleet page lacks: failed reads, a failed watch
// of the groups, and instance managers that are forbidden or unreachable.
func (f *fleet) describeUnreadSources(
	errs []status.ReadError,
	samples map[client.ObjectKey]sample,
) (messages []string) {
	for _, e := range errs {
		messages = append(messages, e.Message)
	}

	if groups := f.mirrors.groups; groups.watchErr != nil && groups.current != nil {
		messages = append(messages,
			"changes appear late in a large fleet, because groups cannot be watched: "+
				status.ShortError(groups.watchErr))
	}

	return append(messages, describeFailedSamples(samples)...)
}

// describeFailedSamples returns up to two messages about missing samples: one names the namespaces in which the user
// may not ask the instance managers, and one the pods that have not responded.
func describeFailedSamples(samples map[client.ObjectKey]sample) (messages []string) {
	forbidden := map[string]bool{}
	unreachable := map[string]bool{}
	for pod, sampled := range samples {
		if errors.Is(sampled.err, cluster.ErrManagersForbidden) {
			forbidden[pod.Namespace] = true
		} else if sampled.err != nil {
			unreachable[pod.String()] = true
		}
	}

	if len(forbidden) > 0 {
		messages = append(messages,
			fmt.Sprintf("lag and restorable times: %s in namespace %s",
				cluster.ErrManagersForbidden, nameFirstFew(forbidden)))
	}

	if len(unreachable) > 0 {
		messages = append(messages, "lag and restorable times: no report from "+nameFirstFew(unreachable))
	}

	return messages
}

// nameFirstFew names the first few of a set, and counts the others.
func nameFirstFew(set map[string]bool) string {
	const maxNames = 3
	names := slices.Sorted(maps.Keys(set))
	if len(names) > maxNames {
		names = append(names[:maxNames], strconv.Itoa(len(names)-maxNames)+" more")
	}

	return humanize.Names(names)
}
