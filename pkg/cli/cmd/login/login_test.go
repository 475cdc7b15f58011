package login_test

import (
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
)

func run(t *testing.T, a *clitest.API, args ...string) (code exit.Code, out, errOut string) {
	t.Helper()
	s, _, o, e := iostreams.Test()
	s.ASCII = true
	args = append(slices.Clone(args), "--kubeconfig", a.Kubeconfig(t, t.TempDir(), "prod"))
	code = cli.Execute(t.Context(), cli.NewRoot("kubectl-mssql", s), s, args)

	return code, o.String(), e.String()
}

func sales() *v1alpha1.SQLServerAvailabilityGroup {
	g := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "sales"}}
	g.Spec.Replicas = make([]v1alpha1.AGReplicaSpec, 2)

	return g
}

// web may read orders.
func web() *v1alpha1.SQLServerLogin {
	l := &v1alpha1.SQLServerLogin{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "web", Generation: 1}}
	l.Spec = v1alpha1.SQLServerLoginSpec{
		ServerRef: v1alpha1.ServerReference{Name: "sales"},
		Databases: []v1alpha1.LoginDatabase{{Name: "orders", Roles: []string{"db_datareader"}}},
	}

	return l
}

// operator says of a login that it is ready, or why it is not.
func operator(a *clitest.API, reason, message string) {
	a.React(func(_ string, u *unstructured.Unstructured) {
		if u.GetKind() != "SQLServerLogin" {
			return
		}

		unstructured.RemoveNestedField(u.Object, "metadata", "annotations", v1alpha1.AnnotationCheck)

		ready := map[string]any{
			"type":               "Ready",
			"status":             "True",
			"reason":             "AsExpected",
			"message":            message,
			"observedGeneration": max(1, u.GetGeneration()),
			"lastTransitionTime": "2026-01-01T00:00:00Z",
		}
		if reason != "" {
			ready["status"], ready["reason"] = "False", reason
		}

		u.Object["status"] = map[string]any{
			"conditions": []any{ready},
			"binding":    map[string]any{"name": u.GetName() + "-connection"},
		}
	})
}

func TestAdd(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		args            string
		there           bool
		reason, message string
		code            exit.Code
		says            string
		object          string
		databases       string
	}{
		"a new one": {
			args: "login add sales Web_App --database orders --database crm --role db_datareader " +
				"--role db_datawriter",
			message:   "it can be used",
			says:      "applications connect with Secret web-app-connection, mounted at /bindings/web-app-connection",
			object:    "web-app",
			databases: "orders db_datareader db_datawriter, crm db_datareader db_datawriter",
		},
		"more for one that is there": {
			args:      "login add sales web --database orders --database crm --role db_datawriter",
			there:     true,
			message:   "it can be used",
			says:      "it can be used",
			object:    "web",
			databases: "orders db_datareader db_datawriter, crm db_datawriter",
		},
		"one that is there as it should be": {
			args:      "login add sales web",
			there:     true,
			message:   "it can be used",
			says:      "it can be used",
			object:    "web",
			databases: "orders db_datareader",
		},
		"one that needs a person": {
			args:    "login add sales web",
			reason:  "PasswordDiffers",
			message: "login web exists with another password",
			code:    exit.Refused,
			says:    "login web is not ready: login web exists with another password",
			object:  "web",
		},
		"a misspelled role": {
			args:      "login add sales web --database orders --role db_datawritter",
			reason:    v1alpha1.ReasonStatementFailed,
			message:   "Msg 15151",
			code:      exit.Refused,
			says:      "correct it in spec.databases: kubectl edit sqllogin web -n prod",
			object:    "web",
			databases: "orders db_datawritter",
		},
		"one that waits for its database": {
			args:      "login add sales web --database orders --timeout 1s",
			reason:    "WaitingForDatabase",
			message:   "waiting for database orders",
			code:      exit.Timeout,
			says:      "last step: waiting for database orders",
			object:    "web",
			databases: "orders",
		},
		"a role without a database": {
			args: "login add sales web --role db_owner",
			code: exit.Usage,
			says: "--role needs --database",
		},
		"a trial": {args: "login add sales web --database orders --dry-run", says: ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := clitest.Start(t)
			a.Add(t, sales())
			operator(a, c.reason, c.message)

			if c.there {
				a.Add(t, web())
			}

			code, out, errOut := run(t, a, strings.Fields(c.args)...)
			if code != c.code || !strings.Contains(strings.Join(strings.Fields(errOut), " "), c.says) {
				t.Errorf("exit %d, want %d and %q\n%s%s", code, c.code, c.says, out, errOut)
			}

			if c.object == "" {
				if len(a.Writes()) > 0 {
					t.Errorf("wrote %v", a.Writes())
				}

				return
			}

			u := a.Get("sqlserverlogins", "prod", c.object)
			if u == nil {
				t.Fatal("there is no object")
			}

			all, _, _ := unstructured.NestedSlice(u.Object, "spec", "databases")
			var got []string
			for _, x := range all {
				d := x.(map[string]any)
				roles, _, _ := unstructured.NestedStringSlice(d, "roles")
				got = append(got, strings.Join(append([]string{d["name"].(string)}, roles...), " "))
			}

			if strings.Join(got, ", ") != c.databases {
				t.Errorf("the databases are %q", got)
			}
		})
	}
}

