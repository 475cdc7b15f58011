package controller

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/directory"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/keytabs"
)

const (
	inDomain     = "activeDirectory: {realm: CORP.TEST, account: sqluser, keytabSecretRef: {name: keytab, key: file}}"
	keytabCopy   = "shop-active-directory"
	replaceLimit = 2 // passes after which the first outdated pod is being replaced
)

func (a apiServer) setKeytab(t *testing.T, ns string, file []byte) {
	t.Helper()

	if a.secret(t, ns, "keytab") != nil {
		a.deleteSecret(t, ns, "keytab")
	}

	if err := a.cli.Create(t.Context(), &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "keytab"},
		Data:       map[string][]byte{"file": file},
	}); err != nil {
		t.Fatal(err)
	}
}

func (a apiServer) replacesAPod(t *testing.T, ns string) bool {
	return slices.ContainsFunc(a.pods(t, ns), func(p corev1.Pod) bool { return p.DeletionTimestamp != nil })
}

func (a apiServer) directorySays(t *testing.T, ns string, want metav1.ConditionStatus, text string) {
	t.Helper()

	if got := a.condition(t, ns, v1alpha1.ConditionDirectoryConfigured); got.Status != want ||
		!strings.Contains(got.Message, text) {
		t.Errorf("want %q, got %+v", text, got)
	}
}

func TestDirectory_OnlyAUsableKeytabReachesThePods(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	name := "MSSQLSvc/shop-rw." + ns + ".svc:1433"
	a.setKeytab(t, ns, keytabs.Usable(t, name, 2))

	r, _ := a.running(t, ns, inDomain+", tls: {dnsNames: [sql.corp.test, '*.corp.test']}")
	st := a.group(t, ns, "shop").Status.ActiveDirectory
	switch {
	case !desired.MountsDirectory(a.pod(t, ns, "shop-0")):
		t.Fatalf("the pod does not mount the keytab: %+v", st)
	case st.KeyVersion != 2:
		t.Fatalf("wrong key version: %+v", st)
	case !slices.Equal(st.ServicePrincipals, []string{name}):
		t.Fatalf("wrong service principals: %+v", st)
	case slices.Contains(st.MissingServicePrincipals, name):
		t.Fatalf("a present principal is listed as missing: %+v", st)
	case st.MissingServicePrincipals[len(st.MissingServicePrincipals)-1] != "MSSQLSvc/sql.corp.test:1433":
		t.Fatalf("wrong last missing principal: %+v", st)
	}

	good := keytabs.Usable(t, name, 3)
	for _, step := range []struct {
		do     func()
		status metav1.ConditionStatus
		says   string
	}{
		{do: func() { a.setKeytab(t, ns, good) }, status: metav1.ConditionTrue, says: "key version 3"},
		{
			do:     func() { a.setKeytab(t, ns, good[:len(good)-5]) },
			status: metav1.ConditionFalse,
			says:   "not a whole keytab",
		},
		{
			do:     func() { a.deleteSecret(t, ns, "keytab") },
			status: metav1.ConditionFalse,
			says:   "there is no Secret keytab",
		},
		{do: func() { a.setKeytab(t, ns, good) }, status: metav1.ConditionTrue, says: "key version 3"},
		{
			do:     func() { a.patch(t, a.group(t, ns, "shop"), `{"spec":{"activeDirectory":{"account":"other"}}}`) },
			status: metav1.ConditionFalse,
			says:   "no key of other@CORP.TEST",
		},
		{
			do: func() {
				a.patch(t, a.group(
					t, ns, "shop",
				),
					`{"spec":{"activeDirectory":{"account":"sqluser","keytabSecretRef":{"name":"shop-active-directory","key":"mssql.keytab"}}}}`)
			},
			status: metav1.ConditionFalse,
			says:   "name one of your own",
		},
	} {
		step.do()
		pass(t, r, ns, "shop", replaceLimit)
		a.directorySays(t, ns, step.status, step.says)

		if !bytes.Equal(a.secret(t, ns, keytabCopy).Data[directory.FileKeytab], good) || a.replacesAPod(t, ns) {
			t.Fatalf("%s: the pods have another keytab, or one is replaced", step.says)
		}
	}

	a.deleteSecret(t, ns, keytabCopy)

	if pass(t, r, ns, "shop", replaceLimit); a.replacesAPod(t, ns) {
		t.Fatal("a pod with one of the last copies of the keytab is replaced")
	}

	a.patch(
		t,
		a.group(
			t, ns, "shop",
		),
		`{"spec":{"activeDirectory":{"domainControllers":["dc.corp.test"],"keytabSecretRef":{"name":"keytab","key":"file"}}}}`,
	)
	pass(t, r, ns, "shop", replaceLimit)

	if !strings.Contains(string(a.secret(t, ns, keytabCopy).Data[directory.FileKrb5]), "kdc = dc.corp.test") ||
		!a.replacesAPod(t, ns) {
		t.Error("a new domain controller does not reach the pods")
	}
}

