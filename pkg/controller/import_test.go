package controller

import (
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

func TestImportFrom_IsCheckedAtAdmission(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)

	const database = "kind: SQLServerDatabase\nmetadata: {name: sales}\nspec: {serverRef: {name: shop}, importFrom: "
	const instance = "kind: SQLServerInstance\nmetadata: {name: shop}\nspec: {acceptEula: \"Y\", sources: "
	for text, want := range map[string]string{
		database + `{upload: {}}}`:                              "",
		database + `{source: old, path: "été [1]/a..b/"}}`:      "",
		database + `{}}`:                                        "exactly one of source and upload",
		database + `{source: old, upload: {}}}`:                 "exactly one of source and upload",
		database + `{upload: {}, follow: true}}`:                "need importFrom.source",
		database + `{source: old, path: a/../../b}}`:            "must not have a folder named",
		database + `{source: old}, restoreFrom: {database: a}}`: "only one of importFrom and restoreFrom",
		instance + `[{name: old, s3: {bucket: abc}}]}`:          "",
		instance + `[{name: old}]}`:                             "exactly one of s3 and azure",
	} {
		switch err := a.cli.Create(t.Context(), object(t, text, ns), client.DryRunAll); {
		case want == "" && err != nil:
			t.Errorf("refused: %s: %v\nwant %q", text, err, want)
		case want != "" && !contains(err, want):
			t.Errorf("not refused as expected: %s: %v\nwant %q", text, err, want)
		}
	}

	d := object(t, database+"{source: old}}", ns)
	if err := a.cli.Create(t.Context(), d); err != nil {
		t.Fatal(err)
	}

	for change, allowed := range map[string]bool{
		`null`:                                  true,
		`{"follow":false,"path":""}`:            true,
		`{"follow":true}`:                       false,
		`{"path":"a"}`:                          false,
		`{"database":"a"}`:                      false,
		`{"source":null,"upload":{}}`:           false,
		`{"certificateSecretRef":{"name":"a"}}`: false,
	} {
		err := a.cli.Patch(
			t.Context(),
			d.DeepCopy(),
			client.RawPatch("application/merge-patch+json", []byte(`{"spec":{"importFrom":`+change+`}}`)),
			client.DryRunAll,
		)
		switch {
		case allowed && err != nil:
			t.Errorf("refused: %s: %v", change, err)
		case !allowed && !contains(err, "importFrom is immutable"):
			t.Errorf("not refused as immutable: %s: %v", change, err)
		}
	}
}