func TestAdd_PrintsTheObjectForGit(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	a.Add(t, sales())

	code, out, errOut := run(t, a,
		strings.Fields("login add sales web --database orders --role db_owner --dry-run=client -o yaml")...)
	want := `apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  name: web
  namespace: prod
spec:
  connection: {}
  databases:
  - name: orders
    roles:
    - db_owner
  serverRef:
    name: sales
`
	if code != exit.OK || out != want || len(a.Writes()) > 0 {
		t.Errorf("exit %d\n%s%s", code, out, errOut)
	}
}

func TestList(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	ready := web()
	other := web()
	ready.Status.Binding = &v1alpha1.LoginBinding{Name: "web-connection"}
	ready.Status.Conditions = []metav1.Condition{{
		Type:               v1alpha1.ConditionReady,
		Status:             "True",
		Reason:             "AsExpected",
		ObservedGeneration: 1,
	}}
	other.Name = "app"
	other.Spec.Name = "App"
	other.Spec.Databases = nil
	other.Status.Conditions = []metav1.Condition{{
		Type:               v1alpha1.ConditionReady,
		Status:             "False",
		Reason:             v1alpha1.ReasonConflict,
		ObservedGeneration: 1,
	}}
	elsewhere := web()
	elsewhere.Name = "far"
	elsewhere.Spec.ServerRef.Name = "other"
	a.Add(t, sales(), ready, other, elsewhere)

	code, out, errOut := run(t, a, "login", "list", "sales")
	var got []string
	for l := range strings.Lines(out) {
		got = append(got, strings.Join(strings.Fields(l), " "))
	}

	want := []string{
		"LOGIN DATABASES SECRET REASON",
		"App - - Conflict",
		"web declared: orders (db_datareader) web-connection -",
	}
	if code != exit.OK || !slices.Equal(got, want) {
		t.Errorf("exit %d\n%s%s", code, out, errOut)
	}
}

// app_user, app-user and App.User are three logins, and all would have the object app-user.
func TestAdd_NeverTakesTheObjectOfAnotherLogin(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	first := web()
	elsewhere := web()
	first.Name = "app-user"
	first.Spec.Name = "app_user"
	elsewhere.Spec.ServerRef.Name = "other"
	a.Add(t, sales(), first, elsewhere)
	operator(a, "", "it can be used")

	objects := map[string]bool{"app-user": true, "web": true}
	for _, name := range []string{"app-user", "App.User", "web"} {
		add := []string{"login", "add", "sales", name, "--database", "orders", "--role", "db_owner"}

		_, out, _ := run(t, a, append(slices.Clone(add), "--dry-run=client", "-o", "yaml")...)
		var printed v1alpha1.SQLServerLogin
		if err := yaml.Unmarshal([]byte(out), &printed); err != nil ||
			printed.LoginName() != name ||
			objects[printed.Name] {
			t.Fatalf("%s: %v\n%s", name, err, out)
		}

		objects[printed.Name] = true
		for range 2 {
			if code, _, errOut := run(t, a, add...); code != exit.OK ||
				!strings.Contains(errOut, "Secret "+printed.Name+"-connection") {
				t.Errorf("%s: exit %d\n%s", name, code, errOut)
			}
		}
	}

	for name := range objects {
		if object := a.Get("sqlserverlogins", "prod", name); object == nil || object.GetGeneration() > 1 {
			t.Errorf("%s is missing, or its spec has changed: %v", name, object)
		}
	}
}