func TestDirectory_TheShortNameReachesThePodsWithoutARestart(t *testing.T) {
	t.Parallel()

	a := needAPIServer(t)
	ns := a.namespace(t)
	a.setKeytab(t, ns, keytabs.Usable(t, "MSSQLSvc/a:1433", 2))
	r, _ := a.running(t, ns, inDomain)

	a.patch(t, a.group(t, ns, "shop"), `{"spec":{"activeDirectory":{"shortName":"HEAD"}}}`)
	pass(t, r, ns, "shop", replaceLimit)

	domain := directory.Parse(a.secret(t, ns, keytabCopy).Data[directory.FileDomain])
	if got := domain.AccountName(); got != `HEAD\sqluser` {
		t.Errorf("the pods look up %s", got)
	}

	if a.replacesAPod(t, ns) {
		t.Error("a pod is replaced")
	}
}

func TestDirectory_AddedWithABadKeytabRestartsNothing(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	r, _ := a.running(t, ns, "")
	a.patch(
		t,
		a.group(
			t, ns, "shop",
		),
		`{"spec":{"activeDirectory":{"realm":"CORP.TEST","account":"sqluser","keytabSecretRef":{"name":"keytab","key":"file"}}}}`,
	)
	a.setKeytab(t, ns, []byte("text"))
	pass(t, r, ns, "shop", replaceLimit)
	a.directorySays(t, ns, metav1.ConditionFalse, "not a whole keytab")

	a.createSecret(t, ns, keytabCopy, map[string]string{directory.FileDomain: `{"account":"mine"}`})
	a.setKeytab(t, ns, keytabs.Usable(t, "MSSQLSvc/a:1433", 2))
	pass(t, r, ns, "shop", replaceLimit)

	if a.directorySays(t, ns, metav1.ConditionFalse, "delete or rename"); len(a.secret(t, ns, keytabCopy).Data) != 1 ||
		a.replacesAPod(t, ns) {
		t.Fatal("a user's Secret has got the keytab, or a pod is replaced")
	}

	a.deleteSecret(t, ns, keytabCopy)
	pass(t, r, ns, "shop", 1)
	a.directorySays(t, ns, metav1.ConditionTrue, "key version 2")
	a.patch(t, a.group(t, ns, "shop"), `{"spec":{"activeDirectory":null}}`)
	pass(t, r, ns, "shop", 1)

	if a.secret(t, ns, keytabCopy) != nil ||
		a.group(t, ns, "shop").Status.ActiveDirectory != nil ||
		a.condition(t, ns, v1alpha1.ConditionDirectoryConfigured).Status == metav1.ConditionTrue {
		t.Error("something is left of the field")
	}
}

func TestDirectory_AdmissionOfLogins(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)

	login := func(spec string) client.Object {
		return object(t, "kind: SQLServerLogin\nmetadata: {name: x}\nspec: {serverRef: {name: shop}, "+spec+"}", ns)
	}
	const form = `has the form DOMAIN\name`
	for spec, refusal := range map[string]string{
		`type: Windows, name: 'CORP\Domain Users'`: "",
		`type: SQL`:                          "",
		`type: Entra`:                        "Unsupported value",
		`type: Windows`:                      form,
		`type: Windows, name: ann@corp.test`: form,
		`type: Windows, name: 'a\b\c'`:       form,
		`name: 'CORP\ann'`:                   form,
		`type: SQL, name: 'CORP\ann'`:        form,
		`type: Windows, name: 'CORP\ann', passwordSecretRef: {name: a, key: b}`: "has no password",
	} {
		switch err := a.cli.Create(t.Context(), login(spec), client.DryRunAll); {
		case refusal == "" && err != nil:
			t.Errorf("refused: %s: got %v, want %q", spec, err, refusal)
		case refusal != "" && !contains(err, refusal):
			t.Errorf("not refused as expected: %s: got %v, want %q", spec, err, refusal)
		}
	}

	// The name cannot change, and so fixes the type.
	w := login(`type: Windows, name: 'CORP\ann'`)
	w.SetName("y")

	if err := a.cli.Create(t.Context(), w); err != nil {
		t.Fatal(err)
	}

	if err := a.cli.Patch(t.Context(), w, client.RawPatch(
		"application/merge-patch+json", []byte(`{"spec":{"type":null}}`),
	)); !contains(err, "neither can change") {
		t.Error(err)
	}

	l := login("name: web")
	if err := a.cli.Create(t.Context(), l); err != nil {
		t.Fatal(err)
	}

	a.patch(t, l, `{"spec":{"type":"SQL"}}`)

	if err := a.cli.Patch(t.Context(), l, client.RawPatch(
		"application/merge-patch+json", []byte(`{"spec":{"type":"Windows"}}`),
	)); !contains(err, "neither can change") {
		t.Error(err)
	}
}
