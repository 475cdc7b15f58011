package database_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

func run(t *testing.T, a *clitest.API, args ...string) (code exit.Code, out, errOut string) {
	t.Helper()
	s, _, o, e := iostreams.Test()
	s.ASCII = true
	args = append([]string{args[0], "--kubeconfig", a.Kubeconfig(t, t.TempDir(), "prod")}, args[1:]...)
	code = cli.Execute(t.Context(), cli.NewRoot("kubectl-mssql", s), s, args)

	return code, o.String(), e.String()
}

func sales() *v1alpha1.SQLServerAvailabilityGroup {
	g := &v1alpha1.SQLServerAvailabilityGroup{
		TypeMeta:   metav1.TypeMeta{APIVersion: v1alpha1.GroupVersion.String(), Kind: "SQLServerAvailabilityGroup"},
		ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "sales", UID: "g1"},
	}
	g.Spec.Replicas = make([]v1alpha1.AGReplicaSpec, 2)
	g.Spec.Databases = []v1alpha1.DatabaseSpec{{Name: "billing"}}
	g.Status.OutsideDatabases = []v1alpha1.OutsideDatabase{{Name: "crm", Reason: v1alpha1.ReasonOnPrimaryOnly}}

	return g
}

func declared(name string) *v1alpha1.SQLServerDatabase {
	d := &v1alpha1.SQLServerDatabase{
		TypeMeta:   metav1.TypeMeta{APIVersion: v1alpha1.GroupVersion.String(), Kind: "SQLServerDatabase"},
		ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: name},
	}
	d.Spec.ServerRef.Name = "sales"

	return d
}

// operator says of a database that it is ready, or waits for consent until that is given.
func operator(a *clitest.API, reason string) {
	a.React(func(_ string, u *unstructured.Unstructured) {
		if u.GetKind() != "SQLServerDatabase" {
			return
		}

		unstructured.RemoveNestedField(u.Object, "metadata", "annotations", v1alpha1.AnnotationCheck)

		ready := map[string]any{
			"type":               "Ready",
			"status":             "True",
			"reason":             "AsExpected",
			"message":            "it is in the group",
			"observedGeneration": int64(1),
			"lastTransitionTime": "2026-01-01T00:00:00Z",
		}

		status := map[string]any{}
		q, err := v1alpha1.ParseRequest(u.GetAnnotations()[v1alpha1.AnnotationRequest])
		switch {
		case err == nil && q != nil:
			status["lastRequest"] = map[string]any{"id": q.ID, "result": v1alpha1.RequestDone}
		case reason != "":
			ready["status"], ready["reason"], ready["message"] = "False", reason, "it has 40.0 GiB"
		}

		status["conditions"] = []any{ready}
		u.Object["status"] = status
	})
}

func TestAdd(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		args, reason string
		there        string
		code         exit.Code
		says         string
		object       string
		requested    bool
	}{
		"one without an object": {args: "database add sales crm", says: "it is in the group", object: "crm"},
		"one with an odd name":  {args: "database add sales My_DB", says: "it is in the group", object: "my-db"},
		"a large one, not asked": {
			args:   "database add sales crm",
			reason: v1alpha1.ReasonJoinNeedsConsent,
			code:   exit.NotConfirmed,
			says:   "it has 40.0 GiB",
			object: "crm",
		},
		"a large one, with a yes": {
			args:      "database add sales crm --yes",
			reason:    v1alpha1.ReasonJoinNeedsConsent,
			says:      "it is in the group",
			object:    "crm",
			requested: true,
		},
		"a dropped one, with a yes": {
			args:   "database add sales crm --yes",
			there:  "crm",
			reason: v1alpha1.ReasonDropped,
			code:   exit.NotConfirmed,
			says:   "--confirm=crm",
			object: "crm",
		},
		"one that may never have existed, with a yes": {
			args:      "database add sales crm --yes",
			reason:    v1alpha1.ReasonHistoryUnknown,
			object:    "crm",
			requested: true,
		},
		"a dropped one": {
			args:      "database add sales crm --confirm=crm",
			there:     "crm",
			reason:    v1alpha1.ReasonDropped,
			says:      "a new, empty database crm",
			object:    "crm",
			requested: true,
		},
		"one on another replica": {
			args:   "database add sales crm",
			reason: v1alpha1.ReasonOnAnotherReplica,
			code:   exit.Refused,
			says:   "cannot add database crm: it has 40.0 GiB",
			object: "crm",
		},
		"a server that is not one": {
			args: "database add other crm",
			code: exit.NotFound,
			says: "no availability group or instance other",
		},
		"no database named": {args: "database add sales", code: exit.Usage, says: "expected 2 arguments"},
		"a trial":           {args: "database add sales crm --dry-run", says: ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := clitest.Start(t)
			operator(a, c.reason)
			a.Add(t, sales())

			if c.there != "" {
				a.Add(t, declared(c.there))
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

			u := a.Get("sqlserverdatabases", "prod", c.object)
			if u == nil || (u.GetAnnotations()[v1alpha1.AnnotationRequest] != "") != c.requested {
				t.Errorf("the object is %+v", u)
			}
		})
	}
}

