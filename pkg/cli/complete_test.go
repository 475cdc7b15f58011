package cli_test

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// tab completes a line as kubectl does: through the link's name.
func tab(t *testing.T, a *clitest.API, words ...string) (string, time.Duration) {
	t.Helper()
	out := &bytes.Buffer{}
	root := cli.NewRoot("kubectl_complete-mssql", &iostreams.IOStreams{
		In:     &bytes.Buffer{},
		Out:    out,
		ErrOut: &bytes.Buffer{},
		Color:  iostreams.ColorNever,
	})
	path := a.Kubeconfig(t, t.TempDir(), "prod")

	last := len(words) - 1
	args := append(append(append([]string{}, words[:last]...), "--kubeconfig", path), words[last])
	if strings.HasSuffix(strings.Join(words[:last], " "), "--context") ||
		(last > 0 && strings.HasPrefix(words[last-1], "-")) {
		args = append(append(append([]string{}, words[:last-1]...), "--kubeconfig", path), words[last-1:]...)
	}

	root.SetArgs(cli.Args(append([]string{"kubectl_complete-mssql"}, args...)))
	start := time.Now()

	if err := root.ExecuteContext(t.Context()); err != nil {
		t.Fatal(err)
	}

	return out.String(), time.Since(start)
}

func demo(t *testing.T) *clitest.API {
	t.Helper()
	a := clitest.Start(t)
	g := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "demo"}}
	g.Spec.Replicas = []v1alpha1.AGReplicaSpec{
		{AvailabilityMode: v1alpha1.SynchronousCommit},
		{AvailabilityMode: v1alpha1.SynchronousCommit},
		{AvailabilityMode: v1alpha1.AsynchronousCommit},
		{AvailabilityMode: v1alpha1.ConfigurationOnly},
	}
	g.Spec.Databases = []v1alpha1.DatabaseSpec{{Name: "orders"}}
	g.Status.Phase = v1alpha1.PhaseHealthy
	g.Status.PrimaryReplica = "demo-0"
	g.Status.ReplicaStatuses = []v1alpha1.ReplicaStatus{
		{Name: "demo-0", Role: "PRIMARY", State: "online"},
		{Name: "demo-1", Role: "SECONDARY", State: "synchronized", FailoverReady: true},
		{Name: "demo-2", Role: "SECONDARY", State: "synchronizing", FailoverRefusal: "R12: asynchronous"},
		{Name: "demo-3", Role: "SECONDARY", State: "witness"},
	}
	i := &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "one"}}
	i.Status.Phase = v1alpha1.PhaseRunning
	i.Annotations = map[string]string{
		v1alpha1.AnnotationRequest: v1alpha1.Request{ID: "re-9", Kind: v1alpha1.RequestRestart}.String(),
	}
	l := &v1alpha1.SQLServerLogin{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "web"}}
	l.Spec.ServerRef.Name = "demo"
	a.Add(t, g, i, l, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "prod"}}, &corev1.Namespace{
		ObjectMeta: metav1.ObjectMeta{Name: "test"},
	})
	zero := int64(0)
	far := int64(42)
	fresh := 0.1

	b, err := json.Marshal(managerapi.Report{
		Replica:            "demo-0",
		Server:             "running",
		Role:               ag.RolePrimary,
		MeasuredAgoSeconds: &fresh,
		Copies: []managerapi.Copy{
			{Replica: "demo-1", Database: "orders", LagSeconds: &zero},
			{Replica: "demo-2", Database: "crm", LagSeconds: &far},
		},
	})
	if err != nil {
		t.Fatal(err)
	}

	a.Page("demo-0", v1alpha1.PortProbes, managerapi.PathReport, string(b))

	return a
}

