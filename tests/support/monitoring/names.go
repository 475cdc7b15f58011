package monitoring

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Query is a PromQL expression with the texts that name labels of its result.
type Query struct{ Where, Expr, Template string }

// Selector returns the series and the label whose values a variable offers.
func (v Variable) Selector() (series, label string) {
	m := regexp.MustCompile(`^label_values\((.*), (\w+)\)$`).FindStringSubmatch(v.Query)
	if m == nil {
		return "", ""
	}

	return m[1], m[2]
}

// Queries returns those of all alerts, variables and panels.
func (i Installation) Queries(t *testing.T) []Query {
	t.Helper()

	var all []Query
	for _, r := range i.Rules(t) {
		all = append(all, Query{
			Where:    r.Alert,
			Expr:     r.Expr,
			Template: r.Annotations["summary"] + r.Annotations["command"],
		})
	}

	for _, d := range i.Dashboards(t) {
		for _, v := range d.Templating.List {
			if series, label := v.Selector(); v.Type == "query" {
				all = append(all, Query{Where: d.Title + ": $" + v.Name, Expr: series, Template: "{{" + label + "}}"})
			}
		}

		for _, p := range d.Panels {
			for _, q := range p.Targets {
				all = append(all, Query{Where: d.Title + ": " + p.Title, Expr: q.Expr, Template: q.LegendFormat})
			}
		}
	}

	return all
}

// Metrics has the label names of each metric.
type Metrics map[string][]string

// targetLabels are those that the Prometheus operator gives each series of a PodMonitor.
var targetLabels = []string{"container", "endpoint", "instance", "job", "namespace", "pod"}

var (
	quoted    = regexp.MustCompile(`"[^"]*"`)
	grouping  = regexp.MustCompile(`\b(by|on|ignoring|group_left|group_right|without) \(([^)]*)\)`)
	ranges    = regexp.MustCompile(`\[[^\]]*\]`)
	selector  = regexp.MustCompile(`\b([a-z_]\w*)( ?\(|\{[^}]*\})?`)
	word      = regexp.MustCompile(`\w+`)
	templated = regexp.MustCompile(`\$labels\.(\w+)|\{\{(\w+)\}\}`)
	// relabeled matches the arguments of label_replace and label_join: the new label, and two from which it comes.
	relabeled = regexp.MustCompile(`, "(\w+)", (?:"\$1", "(\w+)"|"-", "(\w+)", "(\w+)"|"[^"]+\$1", "(\w+)")`)
)

// Lacks returns the metrics and labels that a query names and m does not have. It knows the PromQL of
// this repository, not all of it.
func (m Metrics) Lacks(q Query) []string {
	known := slices.Clone(targetLabels)
	used := []string{}
	for _, r := range relabeled.FindAllStringSubmatch(q.Expr, -1) {
		known = append(known, r[1])
		used = append(used, r[2:]...)
	}

	for _, r := range templated.FindAllStringSubmatch(q.Template, -1) {
		used = append(used, r[1:]...)
	}

	bare := ranges.ReplaceAllString(quoted.ReplaceAllString(q.Expr, ""), "")
	for _, g := range grouping.FindAllStringSubmatch(bare, -1) {
		used = append(used, word.FindAllString(g[2], -1)...)
	}

	var lacks []string
	for _, s := range selector.FindAllStringSubmatch(grouping.ReplaceAllString(bare, "()"), -1) {
		name := s[1]
		matchers := s[2]
		if strings.HasSuffix(matchers, "(") || slices.Contains([]string{"and", "or", "unless", "offset"}, name) {
			continue
		}

		labels, ok := m[name]
		if !ok {
			lacks = append(lacks, "metric "+name)
		}

		known = append(known, labels...)
		for _, l := range word.FindAllString(matchers, -1) {
			if ok && !slices.Contains(labels, l) && !slices.Contains(targetLabels, l) {
				lacks = append(lacks, fmt.Sprintf("label %s of %s", l, name))
			}
		}
	}

	for _, l := range used {
		if l != "" && !slices.Contains(known, l) {
			lacks = append(lacks, "label "+l)
		}
	}

	return slices.Compact(slices.Sorted(slices.Values(lacks)))
}

// Clashes returns the metrics with a label that a scrape would rename to exported_…, or that would
// replace one of the target.
// Only the honored labels may do the latter.
func (m Metrics) Clashes(honored ...string) []string {
	var out []string
	for name, labels := range m {
		for _, l := range labels {
			if slices.Contains(targetLabels, l) && !slices.Contains(honored, l) {
				out = append(out, fmt.Sprintf("label %s of %s", l, name))
			}
		}
	}

	return out
}
