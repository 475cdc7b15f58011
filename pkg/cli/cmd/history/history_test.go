package history_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/cli-runtime/pkg/genericclioptions"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/history"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/rolechanges"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
)

func run(t *testing.T, a *clitest.API, width int, args ...string) (string, string, error) {
	t.Helper()
	path := a.Kubeconfig(t, t.TempDir(), "prod")
	flags := genericclioptions.NewConfigFlags(true)
	flags.KubeConfig = &path
	s, _, out, errOut := iostreams.Test()
	s.Width = width
	cmd := history.New(factory.New(flags, "kubectl mssql"), s)
	cmd.SilenceErrors = true
	cmd.SilenceUsage = true
	cmd.SetArgs(args)
	err := cmd.ExecuteContext(t.Context())

	return out.String(), errOut.String(), err
}

func withHistory(t *testing.T) *clitest.API {
	t.Helper()
	start := time.Date(2026, 8, 22, 8, 15, 17, 0, time.UTC)
	at := func(d time.Duration) metav1.Time { return metav1.NewTime(start.Add(d)) }
	g := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "sales"}}
	g.Status.PrimaryReplica = "sales-1"
	g.Status.History = []v1alpha1.RoleChange{
		{
			Kind:        "forced",
			From:        "sales-2",
			To:          "sales-1",
			Cause:       "requested by alice@example.com: node-c burnt",
			RequestedBy: "alice@example.com",
			Epoch:       9,
			Result:      "done",
			StartedAt:   at(time.Hour),
			CompletedAt: at(time.Hour + 31*time.Second),
		},
		{
			Kind:        "automatic",
			From:        "sales-0",
			To:          "sales-2",
			Cause:       "its container ended (exit code 137)",
			Epoch:       8,
			Result:      "done",
			StartedAt:   at(0),
			CompletedAt: at(4 * time.Second),
			Timeline: []v1alpha1.TimelineEntry{
				{At: at(0), What: "sales-2 wins: nominated"},
				{At: at(2 * time.Second), What: "promote sales-2; fenced by death"},
				{At: at(4 * time.Second), What: "sales-2 is PRIMARY"},
			},
		},
		{
			Kind:      "planned",
			From:      "sales-0",
			To:        "sales-1",
			Cause:     "requested",
			Epoch:     7,
			Result:    "aborted",
			StartedAt: at(-time.Hour),
		},
	}
	a := clitest.Start(t)
	a.Add(t, g, &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "fresh"}})

	return a
}

func TestARequestedFailover_IsNotCalledAutomatic(t *testing.T) {
	t.Parallel()

	g := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "sales"}}
	g.Status.History = []v1alpha1.RoleChange{{Kind: "automatic", From: "sales-0", To: "sales-1", RequestID: "r1"}}
	a := clitest.Start(t)
	a.Add(t, g)

	for _, args := range [][]string{{"sales"}, {"sales", "--verbose"}} {
		out, _, err := run(t, a, 0, args...)
		if err != nil || strings.Contains(out, "automatic") || !strings.Contains(out, "requested") {
			t.Errorf("%v: %v\n%s", args, err, out)
		}
	}
}

func TestTable_HasTheNewestLast(t *testing.T) {
	t.Parallel()

	out, _, err := run(t, withHistory(t), 0, "sales")
	if err != nil {
		t.Fatal(err)
	}

	want := `  WHEN                  KIND        FROM     TO       TOOK  LOSS      RESULT   WHY
  2026-08-22T07:15:17Z  switchover  sales-0  sales-1     ?  none      aborted  requested
  2026-08-22T08:15:17Z  automatic   sales-0  sales-2    4s  none      done     its container ended (exit code 137)
  2026-08-22T09:15:17Z  forced      sales-2  sales-1   31s  accepted  done     requested by alice@example.com: node-c burnt
`
	if out != want {
		t.Errorf("got\n%s\nwant\n%s", out, want)
	}
}

func TestOutages_AreCountedFromTheirStart(t *testing.T) {
	t.Parallel()
	start := time.Date(2026, 8, 22, 8, 14, 45, 0, time.UTC)
	g := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "cut"}}
	g.Status.Outages = []v1alpha1.Outage{
		{StartedAt: metav1.NewTime(start.Add(time.Hour)), Cause: "commits are blocked"},
		{
			StartedAt: metav1.NewTime(start),
			EndedAt:   &metav1.Time{Time: start.Add(42 * time.Second)},
			Cause:     "there is no primary",
		},
	}
	a := clitest.Start(t)
	a.Add(t, g)

	out, _, err := run(t, a, 0, "cut")
	want := `  WRITES DOWN SINCE         FOR  WHY
  2026-08-22T08:14:45Z      42s  there is no primary
  2026-08-22T09:14:45Z  ongoing  commits are blocked
  An outage counts from when the operator noticed it, so time without
  an operator is missing.
`
	if err != nil || !strings.HasSuffix(out, want) {
		t.Errorf("%v: got\n%s\nwant\n%s", err, out, want)
	}
}

