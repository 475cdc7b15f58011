package cli_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilversion "k8s.io/apimachinery/pkg/util/version"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/help/rights"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

// besideOperator starts an API server with an operator that watches the namespace data.
func besideOperator(t *testing.T, tag string) *clitest.API {
	t.Helper()
	return besideOperatorWithStatus(t, tag, map[string]any{})
}

// besideOperatorWithStatus is besideOperator for a Deployment with this status.
func besideOperatorWithStatus(t *testing.T, tag string, status map[string]any) *clitest.API {
	t.Helper()

	options := manifests.Default()
	options.Image = "example.com/operator:" + tag
	options.WatchNamespaces = []string{"data"}

	objects, err := manifests.Render(options)
	if err != nil {
		t.Fatal(err)
	}

	api := clitest.Start(t)
	for _, object := range objects {
		if object.GetKind() == "Deployment" {
			object.Object["status"] = status
			api.Add(t, object)
		}
	}

	return api
}

// releaseAt returns the version that is a number of minor releases after the plugin's.
func releaseAt(distance int) string {
	own := utilversion.MustParseSemantic(version.Get().Version)
	return fmt.Sprintf("%d.%d.7", own.Major(), int(own.Minor())+distance)
}

// isRefused reports whether the command line ends with the exit code Incompatible before its verb runs.
func isRefused(t *testing.T, api *clitest.API, namespace, line string) bool {
	t.Helper()

	streams, _, _, errOut := iostreams.Test()
	root := cli.NewRoot("kubectl-mssql", streams)
	args := strings.Fields(line)

	cmd, _, err := root.Find(args)
	if err != nil {
		t.Fatal(err)
	}

	cmd.Args = cobra.ArbitraryArgs
	cmd.PreRunE = func(*cobra.Command, []string) error { return exit.Silent(exit.Warnings) }
	if cmd.Flag("kubeconfig") != nil {
		args = append(args, "--kubeconfig", api.Kubeconfig(t, t.TempDir(), namespace))
	}

	code := cli.Execute(t.Context(), root, streams, args)
	namesWayOut := code == exit.Incompatible && strings.Contains(errOut.String(), "the plugin of version")

	if code != exit.Warnings && !namesWayOut {
		t.Errorf("%s: exit code %d: %s", line, code, errOut)
	}

	return code == exit.Incompatible
}

func verbsBelow(cmd *cobra.Command) (verbs []string) {
	for _, child := range cmd.Commands() {
		if !child.HasSubCommands() && child.Name() != "help" && child.Name() != "options" {
			verbs = append(verbs, rights.Path(child))
		}

		verbs = append(verbs, verbsBelow(child)...)
	}

	return verbs
}

func TestSkew_EachVerbFollowsThePolicy(t *testing.T) {
	t.Parallel()

	withFlags := []string{"failover --direct", "restart --dry-run", "backup key --saved"}
	oneApart := []string{"failover", "fence on", "fence off", "restore"}
	always := []string{
		"install", "upgrade", "uninstall", "failover --direct", "restart --dry-run",
		"check", "version", "status", "list", "dashboard", "history", "events", "logs", "report", "explain",
		"sql", "connection-string", "port-forward", "fence list", "database list", "login list",
		"backup list", "backup download", "backup key",
	}

	streams, _, _, _ := iostreams.Test()
	lines := append(verbsBelow(cli.NewRoot("kubectl-mssql", streams)), withFlags...)

	for tag, refused := range map[string]struct{ rest, oneApart bool }{
		releaseAt(0):  {},
		"nightly":     {},
		releaseAt(-1): {rest: true},
		releaseAt(1):  {rest: true},
		releaseAt(-2): {rest: true, oneApart: true},
		releaseAt(2):  {rest: true, oneApart: true},
	} {
		api := besideOperator(t, tag)

		for _, line := range lines {
			want := refused.rest
			switch {
			case slices.Contains(always, line), strings.HasPrefix(line, "completion "):
				want = false
			case slices.Contains(oneApart, line):
				want = refused.oneApart
			}

			if got := isRefused(t, api, "data", line); got != want {
				t.Errorf("%s beside operator %s: refused %t, want %t", line, tag, got, want)
			}
		}
	}
}

func TestSkew_OnlyAVisibleOperatorOfTheNamespaceCounts(t *testing.T) {
	t.Parallel()

	api := besideOperator(t, releaseAt(2))
	if isRefused(t, api, "elsewhere", "restart") {
		t.Error("the operator of another namespace refuses")
	}

	api.Forbid("list", "deployments")
	api.Forbid("get", "deployments")

	if isRefused(t, api, "data", "restart") {
		t.Error("an operator that cannot be read refuses")
	}
}

func TestSkew_AnUnfinishedRolloutOfTheOperatorRefusesNothing(t *testing.T) {
	t.Parallel()

	api := besideOperatorWithStatus(t, releaseAt(2), map[string]any{"replicas": int64(3), "updatedReplicas": int64(1)})
	if isRefused(t, api, "data", "failover") {
		t.Error("the version of a pod that may never run refuses")
	}
}

func TestUpgrade_IsRefusedWhileOldPodsRun(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		operator, namespace, report, refusal string
	}{
		"a pod of 0.7.0":         {report: `"version":"0.7.0"`, refusal: "data/sales-0 (0.7.0)"},
		"a pod of 0.1.0":         {report: `"role":"PRIMARY"`, refusal: "data/sales-0 (0.1.0)"},
		"a prerelease of 0.8.0":  {report: `"version":"0.8.0-rc.1"`},
		"no version":             {report: `"version":"nightly"`},
		"no response":            {},
		"another operator's pod": {report: `"version":"0.7.0"`, namespace: "elsewhere"},
		"upgraded already":       {report: `"version":"0.7.0"`, operator: version.Get().Version},
	} {
		for _, verb := range []string{"upgrade", "install --preflight=false"} {
			t.Run(name+"/"+verb, func(t *testing.T) {
				t.Parallel()

				api := besideOperator(t, cmp.Or(c.operator, "0.8.0"))
				api.Add(t, &corev1.Pod{
					TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"},
					ObjectMeta: metav1.ObjectMeta{
						Namespace: cmp.Or(c.namespace, "data"),
						Name:      "sales-0",
						Labels: map[string]string{
							v1alpha1.LabelManagedBy: v1alpha1.ManagedBy,
							v1alpha1.LabelName:      v1alpha1.AppName,
						},
					},
					// The tag of an image decides nothing.
					Spec: corev1.PodSpec{
						InitContainers: []corev1.Container{{Name: v1alpha1.InitContainerName, Image: "mine:0.2.0"}},
					},
					Status: corev1.PodStatus{Phase: corev1.PodRunning},
				})

				if c.report != "" {
					api.Page(
						"sales-0",
						v1alpha1.PortProbes,
						managerapi.PathReport,
						`{"replica":"sales-0",`+c.report+`}`,
					)
				}

				got := verbtest.Run(t, api, strings.Fields(verb+" --wait=false")...)
				if c.refusal == "" {
					got.Want(t, exit.OK)
					return
				}

				got.Want(t, exit.Refused, c.refusal, "with the plugin of 0.8.0", "restart NAME -n NAMESPACE")

				if writes := api.Writes(); len(writes) > 0 {
					t.Errorf("wrote %v", writes)
				}
			})
		}
	}
}
