package manifests_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/clients"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/monitoring"
)

func read(t *testing.T, file string) string {
	t.Helper()

	text, err := os.ReadFile(file)
	if err != nil {
		t.Error(err)
	}

	return string(text)
}

func TestAlerts_PassTheirCasesInPromtool(t *testing.T) {
	t.Parallel()

	if testing.Short() {
		t.Skip("runs promtool")
	}

	program := clients.Program(t, "promtool", "prometheus")

	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/alerts")); err != nil {
		t.Fatal(err)
	}

	cases, _ := filepath.Glob(filepath.Join(dir, "*.yaml"))
	if err := os.WriteFile(filepath.Join(dir, "rules.yaml"), monitoring.Render(t).RuleFile(t), 0o600); err != nil {
		t.Fatal(err)
	}

	promtool := exec.CommandContext(t.Context(), program, append([]string{"test", "rules"}, cases...)...)
	promtool.Env = append(os.Environ(), "GOGC=400", "TMPDIR="+t.TempDir())
	if out, err := promtool.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// expectation is an alert_rule_test of promtool.
type expectation struct {
	Name   string `json:"alertname"`
	At     string `json:"eval_time"`
	Alerts []struct {
		Labels map[string]string `json:"exp_labels"`
	} `json:"exp_alerts"`
}

func TestAlerts_EachHasAFiringAndASilentCase(t *testing.T) {
	t.Parallel()

	for _, r := range monitoring.Render(t).Rules(t) {
		var file struct {
			Tests []struct {
				Expectations []expectation `json:"alert_rule_test"`
			}
		}
		if err := yaml.Unmarshal([]byte(read(t, "testdata/alerts/"+r.Alert+".yaml")), &file); err != nil {
			t.Fatal(err)
		}

		wait, err := time.ParseDuration(r.For)
		if err != nil {
			t.Fatal(err)
		}

		firing := false
		silent := false
		for _, test := range file.Tests {
			for _, e := range test.Expectations {
				at, _ := time.ParseDuration(e.At)
				// Every rule is silent before its waiting time has passed.
				silent = silent || (e.Name == r.Alert && len(e.Alerts) == 0 && at > wait)
				for _, a := range e.Alerts {
					firing = firing || (e.Name == r.Alert && a.Labels["severity"] == r.Labels["severity"])
				}
			}
		}

		if !firing || !silent {
			t.Errorf("%s, %s: has a firing case: %t; has a silent one after %s: %t",
				r.Alert, r.Labels["severity"], firing, r.For, silent)
		}
	}
}

func TestAlerts_EachHasARunbookAndARowInTheReference(t *testing.T) {
	t.Parallel()

	reference := strings.Split(read(t, "../../docs/reference/alerts.md"), "\n")
	unused, _ := filepath.Glob("../../docs/runbooks/MSSQL*.md")
	for _, r := range monitoring.Render(t).Rules(t) {
		_, path, _ := strings.Cut(r.Annotations["runbook_url"], "/blob/main/")
		unused = slices.DeleteFunc(unused, func(page string) bool { return page == "../../"+path })

		if !regexp.MustCompile(
			`(?s)^# ` + r.Alert + "\n.+\n## Check\n.*kubectl .+\n## Fix\n.",
		).MatchString(read(t, "../../"+path)) {
			t.Errorf("%s needs the title %s, the meaning, and the sections Check and Fix", path, r.Alert)
		}

		wait := strings.NewReplacer("m", " min", "h", " h").Replace(r.For)
		if !slices.ContainsFunc(reference, func(row string) bool {
			return strings.HasPrefix(row,
				"| [`"+r.Alert+"`](../runbooks/"+r.Alert+".md) | "+r.Labels["severity"]+" | "+wait+" |")
		}) {
			t.Errorf("docs/reference/alerts.md has no row for %s, %s after %s", r.Alert, r.Labels["severity"], wait)
		}
	}

	if len(unused) > 0 {
		t.Errorf("no alert leads to %s", unused)
	}
}

func TestDashboards_AreComplete(t *testing.T) {
	t.Parallel()

	var uids []string
	for _, d := range monitoring.Render(t).Dashboards(t) {
		uids = append(uids, d.UID)
		defined := []string{"1", "__rate_interval"}
		for _, v := range d.Templating.List {
			defined = append(defined, v.Name)
		}

		for _, p := range d.Panels {
			if p.Type == "row" {
				continue
			}

			if p.Description == "" {
				t.Errorf("%s: a panel has no description: %+v", d.Title, p)
			}

			if p.FieldConfig.Defaults.Unit == "" {
				t.Errorf("%s: a panel has no unit: %+v", d.Title, p)
			}

			if p.Datasource.UID != "${datasource}" {
				t.Errorf("%s: a panel does not use the chosen data source: %+v", d.Title, p)
			}

			if len(p.Targets) == 0 {
				t.Errorf("%s: a panel has no query: %+v", d.Title, p)
			}

			if p.GridPos.X+p.GridPos.W > 24 {
				t.Errorf("%s: a panel does not fit in its line: %+v", d.Title, p)
			}

			for _, q := range p.Targets {
				for _, m := range regexp.MustCompile(`\$(\w+)`).FindAllStringSubmatch(q.Expr, -1) {
					if !slices.Contains(defined, m[1]) {
						t.Errorf("%s: %s uses %s, which is not defined", d.Title, p.Title, m[0])
					}
				}
			}
		}
	}

	// Users' links depend on these.
	if want := []string{"kubectl-mssql-groups", "kubectl-mssql-server"}; !slices.Equal(uids, want) {
		t.Errorf("the UIDs are %q, want %q", uids, want)
	}
}

func TestLacks_FindsWhatAQueryMisspells(t *testing.T) {
	t.Parallel()

	m := monitoring.Metrics{"mssql_a": {"db"}, "mssql_b": nil}
	for q, want := range map[monitoring.Query]string{
		{Expr: `max by (db, name) (label_replace(rate(mssql_a{db="x"}[5m]), "name", "$1", "pod", "(.+)")) or on (pod) mssql_b > 0`, Template: "{{db}}"}: "",
		{Expr: `mssql_a and mssql_c > 0`}:                         "metric mssql_c",
		{Expr: `mssql_a / mssql_b{db="x"}`}:                       "label db of mssql_b",
		{Expr: `sum by (database) (mssql_a)`}:                     "label database",
		{Expr: `label_replace(mssql_b, "a", "$1", "db", "(.+)")`}: "label db",
		{Expr: `mssql_b`, Template: "{{ $labels.db }}"}:           "label db",
	} {
		if got := strings.Join(m.Lacks(q), ", "); got != want {
			t.Errorf("%s lacks %q, want %q", q.Expr, got, want)
		}
	}
}