func TestList_ShowsTheRealRights(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	l := web()
	l.Status.Rights = &v1alpha1.LoginRightsStatus{
		Known: true,
		Databases: []v1alpha1.DatabaseRoles{
			{Name: "orders", Roles: []string{"db_datareader", "db_owner"}},
			{Name: "billing"},
		},
	}
	a.Add(t, sales(), l)

	if _, out, _ := run(t, a, "login", "list", "sales"); !strings.Contains(out,
		" orders (db_datareader, db_owner), billing ") {
		t.Errorf("the list is\n%s", out)
	}

	if _, out, _ := run(t, a, "login", "list", "sales", "-o", "json"); !strings.Contains(out, `"billing"`) ||
		!strings.Contains(out, `"Exact"`) {
		t.Errorf("the list is\n%s", out)
	}
}

func TestAdd_NamesRightsThatAreNotDeclaredAndKeepsTheModeOfAnObject(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	l := web()
	l.Status.Conditions = []metav1.Condition{{
		Type:               v1alpha1.ConditionReady,
		Status:             "True",
		Reason:             "AsExpected",
		ObservedGeneration: 1,
	}}
	l.Status.Differences = []string{"user web is also in role db_owner of database orders"}
	a.Add(t, sales(), l)
	a.React(func(_ string, u *unstructured.Unstructured) { u.SetAnnotations(nil) }) // The check ends at once.

	if code, _, errOut := run(t, a, "login", "add", "sales", "web"); code != exit.OK ||
		!strings.Contains(errOut, l.Status.Differences[0]) ||
		a.Get("sqlserverlogins", "prod", "web").GetGeneration() > 1 {
		t.Errorf("exit %d, wrote %v\n%s", code, a.Writes(), errOut)
	}
}

func TestAdd_WarnsOfANameWithAt(t *testing.T) {
	t.Parallel()

	for args, warns := range map[string]bool{
		"bob@corp":                          true,
		"bob@corp.example.com -q":           true,
		"bob@corp --dry-run=client -o yaml": true,
		"bob":                               false,
		`CORP\bob@home`:                     false,
		"known@corp":                        false,
	} {
		a := clitest.Start(t)
		known := web()
		known.Spec.Name = "known@corp"
		a.Add(t, sales(), known)

		code, out, errOut := run(t, a, strings.Fields("login add sales --wait=false "+args)...)
		if code != exit.OK {
			t.Errorf("%s: exit %d\n%s%s", args, code, out, errOut)
		}

		const warning = `SQL login with a password; for a Windows account, write DOMAIN\name, such as 'CORP\bob'`

		if warned := strings.Contains(errOut, warning); warned != warns {
			t.Errorf("%s: warned %t, want %t\n%s", args, warned, warns, errOut)
		}

		if strings.Contains(out, "Windows") && warns {
			t.Errorf("%s: the output mentions Windows for a SQL login\n%s", args, out)
		}
	}
}

func TestAdd_DoesNotTrustAnEarlierReady(t *testing.T) {
	t.Parallel()

	login := web()
	login.Status.Conditions = []metav1.Condition{{Type: "Ready", Status: "True", ObservedGeneration: 1}}

	a := clitest.Start(t)
	a.Add(t, sales(), login)
	operator(a, v1alpha1.ReasonDropped, "it was dropped")

	if code, _, errOut := run(t, a, "login", "add", "sales", "web"); code != exit.Refused {
		t.Errorf("exit %d\n%s", code, errOut)
	}
}