func TestAdd_SaysWhoTakesTheBackups(t *testing.T) {
	t.Parallel()

	store := &v1alpha1.StoreSpec{S3: &v1alpha1.S3StoreSpec{Bucket: "sql"}}
	for want, spec := range map[string]*v1alpha1.BackupSpec{
		"the operator schedules none":     nil,
		"backup configure sales":          nil,
		"the operator backs it up":        {Store: store},
		"it is excluded from the backups": {Store: store, ExcludedDatabases: []string{"crm"}},
		"nothing can be restored":         {Mode: v1alpha1.BackupDiscardLog},
	} {
		a := clitest.Start(t)
		g := sales()
		g.Spec.Backup = spec
		operator(a, "")
		a.Add(t, g)

		if _, out, errOut := run(
			t, a, "database", "add", "sales", "crm",
		); !strings.Contains(oneLine(out+errOut), want) {
			t.Errorf("%q is missing in:\n%s%s", want, out, errOut)
		}
	}
}

func TestAdd_PrintsTheObjectForGit(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	a.Add(t, sales())

	code, out, errOut := run(t, a, "database", "add", "sales", "Orders", "--dry-run=client", "-o", "yaml")
	want := "apiVersion: kubectl-mssql.io/v1alpha1\nkind: SQLServerDatabase\nmetadata:\n  name: orders\n" +
		"  namespace: prod\nspec:\n  name: Orders\n  serverRef:\n    name: sales\n"
	if code != exit.OK || out != want || len(a.Writes()) > 0 {
		t.Errorf("exit %d\n%s%s", code, out, errOut)
	}
}

func TestList_NamesWhatAFailoverWouldLeaveBehind(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	a.Add(t, sales(), declared("orders"))

	code, out, errOut := run(t, a, "database", "list", "sales")
	var got []string
	for l := range strings.Lines(out) {
		got = append(got, strings.Join(strings.Fields(l), " "))
	}

	want := []string{
		"DATABASE REPLICAS STATE RECOVERY SIZE LAST BACKUP DECLARED BY REASON",
		"billing ? ? ? ? ? spec.databases -",
		"crm ? ? ? ? ? - OnPrimaryOnly",
		"orders ? ? ? ? ? orders -",
	}
	if code != exit.OK || !slices.Equal(got, want) {
		t.Errorf("exit %d\n%s%s", code, out, errOut)
	}
}

func TestList_NamesAKeptDatabase(t *testing.T) {
	t.Parallel()

	group := sales()
	group.Status.Unreplicated = []v1alpha1.Unreplicated{{Replica: "sales-1", Databases: []string{"orders_before_1"}}}

	instance := &v1alpha1.SQLServerInstance{}
	instance.Namespace, instance.Name = group.Namespace, "one"
	instance.Status.InspectionCopies = []string{"shop_before_1"}

	a := clitest.Start(t)
	a.Add(t, group, instance)

	for name, want := range map[string]string{
		"sales": "orders_before_1 sales-1 (not replicated)",
		"one":   "shop_before_1",
	} {
		if _, out, errOut := run(t, a, "database", "list", name); !strings.Contains(oneLine(out), want) {
			t.Errorf("want %q in\n%s%s", want, out, errOut)
		}
	}
}

