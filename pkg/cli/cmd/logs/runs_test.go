package logs_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tds"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

const day = "2025-08-22T"

func at(clock string) time.Time {
	moment, _ := time.Parse(time.RFC3339, day+clock+"Z")
	return moment
}

// night is a replica whose pod was replaced at 05:00, and whose server crashed at 06:00. The log of the crashed run
// has lost its first half hour. The server's clock is two hours ahead of UTC.
type night struct {
	*clitest.API

	mu      sync.Mutex
	batches []string
}

func startNight(t *testing.T) *night {
	t.Helper()

	n := &night{API: clitest.Start(t)}
	row := func(clock, text string) engine.ErrorLogRow {
		return engine.ErrorLogRow{Date: at(clock).Add(2 * time.Hour), Process: "spid9s", Text: text}
	}

	node := simserver.StartCluster(t, 1, simserver.ClusterOptions{Change: func(_ int, c *simserver.Config) {
		c.Engine.Agent = true
		c.Engine.TimeZone = time.FixedZone("", 2*60*60)
		c.Engine.OldErrorLogs = [][]engine.ErrorLogRow{
			{row("05:00:01", "rotated away"), row("05:29:59.99", "in both"), row("05:45:00", "before the crash")},
			{
				row("02:00:00", "old pod starts"),
				row("04:00:00", "Error: 824, Severity: 24, State: 2."), row("04:00:00", "torn page"),
			},
			{row("01:00:00", "oldest")},
		}
		c.Heard = func(request tds.Request) {
			n.mu.Lock()
			defer n.mu.Unlock()

			n.batches = append(n.batches, request.SQL)
		}
	}}).Nodes[0]

	group := verbtest.Sales()
	group.Name = "demo"
	secretName, key := group.Spec.SAPasswordSecret(group.Name)

	restarted := pod("demo-0", "mssql")
	restarted.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name:  "mssql",
		State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(at("06:00:20"))}},
		LastTerminationState: corev1.ContainerState{
			Terminated: &corev1.ContainerStateTerminated{FinishedAt: metav1.NewTime(at("06:00:00"))},
		},
	}}

	n.Add(t, group, restarted, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: secretName},
		Data:       map[string][]byte{key: []byte(simserver.SAPassword)},
	})
	n.Forward("demo-0", fmt.Sprintf("127.0.0.1:%d", node.Port))
	n.Log("demo-0/previous", day+"05:30:00.001Z 2025-08-22 07:29:59.99 spid9s      in both\n"+
		day+"05:45:00.001Z 2025-08-22 07:45:00.00 spid9s      before the crash\n"+
		day+`06:00:00.1Z {"msg":"SQL Server exited","level":"ERROR"}`+"\n"+
		day+"06:00:00.2Z error: sqlservr exited with code 137\n")
	n.Log("demo-0", day+`06:00:20.5Z {"msg":"started again","level":"INFO"}`+"\n")

	return n
}

// hasRead reports whether the server was asked for the error log with a number.
func (n *night) hasRead(number int) bool {
	n.mu.Lock()
	defer n.mu.Unlock()

	return slices.ContainsFunc(n.batches, func(batch string) bool {
		return strings.Contains(batch, fmt.Sprintf("xp_readerrorlog %d,", number))
	})
}

// wantLines checks that a text has one line for each of the parts, which | separates, in their order.
func wantLines(t *testing.T, text, parts string) {
	t.Helper()

	want := strings.FieldsFunc(parts, func(r rune) bool { return r == '|' })
	if !slices.EqualFunc(slices.Collect(strings.Lines(text)), want, strings.Contains) {
		t.Errorf("got\n%swant %q", text, want)
	}
}

func TestLogs_CoverTheAskedTimeWithEarlierRuns(t *testing.T) {
	t.Parallel()

	const containers = "in both|before the crash|SQL Server exited|code 137|started again"

	for args, want := range map[string]struct {
		lines, notes string
		// files is how many error logs are read.
		files int
	}{
		"": {
			lines: "oldest|old pod starts|Error: 824|torn page|rotated away|" + containers,
			notes: "demo-0 from " + day + "01:00:00Z to " + day + "05:30:00Z: only SQL Server's error log",
			files: 5,
		},
		"--level error": {lines: "Error: 824|torn page|SQL Server exited|code 137", notes: "only SQL", files: 5},
		"--errorlog --since-time " + day + "03:30Z --until " + day + "04:30Z": {
			lines: day + "04:00:00.000Z  demo-0  spid9s      Error: 824|torn page", files: 3,
		},
		"--errorlog --since-time " + day + "00:30Z --until " + day + "01:30Z": {
			lines: "oldest", notes: "demo-0 from " + day + "00:30:00Z to " + day + "01:00:00Z: no log", files: 5,
		},
		"--since-time " + day + "05:40Z": {lines: "before the crash|SQL Server exited|code 137|started again"},
		"--tail 2":                       {lines: "code 137|started again"},
		"--tail 7":                       {lines: "torn page|rotated away|" + containers, notes: "only SQL", files: 3},
		"--tail 0":                       {},
		"--previous":                     {lines: "in both|before the crash|SQL Server exited|code 137"},
		"--agent":                        {lines: "SQLSERVERAGENT starting", files: 2},
		"--agent --level warn":           {files: 2},
	} {
		t.Run(args, func(t *testing.T) {
			t.Parallel()

			n := startNight(t)

			out, errOut, err := run(t, n.API, strings.Fields("demo "+args)...)
			if err != nil {
				t.Fatal(err, errOut)
			}

			wantLines(t, out, want.lines)
			wantLines(t, errOut, want.notes)

			if n.hasRead(want.files) {
				t.Errorf("more than %d files were read", want.files)
			}
		})
	}
}

func TestLogs_WithoutTheRightsOfSAShowTheContainersAndANote(t *testing.T) {
	t.Parallel()

	for verb, resource := range map[string]string{"get": "secrets", "create": "pods/portforward"} {
		n := startNight(t)
		n.Forbid(verb, resource)
		n.Forbid("get", resource)

		out, errOut, err := run(t, n.API, "demo", "--level", "error")
		if err != nil {
			t.Fatal(err)
		}

		wantLines(t, out, "SQL Server exited|code 137")
		wantLines(t, errOut, "demo-0 before "+day+"05:30:00Z")

		out, errOut, err = run(t, n.API, "demo", "--agent")
		if err == nil || out != "" || !strings.Contains(errOut, "forbidden") {
			t.Errorf("--agent without %s: %v\n%s%s", resource, err, out, errOut)
		}
	}
}

func TestLogs_ShowTheRunOfAWaitingContainerOnce(t *testing.T) {
	t.Parallel()

	waiting := pod("demo-0", "mssql")
	waiting.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name: "mssql",
		LastTerminationState: corev1.ContainerState{
			Terminated: &corev1.ContainerStateTerminated{FinishedAt: metav1.NewTime(at("06:00:00"))},
		},
	}}

	a := clitest.Start(t)
	a.Add(t, waiting)
	a.Log("demo-0", day+"06:00:00.2Z error: sqlservr exited with code 137\n")

	out, errOut, err := run(t, a, "demo")
	if err != nil {
		t.Fatal(err)
	}

	wantLines(t, out, "code 137")
	wantLines(t, errOut, "only while SQL Server runs")
}
