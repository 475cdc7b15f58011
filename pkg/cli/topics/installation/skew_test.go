package installation

import (
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

func TestCompare_OneMinorApartFits(t *testing.T) {
	t.Parallel()

	for name, tc := range map[string]struct {
		plugin, operator string
		want             SkewLevel
	}{
		"the same":                    {plugin: "1.4.0", operator: "1.4.2", want: Compatible},
		"the operator is one behind":  {plugin: "1.4.0", operator: "1.3.9", want: Compatible},
		"the plugin is one behind":    {plugin: "1.3.0", operator: "1.4.0", want: Compatible},
		"the operator is two behind":  {plugin: "1.4.0", operator: "1.2.0", want: MinorVersionsApart},
		"the plugin is two behind":    {plugin: "1.2.0", operator: "1.4.0", want: MinorVersionsApart},
		"another major version":       {plugin: "2.0.0", operator: "1.9.0", want: Incompatible},
		"a tag that is no version":    {plugin: "1.4.0", operator: "dev", want: Compatible},
		"a build that has no version": {plugin: "", operator: "1.4.0", want: Compatible},
		"a pre-release":               {plugin: "1.4.0-rc.1", operator: "1.3.0", want: Compatible},
	} {
		v := CompareVersions(tc.plugin, tc.operator, "kubectl mssql upgrade")
		if v.Level != tc.want {
			t.Errorf("%s: %+v", name, v)
		}

		if v.Level != Compatible && (v.Message == "" || v.Hint == "") {
			t.Errorf("%s: no message or hint", name)
		}
	}
}

func TestGate_LooksAtTheOperatorOfTheNamespaceOnly(t *testing.T) {
	t.Parallel()

	for name, tc := range map[string]struct {
		image, namespace string
		prepare          func(*clitest.API)
		code             exit.Code
		warning          string
	}{
		"it fits": {
			image:     manifests.Default().Image,
			namespace: "sales",
			prepare:   nil,
			code:      exit.OK,
			warning:   "",
		},
		"it is far ahead": {
			image:     "x/kubectl-mssql:0.99.0",
			namespace: "sales",
			prepare:   nil,
			code:      exit.OK,
			warning:   "more than one minor",
		},
		"it is of another major version": {
			image:     "x/kubectl-mssql:2.0.0",
			namespace: "sales",
			prepare:   nil,
			code:      exit.Incompatible,
			warning:   "",
		},
		"that of another namespace": {
			image:     "x/kubectl-mssql:2.0.0",
			namespace: "elsewhere",
			prepare:   nil,
			code:      exit.OK,
			warning:   "",
		},
		"it may not be seen": {
			image:     "x/kubectl-mssql:2.0.0",
			namespace: "sales",
			prepare: func(a *clitest.API) {
				a.Forbid("list", "deployments")
				a.Forbid("get", "deployments")
			},
			code:    exit.OK,
			warning: "",
		},
	} {
		a := clitest.Start(t)
		o := manifests.Default()
		o.Image = tc.image
		o.WatchNamespaces = []string{"sales"}

		objects, err := manifests.Render(o)
		if err != nil {
			t.Fatal(err)
		}

		for _, u := range objects {
			a.Add(t, u)
		}

		if tc.prepare != nil {
			tc.prepare(a)
		}

		scheme, err := factory.Scheme()
		if err != nil {
			t.Fatal(err)
		}

		c, err := client.New(a.Config(), client.Options{Scheme: scheme})
		if err != nil {
			t.Fatal(err)
		}

		s, _, _, errOut := iostreams.Test()
		if got := exit.Of(checkSkew(
			t.Context(), c, tc.namespace, cmdline.Program{Name: "kubectl mssql"}, s,
		)); got != tc.code {
			t.Errorf("%s: exit code %d, want %d", name, got, tc.code)
		}

		if text := errOut.String(); (tc.warning == "") != (text == "") || !strings.Contains(text, tc.warning) {
			t.Errorf("%s: warned %q", name, text)
		}

		if w := a.Writes(); len(w) > 0 {
			t.Errorf("%s: wrote %v", name, w)
		}
	}
}

func TestOnlyANewKindOfRequestNeedsANewOperator(t *testing.T) {
	t.Parallel()

	for _, tc := range []struct {
		has, need int
		refused   bool
	}{
		{has: manifests.RequestAPIFirst, need: manifests.RequestAPIBackup, refused: true},
		{has: manifests.RequestAPIFirst, need: manifests.RequestAPIFirst, refused: false},
		{has: manifests.RequestAPI, need: manifests.RequestAPIBackup, refused: false},
		{has: 0, need: manifests.RequestAPIBackup, refused: false},
	} {
		found := []Installation{{
			Namespace: "system",
			Version:   "0.2.0",
			Settings:  &manifests.Settings{RequestAPI: tc.has},
		}}
		err := requireRequestAPI(found, "data", cmdline.Program{}, tc.need)
		if (err != nil) != tc.refused || (tc.refused && exit.Of(err) != exit.Incompatible) {
			t.Errorf("%+v: %v", tc, err)
		}
	}
}