func TestCompletion_OfEachWord(t *testing.T) {
	t.Parallel()

	a := demo(t)
	for _, tt := range []struct {
		name  string
		words []string
		want  []string // lines, in order; nothing else but the directive
	}{
		{
			name:  "names of groups and instances",
			words: []string{"status", ""},
			want:  []string{"demo\tgroup, healthy, primary demo-0", "one\tinstance, running"},
		},
		{name: "names that begin so", words: []string{"status", "o"}, want: []string{"one\tinstance, running"}},
		{
			name:  "scale is of groups only",
			words: []string{"scale", ""},
			want:  []string{"demo\tgroup, healthy, primary demo-0"},
		},
		{name: "a second name is not offered", words: []string{"status", "demo", ""}, want: nil},
		{
			name:  "any replica for logs",
			words: []string{"logs", "demo", ""},
			want: []string{
				"demo-0\tprimary, online",
				"demo-1\tsynchronized, lag 0s",
				"demo-2\tasync, synchronizing, lag 42s, refused by R12",
				"demo-3\twitness",
			},
		},
		{name: "the pod of an instance", words: []string{"logs", "one", ""}, want: []string{"one-0"}},
		{
			name:  "secondaries with data for a move",
			words: []string{"failover", "demo", "--to", ""},
			want: []string{
				"demo-1\tsynchronized, lag 0s", "demo-2\tasync, synchronizing, lag 42s, refused by R12",
			},
		},
		{
			name:  "databases, declared and found",
			words: []string{"sql", "demo", "--database", ""},
			want:  []string{"crm", "master", "orders"},
		},
		{name: "logins of a group", words: []string{"rotate", "password", "demo", ""}, want: []string{"web"}},
		{
			name:  "logins for a string",
			words: []string{"connection-string", "demo", "--login", ""},
			want:  []string{"web"},
		},
		{name: "clients", words: []string{"connection-string", "demo", "--for", "o"}, want: []string{"odbc"}},
		{
			name:  "roles",
			words: []string{"login", "add", "demo", "web", "--role", "db_data"},
			want:  []string{"db_datareader", "db_datawriter"},
		},
		{name: "namespaces", words: []string{"status", "--namespace", ""}, want: []string{"prod", "test"}},
		{name: "contexts", words: []string{"status", "--context", ""}, want: []string{"test"}},
		{name: "colours", words: []string{"status", "--color", "a"}, want: []string{"auto", "always"}},
		{name: "levels", words: []string{"logs", "demo", "--level", "w"}, want: []string{"warn"}},
		{name: "what a watch waits for", words: []string{"status", "demo", "--until", ""}, want: []string{"healthy"}},
		{
			name:  "codes",
			words: []string{"explain", "MSSQL2001"},
			want:  []string{"MSSQL2001\tNo safe failover candidate"},
		},
		{name: "orders that are not answered", words: []string{"cancel", ""}, want: []string{"re-9\trestart of one"}},
		{name: "a new name is not completed", words: []string{"create", "ag", ""}, want: nil},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			out, _ := tab(t, a, tt.words...)
			lines := strings.Split(strings.TrimRight(out, "\n"), "\n")

			got := lines[:len(lines)-1]
			if strings.Join(got, "\n") != strings.Join(tt.want, "\n") {
				t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(tt.want, "\n"))
			}

			if !strings.HasPrefix(lines[len(lines)-1], ":") {
				t.Errorf("no directive: %q", out)
			}
		})
	}
}

func TestCompletion_SaysWhyItHasNoAnswer(t *testing.T) {
	t.Parallel()
	a := demo(t)
	a.Forbid("list", "sqlserveravailabilitygroups")
	a.Forbid("list", "sqlserverinstances")

	if out, _ := tab(t, a, "status", ""); !strings.Contains(out,
		"_activeHelp_ no names: you are not allowed to list them") {
		t.Errorf("got %q", out)
	}

	if out, _ := tab(t, demo(t), "logs", "nobody", ""); !strings.Contains(out, "_activeHelp_ no names: ") {
		t.Errorf("got %q", out)
	}
}

func TestCompletion_WaitsTwoSecondsAtMost(t *testing.T) {
	t.Parallel()
	a := demo(t)
	a.RequireConcurrent("sqlserveravailabilitygroups", 1000) // never answers

	out, took := tab(t, a, "history", "")
	if !strings.Contains(out, "_activeHelp_ no names: no response from the cluster within 2s") || took < time.Second {
		t.Errorf("after %s: %q", took, out)
	}
}

func TestEveryVerbCompletesItsNames(t *testing.T) {
	t.Parallel()
	root := cli.NewRoot("kubectl-mssql", &iostreams.IOStreams{
		In:     &bytes.Buffer{},
		Out:    &bytes.Buffer{},
		ErrOut: &bytes.Buffer{},
	})
	seen := 0
	var walk func(*cobra.Command)
	walk = func(c *cobra.Command) {
		for _, x := range c.Commands() {
			walk(x)
		}

		if strings.Contains(c.Use, " NAME") || strings.Contains(c.Use, "[NAME") {
			if c.HasParent() && c.Parent().Name() == "create" {
				return
			}

			seen++

			if c.ValidArgsFunction == nil {
				t.Errorf("%s completes nothing", c.CommandPath())
			}
		}
	}
	walk(root)

	if seen < 5 {
		t.Fatalf("only %d verbs take a name", seen)
	}
}