func TestTable_FitsTheTerminal(t *testing.T) {
	t.Parallel()

	out, _, err := run(t, withHistory(t), 100, "sales")
	if err != nil {
		t.Fatal(err)
	}

	for _, l := range strings.Split(out, "\n") {
		if n := len([]rune(l)); n > 100 {
			t.Errorf("%d columns: %q", n, l)
		}
	}
}

func TestVerbose_ShowsTheSteps(t *testing.T) {
	t.Parallel()

	out, _, err := run(t, withHistory(t), 0, "sales", "-v")
	if err != nil {
		t.Fatal(err)
	}

	for _, want := range []string{
		"2026-08-22T08:15:17Z  automatic failover  sales-0 -> sales-2  done\n" +
			"  why   its container ended (exit code 137)\n  took  4s · loss none · epoch 8\n" +
			"  ✔    +0s  sales-2 wins: nominated\n",
		"✔    +4s  sales-2 is PRIMARY", "took  31s · loss accepted",
	} {
		if !strings.Contains(out, want) {
			t.Errorf("%q is missing in\n%s", want, out)
		}
	}
}

func TestJSON_KnowsWhoAndNeverInventsATime(t *testing.T) {
	t.Parallel()

	out, _, err := run(t, withHistory(t), 0, "sales", "-o", "json")
	if err != nil {
		t.Fatal(err)
	}

	var d rolechanges.Document
	if err := json.Unmarshal([]byte(out), &d); err != nil {
		t.Fatal(err)
	}

	if d.Items[0].By != "alice@example.com" {
		t.Errorf("the first change is by %q, want alice@example.com", d.Items[0].By)
	}

	if *d.Items[1].TookSeconds != 4 {
		t.Errorf("the second change took %v seconds, want 4", *d.Items[1].TookSeconds)
	}

	if d.Items[2].TookSeconds != nil {
		t.Errorf("the third change took %v seconds, want no duration", *d.Items[2].TookSeconds)
	}

	if len(d.Items[1].Steps) != 3 {
		t.Errorf("the second change has the steps %+v, want 3", d.Items[1].Steps)
	}

	if strings.Contains(out, `"steps": null`) {
		t.Error("a list is null")
	}
}

func TestErrors_HaveTheirCodes(t *testing.T) {
	t.Parallel()

	a := withHistory(t)
	for args, want := range map[string]exit.Code{
		"nobody":       exit.NotFound,
		"sales -o xml": exit.Usage,
		"":             exit.Usage,
		"fresh":        exit.OK,
	} {
		if _, _, err := run(t, a, 0, strings.Fields(args)...); exit.Of(err) != want {
			t.Errorf("%q: got %v, want code %d", args, err, want)
		}
	}

	if _, errOut, _ := run(t, a, 0, "fresh"); !strings.Contains(errOut, "No role changes of fresh are recorded") {
		t.Errorf("an empty history says %q", errOut)
	}
}

func TestAnInstance_HasAHistory(t *testing.T) {
	t.Parallel()

	at := metav1.NewTime(time.Date(2026, 8, 22, 3, 0, 0, 0, time.UTC))
	instance := &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "one"}}
	instance.Status.Journal = &v1alpha1.Journal{Since: at, Entries: []v1alpha1.JournalEntry{
		{At: at, Kind: "spec", Subject: "spec.image", Old: "a", New: "b", By: "dba", Reason: "CHG-1\x1b[2J"},
		{At: at, Kind: "spec", Subject: "spec.additionalEnvVars", Old: "[TZ]", New: "[TZ]", By: "flux"},
		{At: at, Kind: "control", Subject: "pause", Old: "on"},
		{At: at, Kind: "crash", Subject: "one-0", New: "exit code 137"},
	}}
	a := clitest.Start(t)
	a.Add(t, instance)

	const want = `  WHEN                  KIND     BY    WHAT
  2026-08-22T03:00:00Z  spec     dba   spec.image: a -> b (reason: CHG-1\x1b[2J)
  2026-08-22T03:00:00Z  spec     flux  spec.additionalEnvVars: changed [TZ]
  2026-08-22T03:00:00Z  control  -     pause: off
  2026-08-22T03:00:00Z  crash    -     one-0: exit code 137
  Recorded since 2026-08-22T03:00:00Z; the latest 30 entries of each kind are kept.
`
	if out, errOut, err := run(t, a, 120, "one"); out != want || errOut != "" || err != nil {
		t.Errorf("got %v, %q and\n%s", err, errOut, out)
	}
}
