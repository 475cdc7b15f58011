package overview

import (
	"context"
	_ "embed" // for the templates and the style
	"fmt"
	"html/template"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/web"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Style is the style of the Group page.
//
//go:embed group.css
var Style string

var (
	//go:embed group.html
	groupText string
	//go:embed topology.html
	topologyText string

	groupPage = web.MustParse(groupText+topologyText, template.FuncMap{
		"fit":      func(n int, text string) string { return humanize.CutMiddle(text, n) },
		"lossTone": lossTone,
	})
)

// Group is the first page of a group or an instance.
func Group(base *status.Collector) web.Page {
	return web.Page{
		Title: "Overview",
		Every: time.Second,
		Style: Style,
		Open: func(ctx context.Context, t web.Target) web.Look {
			c := t.Collector(base)
			clk := base.Source.Clock()
			c.Client, c.Asker = newCachingClient(c.Client, clk), newFailFastAsker(ctx, c.Asker, clk)

			return func(ctx context.Context) (web.View, error) {
				seen, err := c.Look(ctx, t.Name)
				if err != nil {
					return web.View{}, err
				}

				p := newGroupData(seen, t, clk.Now())
				if err := p.Topology.readZones(ctx, c.Client); apierrors.IsForbidden(err) {
					p.unseen = append(p.unseen, "zones: you are not allowed to list nodes")
				} else if err != nil {
					p.unseen = append(p.unseen, "zones: "+status.Brief(err))
				}

				return p.renderView()
			}
		},
	}
}

// GroupView renders the Group page from what was seen at a time. It draws no zones, because the status has none.
func GroupView(seen status.Seen, t web.Target, now time.Time) (web.View, error) {
	return newGroupData(seen, t, now).renderView()
}

func (t *topology) readZones(ctx context.Context, c client.Reader) error {
	for i := range t.Replicas {
		r := &t.Replicas[i]
		if r.Node == "" {
			continue
		}

		var nodes corev1.NodeList // the role view may list nodes, but not get them
		if err := c.List(ctx, &nodes, client.MatchingFields{"metadata.name": r.Node}); err != nil {
			return err
		}

		for _, n := range nodes.Items {
			r.zone = n.Labels[corev1.LabelTopologyZone]
		}
	}

	return nil
}

// groupData is the data of group.html.
type groupData struct {
	Target         web.Target
	Level          status.Level
	Phase, Primary string
	Verdict        status.Verdict
	Topology       topology
	Takeover       takeover
	Restorable     restorable
	Problems       []problem
	Seeding        []seeding
	Recoveries     []status.Recovery
	// Databases is nil for an instance, whose status lists none.
	Databases *grid
	Volumes   []volume
	Facts     []fact

	unseen []string
}

func newGroupData(seen status.Seen, t web.Target, now time.Time) *groupData {
	p := &groupData{Target: t, Phase: seen.Phase()}
	if d := seen.Group; d != nil {
		p.Primary, p.Verdict, p.Topology, p.Takeover = d.Primary, d.Verdict(now, true), groupTopology(d),
			groupTakeover(d, t)
		p.Recoveries = d.Recoveries[:min(len(d.Recoveries), maxDatabases)]
		p.Seeding, p.Databases, p.Facts = newSeedings(d), newGrid(d, t), groupFacts(d, now)
		p.setCommonFields(d.Backups, d.Problems, d.Volumes, d.Errors, now)

		return p
	}

	d := seen.Instance
	p.Verdict, p.Topology, p.Takeover, p.Facts = d.Verdict(true), instanceTopology(d), instanceTakeover(),
		instanceFacts(d, now)
	p.setCommonFields(d.Backups, d.Problems, d.Volumes, d.Errors, now)

	return p
}

// setCommonFields sets what groups and instances have in common.
func (p *groupData) setCommonFields(
	b status.Backups,
	problems []status.Problem,
	volumes []status.Volume,
	errs []status.Unseen,
	now time.Time,
) {
	p.Level = p.Verdict.Level
	p.Restorable, p.Problems, p.Volumes = newRestorable(b, now), newProblems(problems, b, now), newVolumes(volumes)
	for _, e := range errs {
		if !slices.Contains(p.unseen, e.Message) {
			p.unseen = append(p.unseen, e.Message)
		}
	}
}

func (p *groupData) renderView() (web.View, error) {
	body, err := groupPage.Render(p)
	sign := map[status.Level]string{status.LevelOK: "✔", status.LevelWarn: "!", status.LevelBad: "✖"}[p.Level]

	return web.View{Body: body, Unseen: p.unseen, Summary: fmt.Sprintf("%s %s", sign, p.Verdict.Word)}, err
}

// Tones are the classes of app.css for a state. The first three are also the values of status.Level.
const (
	toneOK      = "ok"
	toneWarning = "warning"
	toneError   = "error"
	toneBusy    = "busy"
	toneUnknown = "unknown"
)

// firstWord returns the first word in lower case.
func firstWord(text string) string {
	word, _, _ := strings.Cut(text, " ")
	return strings.ToLower(word)
}