func TestList_NamesASuspectDatabaseOfAnInstance(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	i := &v1alpha1.SQLServerInstance{}
	i.Namespace = sales().Namespace
	i.Name = "one"
	i.Status.UnavailableDatabases = []v1alpha1.UnavailableDatabase{{
		Name:   "shop",
		State:  "SUSPECT",
		Reason: v1alpha1.ReasonDatabaseUnusable,
	}}
	a.Add(t, i)

	if _, out, errOut := run(t, a, "database", "list", "one"); !strings.Contains(oneLine(out),
		"shop ? ? ? ? ? - DatabaseUnusable") ||
		!strings.Contains(errOut, "SUSPECT") {
		t.Error(out, errOut)
	}
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// reports makes the operator give every database the same status.
func reports(a *clitest.API, status, reason, message string, more map[string]any) {
	a.React(func(_ string, u *unstructured.Unstructured) {
		if u.GetKind() != "SQLServerDatabase" {
			return
		}

		s := map[string]any{"conditions": []any{map[string]any{
			"type":               "Ready",
			"status":             status,
			"reason":             reason,
			"message":            message,
			"observedGeneration": int64(1),
			"lastTransitionTime": "2026-01-01T00:00:00Z",
		}}}
		maps.Copy(s, more)
		u.Object["status"] = s
	})
}

func TestAdd_NamesWhatJoiningChangesAndWhatItFound(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	reports(a, "True", "AsExpected", "it is in the group", map[string]any{
		"joinBackup":  "/data/crm.bak",
		"differences": []any{"user ann has no login"},
	})
	a.Add(t, sales())

	code, _, errOut := run(t, a, "database", "add", "sales", "crm")
	for _, want := range []string{
		"recovery model FULL",
		"AUTO_CLOSE",
		"log backups",
		"keep /data/crm.bak",
		"user ann has no login",
	} {
		if code != exit.OK || !strings.Contains(oneLine(errOut), want) {
			t.Errorf("exit %d, want %q\n%s", code, want, errOut)
		}
	}

	_, _, errOut = run(t, a, "database", "add", "sales", "crm")
	if strings.Contains(errOut, "crm.bak") {
		t.Errorf("a second call names the backup of the first\n%s", errOut)
	}

	if _, out, errOut := run(
		t, a, "database", "list", "sales",
	); !strings.Contains(errOut, "crm: user ann has no login") {
		t.Errorf("list hides it\n%s%s", out, errOut)
	}
}

func TestAdd_ThePriceIsInTheDryRunAndDoesNotAdviseThisCommand(t *testing.T) {
	t.Parallel()

	dropped := advice.Say("database crm was dropped",
		advice.Do("No empty one takes its place until a person asks for it",
			advice.For("prod", "sales").AddDatabase("crm")))
	findings := map[string]any{"findings": []any{map[string]any{
		"reason":   v1alpha1.ReasonDropped,
		"sentence": dropped.Sentence,
		"steps":    []any{map[string]any{"action": dropped.Steps[0].Action, "command": dropped.Steps[0].Command}},
		"impact":   "None",
		"sources":  []any{"Condition/Ready"},
	}}}

	a := clitest.Start(t)
	reports(a, "False", v1alpha1.ReasonDropped, dropped.String(), map[string]any{"diagnosis": findings})
	a.Add(t, sales())

	_, _, asked := run(t, a, "database", "add", "sales", "crm")
	_, dry, _ := run(t, a, "database", "add", "sales", "crm", "--dry-run")
	for _, text := range []string{oneLine(asked), oneLine(dry)} {
		if !strings.Contains(text, "database crm was dropped") ||
			!strings.Contains(text, "a new, empty database crm") ||
			strings.Contains(text, "until a person asks") {
			t.Error(text)
		}
	}
}

// The time runs out while the object is being read.
func TestAdd_ATimeoutNamesTheLastStep(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	reports(a, "False", v1alpha1.ReasonJoining, "not on every replica yet", nil)
	a.Add(t, sales())
	go func() {
		reads := func(r clitest.Request) bool { return r.Verb == "get" && r.Resource == "sqlserverdatabases" }
		if a.Await(20*time.Second, reads) {
			a.Delay(3 * time.Second)
		}
	}()

	code, _, errOut := run(t, a, "database", "add", "sales", "crm", "--timeout=2s")
	if code != exit.Timeout || strings.Contains(errOut, "has not responded") {
		t.Errorf("exit %d\n%s", code, errOut)
	}
}

func TestAdd_ShowsTheConditionUntilATaskHasAStep(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	reports(a, "False", v1alpha1.ReasonJoining, "in progress on sales-0", map[string]any{"step": "beginning"})
	a.Add(t, sales())

	if _, _, errOut := run(
		t, a, "database", "add", "sales", "crm", "--wait=false",
	); !strings.Contains(errOut, "in progress on sales-0") {
		t.Error(errOut)
	}
}

func TestCancel_NamesTheCommandForARestore(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	d := declared("copy")
	d.Spec.RestoreFrom = &v1alpha1.DatabaseRestoreFrom{Database: "orders"}
	a.Add(t, sales(), d)

	if code, _, said := run(t, a, "database", "cancel", "sales", "copy"); code != exit.NotFound ||
		!strings.Contains(said, "delete sqldb copy -n prod") {
		t.Errorf("exit %d: %s", code, said)
	}
}

func TestAdd_KeepsWaitingAfterAFailedRead(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	operator(a, "")
	a.Add(t, sales())
	a.FailOnceAfterWrite("get", "sqlserverdatabases")

	if code, _, errOut := run(t, a, "database", "add", "sales", "crm"); code != exit.OK ||
		!strings.Contains(errOut, "cannot read the status") {
		t.Errorf("exit %d\n%s", code, errOut)
	}
}

func TestDrop_OnAProtectedServerTheHintNamesTheProtection(t *testing.T) {
	t.Parallel()

	group := sales()
	group.Spec.DeletionProtection = true
	a := clitest.Start(t)
	a.Add(t, group, declared("crm"))

	code, _, errOut := run(t, a, "database", "drop", "sales", "crm")
	if code != exit.Refused || !strings.Contains(errOut, "deletionProtection") {
		t.Errorf("exit code %d: %s", code, errOut)
	}
}
