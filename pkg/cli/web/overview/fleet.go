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

	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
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
func Fleet(c *status.Collector) web.Page {
	return web.Page{
		Title:  "Fleet",
		Every:  2 * time.Second,
		Style:  fleetStyle,
		Script: fleetScript,
		Open: func(ctx context.Context, t web.Target) web.Look {
			config, err := c.Source.RESTConfig()
			var w watcher
			if err == nil {
				w, err = newWatcher(config, c.Client)
			}

			if err != nil {
				return func(context.Context) (web.View, error) { return web.View{}, err }
			}

			return openFleet(ctx, c, w, t).readView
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

func openFleet(ctx context.Context, base *status.Collector, w watcher, t web.Target) *fleet {
	c := t.Collector(base)
	clk := base.Source.Clock()
	m := newMirrors(ctx, newCachingClient(c.Client, clk), w, clk)
	c.Client = m

	return &fleet{collector: c, target: t, mirrors: m, sampler: newSampler(ctx, c.Asker, clk)}
}

// fleetData is the data of fleet.html.
type fleetData struct {
	Rows       []fleetRow
	Namespaces []string
	// Bad, Warned and OK count the levels, and Unsafe the rows whose backups fail.
	Bad, Warned, OK, Unsafe int
	// Sampled is about the age of the oldest sample, and Zone the time zone of the page.
	Sampled, Zone string
	// Create is the command for an empty fleet.
	Create string
}

func (f *fleet) readView(ctx context.Context) (web.View, error) {
	doc, err := f.collector.List(ctx, f.target.Namespace == "")
	if err != nil {
		return web.View{}, err
	}

	rows := make([]fleetRow, len(doc.Items))
	var sources []source
	for i, item := range doc.Items {
		rows[i] = newFleetRow(item, f.objectOf(item))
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

	data := countRows(rows)
	data.Sampled, data.Zone, data.Create = sampledWithin(samples, now), humanize.Zone(now),
		f.target.Self.Command("create ag", "--help")
	body, err := fleetPage.Render(data)

	return web.View{Body: body, Summary: data.tabSummary(), Unseen: f.describeUnreadSources(doc.Errors, samples)}, err
}

func (f *fleet) renderRows(rows []fleetRow) (err error) {
	rendered := make(map[string]template.HTML, len(rows))
	for i := range rows {
		r := &rows[i]

		key := fmt.Sprintf("%+v", r.cells)
		r.HTML = f.rendered[key]
		if r.HTML == "" {
			if r.HTML, err = rowPage.Render(r.cells); err != nil {
				return err
			}
		}

		rendered[key] = r.HTML
	}

	f.rendered = rendered

	return nil
}

func (f *fleet) objectOf(r status.ListRow) runtime.Object {
	key := client.ObjectKey{Namespace: r.Namespace, Name: r.Name}
	if r.Type == "AG" {
		return f.mirrors.groups.getObject(key)
	}

	return f.mirrors.instances.getObject(key)
}

// countRows counts the rows. Among those that are in order, it moves those with a full volume to the top.
func countRows(rows []fleetRow) fleetData {
	d := fleetData{Rows: rows}
	namespaces := map[string]bool{}
	for _, r := range rows {
		namespaces[r.Namespace] = true
		switch r.Level {
		case status.LevelBad:
			d.Bad++
		case status.LevelWarn:
			d.Warned++
		case status.LevelOK:
			d.OK++
		}

		if r.BackupsFailing {
			d.Unsafe++
		}
	}

	slices.SortStableFunc(rows, func(a, b fleetRow) int { return cmp.Compare(a.sortRank(), b.sortRank()) })
	d.Namespaces = slices.Sorted(maps.Keys(namespaces))

	return d
}

func (d fleetData) tabSummary() string {
	switch {
	case d.Bad > 0:
		return fmt.Sprintf("✖ %d failing", d.Bad)
	case d.Warned > 0:
		return fmt.Sprintf("! %d not healthy", d.Warned)
	case d.Unsafe > 0:
		return "! backups failing"
	case d.OK > 0:
		return fmt.Sprintf("✔ %d healthy", d.OK)
	}

	return ""
}

// sampledWithin rounds up, so that the text rarely changes.
func sampledWithin(samples map[client.ObjectKey]sample, now time.Time) string {
	var oldest time.Duration
	for _, s := range samples {
		if s.err == nil {
			oldest = max(oldest, now.Sub(s.at))
		}
	}

	return humanize.Age(oldest.Truncate(15*time.Second) + 15*time.Second)
}

func (f *fleet) describeUnreadSources(errs []status.Unseen, samples map[client.ObjectKey]sample) (all []string) {
	for _, e := range errs {
		all = append(all, e.Message)
	}

	if m := f.mirrors.groups; m.watchErr != nil && m.current != nil {
		all = append(all,
			"changes appear late in a large fleet, because groups cannot be watched: "+status.Brief(m.watchErr))
	}

	refused := map[string]bool{}
	silent := map[string]bool{}
	for pod, s := range samples {
		if errors.Is(s.err, cluster.ErrManagersForbidden) {
			refused[pod.Namespace] = true
		} else if s.err != nil {
			silent[pod.String()] = true
		}
	}

	if len(refused) > 0 {
		all = append(all,
			fmt.Sprintf("lag and restorable times: %s in namespace %s", cluster.ErrManagersForbidden, nameFirstFew(refused)))
	}

	if len(silent) > 0 {
		all = append(all, "lag and restorable times: no report from "+nameFirstFew(silent))
	}

	return all
}

// nameFirstFew names the first few of a set, and counts the others.
func nameFirstFew(set map[string]bool) string {
	const most = 3
	names := slices.Sorted(maps.Keys(set))
	if len(names) > most {
		names = append(names[:most], strconv.Itoa(len(names)-most)+" more")
	}

	return humanize.Names(names)
}
