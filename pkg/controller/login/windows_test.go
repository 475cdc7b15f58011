package login

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func windows(l *v1alpha1.SQLServerLogin) {
	l.Spec.Type = v1alpha1.LoginWindows
	l.Spec.Name = `CORP\ann`
}

func (w *world) joinDomain() {
	w.t.Helper()

	s, err := declared.FindServer(w.t.Context(), w, client.ObjectKey{Namespace: "data", Name: "demo"})
	if err == nil {
		s.ServerSpec().ActiveDirectory = &v1alpha1.ActiveDirectorySpec{
			KeytabSecretRef: v1alpha1.SecretKeyRef{Name: "keytab", Key: "file"},
		}
		err = w.Update(w.t.Context(), s.Object())
	}

	if err != nil {
		w.t.Fatal(err)
	}
}

func TestWindows_TheSIDIsRecordedBeforeTheLoginIsCreated(t *testing.T) {
	t.Parallel()
	w := newWorld(t, login("ann", windows))
	w.wants(w.pass("ann"), metav1.ConditionFalse, v1alpha1.ReasonLoginRefused, "Set spec.activeDirectory of demo")
	w.joinDomain()

	w.m.Answer = has(ag.LoginResult{LookedUp: true, Rights: &ag.LoginRights{}})

	lookedUp := w.pass("ann").Status
	if lookedUp.SID != sid {
		t.Fatalf("the SID is %q, want %q", lookedUp.SID, sid)
	}

	if lookedUp.AppliedGeneration != 0 {
		t.Fatalf("a lookup counts as applied: %+v", lookedUp)
	}

	if len(lookedUp.Rights.Granted) > 0 {
		t.Fatalf("a lookup has recorded grants: %+v", lookedUp.Rights)
	}

	if w.read("ann-connection") != nil {
		t.Fatal("the connection Secret exists before the login")
	}

	first := w.m.Asked[0]
	asked := len(w.m.Asked)
	w.m.Answer = has(ag.LoginResult{})
	w.wants(w.pass("ann"), metav1.ConditionTrue, v1alpha1.ReasonAsExpected, "can be used")

	second := w.m.Asked[asked]
	if second.Kind != ag.TaskWindowsLogin {
		t.Fatalf("the second task has the kind %s", second.Kind)
	}

	if second.ID == first.ID {
		t.Error("the second task has the ID of the first")
	}

	if second.Login.SID != sid {
		t.Errorf("the second task has SID %q, want %q", second.Login.SID, sid)
	}

	if !second.Login.Unused {
		t.Error("the second task does not mark the login as unused")
	}

	if second.Login.Password != "" {
		t.Error("the task for a Windows login has a password")
	}

	connection := w.read("ann-connection")
	if _, has := connection["password"]; has || w.read("ann-password") != nil {
		t.Error("it has a password")
	}

	for key, want := range map[string]string{
		"uri":      "authenticator=krb5",
		"dotnet":   ";Integrated Security=True",
		"odbc":     ";Trusted_Connection=yes",
		"jdbc-url": ";integratedSecurity=true",
		"python":   "://demo",
	} {
		if got := connection[key]; !strings.Contains(got, want) || strings.Contains(got, "CORP") {
			t.Errorf("%s: %s", key, got)
		}
	}

	w.change("ann", func(l *v1alpha1.SQLServerLogin) { l.Annotations = rotate("1") })

	if got := w.pass("ann").Status.LastRequest; w.last().Unused || !strings.Contains(got.Message, "has no password") {
		t.Errorf("%+v, %+v", w.last(), got)
	}
}

func TestWindows_AConnectionSecretProvesALoginOnlyOnItsServer(t *testing.T) {
	t.Parallel()

	for server, want := range map[string]string{"demo": sid, "other": ""} {
		left := secret("ann-connection", nil)
		left.Labels = map[string]string{v1alpha1.LabelManagedBy: v1alpha1.ManagedBy}
		left.Annotations = map[string]string{
			v1alpha1.AnnotationLogin:       "ann",
			v1alpha1.AnnotationLoginSID:    sid,
			v1alpha1.AnnotationLoginServer: server,
		}
		w := newWorld(t, login("ann", windows), left)
		w.joinDomain()

		if w.pass("ann"); w.m.Asked[0].Login.EarlierSID != want {
			t.Errorf("a Secret for %s: %+v", server, w.m.Asked[0].Login)
		}
	}
}

func TestWindows_NoObjectNamesASecretWithTheKeytab(t *testing.T) {
	t.Parallel()

	for _, name := range []string{"keytab", "demo-active-directory"} {
		w := newWorld(t, secret(name, map[string]string{"other": "Some;Passw0rd"}),
			login("reader", func(l *v1alpha1.SQLServerLogin) { l.Spec.PasswordSecretRef = ref(name, "other") }),
			login("writer", windows, func(l *v1alpha1.SQLServerLogin) { l.Spec.Connection.SecretName = name }))
		w.joinDomain()

		for _, object := range []string{"reader", "writer"} {
			w.wants(w.pass(object), metav1.ConditionFalse, v1alpha1.ReasonSecretRefused, "belongs to the server demo")
		}
	}
}

func TestWindows_ADNSNameOfTheDomainGetsAWarning(t *testing.T) {
	t.Parallel()

	for name, warns := range map[string]bool{`CORP.TEST\ann`: true, `CORP\ann.lee`: false} {
		w := newWorld(t, login("ann", windows, func(l *v1alpha1.SQLServerLogin) { l.Spec.Name = name }))
		w.joinDomain()
		w.m.Answer = has(ag.LoginResult{})

		l := w.pass("ann")

		w.wants(l, metav1.ConditionTrue, v1alpha1.ReasonAsExpected, "")

		if got := strings.Join(l.Status.Differences, "\n"); strings.Contains(got, "short name") != warns {
			t.Errorf("%s has the differences %q", name, got)
		}
	}
}
