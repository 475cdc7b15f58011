package login

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestReconcile_FollowsTheUsersSecret(t *testing.T) {
	t.Parallel()
	mine := secret("mine", map[string]string{"pw": "First;Passw0rd\n"})
	w := newWorld(t, login("web", func(l *v1alpha1.SQLServerLogin) {
		l.Spec.PasswordSecretRef = &corev1.SecretKeySelector{
			LocalObjectReference: corev1.LocalObjectReference{Name: "mine"},
			Key:                  "pw",
		}
	}))
	w.wants(w.pass("web"), "False", "SecretMissing", "mine")

	if err := w.Create(t.Context(), secret("mine", nil)); err != nil {
		t.Fatal(err)
	}

	w.wants(w.pass("web"), "False", "SecretKeyMissing", "pw")

	for _, password := range []string{"First;Passw0rd", "Second;Passw0rd"} {
		mine.Data["pw"] = []byte(password + "\n")
		if err := w.Update(t.Context(), mine); err != nil {
			t.Fatal(err)
		}

		w.wants(w.pass("web"), "True", "AsExpected", "")

		if got := w.read("web-connection")["password"]; got != password {
			t.Errorf("applications get %q, want %q", got, password)
		}
	}

	first := slices.IndexFunc(w.m.Asked, func(a ag.Task) bool { return a.Login.Password == "Second;Passw0rd" })
	if got := w.m.Asked[first].Login.EarlierPasswords; !slices.Equal(got, []ag.Password{"First;Passw0rd"}) ||
		w.m.Asked[first].ID == w.m.Asked[0].ID {
		t.Errorf("the manager cannot know that the login is the application's: %d earlier ones, ID %s",
			len(got), w.m.Asked[first].ID)
	}

	if w.read("web-password") != nil || len(w.read("mine")) != 1 {
		t.Error("a Secret was made or changed beside the user's")
	}
}

// Pods mount only the connection Secret, so a tool that cleans up takes the other one for unused.
func TestReconcile_ALostPasswordSecretChangesNoPassword(t *testing.T) {
	t.Parallel()
	w := newWorld(t, login("web"))
	w.wants(w.pass("web"), "True", "AsExpected", "")

	if err := w.Delete(t.Context(), secret("web-password", nil)); err != nil {
		t.Fatal(err)
	}

	w.wants(w.pass("web"), "True", "AsExpected", "")

	if got := w.last().Password; got != "Randomx" ||
		w.read("web-password")["password"] != "Randomx" ||
		w.read("web-connection")["password"] != "Randomx" {
		t.Errorf("the login gets %q, the Secret has %q", string(got), w.read("web-password"))
	}
}

// The first password had a typing error, and its login still waits for a database.
func TestReconcile_APasswordIsCorrectedBeforeItsFirstUse(t *testing.T) {
	t.Parallel()
	mine := secret("mine", map[string]string{"pw": "Frist;Passw0rd"})
	w := newWorld(t, mine, login("web", func(l *v1alpha1.SQLServerLogin) {
		l.Spec.PasswordSecretRef = &corev1.SecretKeySelector{
			LocalObjectReference: corev1.LocalObjectReference{Name: "mine"},
			Key:                  "pw",
		}
	}))
	s := &server{
		killable: killable{dies: func(string) bool { return false }},
		lags:     func() bool { return false },
		missing:  []string{"orders"},
	}
	w.Tasks = s
	w.wants(w.pass("web"), "False", "WaitingForDatabase", "orders")
	change := func(password string) {
		t.Helper()

		mine.Data["pw"] = []byte(password)
		if err := w.Update(t.Context(), mine); err != nil {
			t.Fatal(err)
		}
	}
	change("First;Passw0rd")
	w.wants(w.pass("web"), "False", "WaitingForDatabase", "orders")
	s.missing = nil
	w.wants(w.pass("web"), "True", "AsExpected", "")

	if got := w.read("web-connection")["password"]; got != "First;Passw0rd" || string(s.password) != got {
		t.Errorf("applications get %q, the login has %q", got, string(s.password))
	}

	// From now on a password that the operator does not know stays, also when the connection Secret is lost.
	s.password = "Theirs;Passw0rd"

	if err := w.Delete(t.Context(), secret("web-connection", nil)); err != nil {
		t.Fatal(err)
	}

	if w.pass("web"); s.password != "Theirs;Passw0rd" {
		t.Errorf("the login gets %q", string(s.password))
	}
}

func TestReconcile_SecretsOfOthersStay(t *testing.T) {
	t.Parallel()
	theirs := map[string]string{"password": "x"}
	w := newWorld(t, login("web"), login("shop"), secret("web-connection", theirs), secret("shop-password", theirs),
		login("second", func(l *v1alpha1.SQLServerLogin) {
			l.Spec.Connection.SecretName = "first-connection"
		}), login("first"))
	w.pass("first")

	for name, taken := range map[string]string{
		"web":    "web-connection",
		"shop":   "shop-password",
		"second": "first-connection",
	} {
		w.wants(w.pass(name), "False", "NameTaken", taken)
	}

	if w.read("web-connection")["password"] != "x" ||
		w.read("shop-password")["password"] != "x" ||
		w.read("first-connection")["username"] != "first" {
		t.Error("a Secret was overwritten")
	}
}

func TestReconcile_ObjectsThatGitPrunesAndAppliesAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t, login("web"))
	w.pass("web")

	if err := w.Delete(t.Context(), login("web")); err != nil {
		t.Fatal(err)
	}

	if w.pass("web") != nil || w.read("web-connection") == nil {
		t.Error("the application has lost its Secret")
	}

	w.m.Asked = nil
	if err := w.Create(t.Context(), login("web", func(l *v1alpha1.SQLServerLogin) { l.UID = "another" })); err != nil {
		t.Fatal(err)
	}

	w.wants(w.pass("web"), "True", "AsExpected", "")

	if got := w.last(); got.Password != "Randomx" {
		t.Errorf("its password is another one: %+v", got)
	}
}

// The login and its Secrets outlived an object with the policy Retain. The next one is deleted before it
// has seen the login.
func TestReconcile_AnObjectThatNeverHadTheLoginLeavesItsSecrets(t *testing.T) {
	t.Parallel()
	w := newWorld(t, login("web"))
	w.pass("web")

	if err := w.Delete(t.Context(), login("web")); err != nil {
		t.Fatal(err)
	}

	next := login("web", func(l *v1alpha1.SQLServerLogin) {
		l.UID = "another"
		l.Spec.DeletionPolicy = v1alpha1.DeletionDelete
	})
	if err := w.Create(t.Context(), next); err != nil {
		t.Fatal(err)
	}

	w.m.Err = errors.New("connection refused")
	w.wants(w.pass("web"), "Unknown", "ServerUnavailable", "")

	if err := w.Delete(t.Context(), login("web")); err != nil {
		t.Fatal(err)
	}

	if w.pass("web") != nil || w.read("web-connection") == nil || w.read("web-password") == nil {
		t.Error("applications have lost the Secrets of their login")
	}
}

// Its Secrets live as long as the login: pods that start while an object waits for its end need them.
func TestReconcile_OnlyDeletionPolicyDeleteDropsALogin(t *testing.T) {
	t.Parallel()
	remove := func(l *v1alpha1.SQLServerLogin) { l.Spec.DeletionPolicy = v1alpha1.DeletionDelete }
	w := newWorld(
		t,
		login("web", remove),
		login("saved", remove),
		login("shared", remove),
		login("zz", func(l *v1alpha1.SQLServerLogin) { l.Spec.Name = "Shared" }),
		login("foreign", remove),
	)
	w.wants(w.pass("zz"), "False", "Conflict", "shared")

	for _, name := range []string{"web", "saved", "shared", "foreign"} {
		if name == "foreign" {
			w.m.Answer = person(ag.ReasonPasswordDiffers)
		}

		w.pass(name)

		if err := w.Delete(t.Context(), login(name)); err != nil {
			t.Fatal(err)
		}
	}

	w.m.Asked = nil
	if w.pass("shared") != nil || w.pass("foreign") != nil || len(w.m.Asked) > 0 {
		t.Errorf("a login of others is dropped: %+v", w.m.Asked)
	}

	secrets := func(name string) int {
		n := 0
		for _, suffix := range []string{"-password", "-connection"} {
			s := &corev1.Secret{}
			if err := w.Get(
				t.Context(), types.NamespacedName{Namespace: "data", Name: name + suffix}, s,
			); client.IgnoreNotFound(err) != nil {
				t.Fatal(err)
			} else if err == nil {
				n++
			}

			// Kubernetes deletes what has an owner before the owner is gone (kubectl delete
			// --cascade=foreground, Argo CD).
			if len(s.OwnerReferences) > 0 {
				t.Errorf("%s belongs to %+v", s.Name, s.OwnerReferences)
			}
		}

		return n
	}
	w.m.Answer = person(ag.ReasonInUse)
	for _, name := range []string{"web", "saved"} {
		w.wants(w.pass(name), "False", "InUse", "the cause")

		if got := w.last(); !got.Delete || got.SID != sid {
			t.Errorf("asked for %+v", got)
		}
	}

	// A person who did not mean it.
	w.change("saved", func(l *v1alpha1.SQLServerLogin) { l.Spec.DeletionPolicy = v1alpha1.DeletionRetain })

	if w.pass("saved") != nil {
		t.Error("the object stays")
	}

	for name, want := range map[string]int{"web": 2, "saved": 2, "shared": 2, "foreign": 0} {
		if got := secrets(name); got != want {
			t.Errorf("%s has %d Secrets, want %d", name, got, want)
		}
	}

	w.m.Answer = ag.TaskAnswer{State: ag.TaskDone}
	if l := w.pass("web"); l != nil || secrets("web") != 0 {
		t.Errorf("the object is %+v, with %d Secrets", l, secrets("web"))
	}
}

// Names and values must do as environment variables: a pod may take the whole Secret with envFrom.
func TestReconcile_TheSecretCanBeTheEnvironment(t *testing.T) {
	t.Parallel()
	odd := "o]r'd;e\"r $(s) 😀"
	w := newWorld(t,
		secret("mine", map[string]string{"pw": printable(), "latin1": "Passw\xf6rd1", "nul": "Passw0rd\x00"}),
		login("web", func(l *v1alpha1.SQLServerLogin) {
			l.Spec.PasswordSecretRef = &corev1.SecretKeySelector{
				LocalObjectReference: corev1.LocalObjectReference{Name: "mine"},
				Key:                  "pw",
			}
			l.Spec.Name, l.Spec.Databases[0].Name = odd, odd
		}))
	w.wants(w.pass("web"), "True", "InvisibleCharacter", "begins with a space")

	all := w.read("web-connection")
	if all["password"] != printable() || all["username"] != odd || all["database"] != odd {
		t.Errorf("the Secret has %q", all)
	}

	for key, value := range all {
		// The rule of Kubernetes 1.30, and the relaxed one that came after it.
		if why := append(validation.IsEnvVarName(key), validation.IsRelaxedEnvVarName(key)...); len(why) > 0 {
			t.Errorf("%s: %q", key, why)
		}

		if !utf8.ValidString(value) || strings.Contains(value, "\x00") {
			t.Errorf("%s is %q", key, value)
		}
	}

	for _, key := range []string{"latin1", "nul"} {
		w.change("web", func(l *v1alpha1.SQLServerLogin) { l.Spec.PasswordSecretRef.Key = key })
		w.wants(w.pass("web"), "False", "PasswordNotText", "the key "+key+" of Secret mine is not text")

		if got := w.read("web-connection")["password"]; got != printable() {
			t.Errorf("applications get %q", got)
		}
	}
}

func printable() string {
	var b strings.Builder
	for c := ' '; c <= '~'; c++ {
		b.WriteRune(c)
	}

	return b.String() + "äß😀"
}

func TestReconcile_NamesInvisibleEndsOfAPasswordAndKeepsThem(t *testing.T) {
	t.Parallel()

	for password, want := range map[string]string{
		"\ufeffPassw0rd;":   "begins with a byte order mark",
		"Passw0rd;  ":       "ends with a space",
		"Passw0rd;\n":       "ends with a line end",
		"\tPassw0rd;\u200b": "begins with an invisible character and ends with an invisible character",
		"Pass w0rd;ä":       "",
	} {
		w := newWorld(t, secret("mine", map[string]string{"pw": password + "\r\n"}),
			login("web", func(l *v1alpha1.SQLServerLogin) {
				l.Spec.PasswordSecretRef = &corev1.SecretKeySelector{
					LocalObjectReference: corev1.LocalObjectReference{Name: "mine"},
					Key:                  "pw",
				}
			}))
		l := w.pass("web")

		reason := "InvisibleCharacter"
		if want == "" {
			reason = "AsExpected"
		}

		w.wants(l, "True", reason, want)

		if message := storedReadyCondition(l).Message; strings.Contains(message, "password") != (want != "") ||
			string(w.last().Password) != password {
			t.Errorf("%q became %q: %s", password, string(w.last().Password), message)
		}
	}
}

func TestReconcile_SecretsStayUntilTheLoginIsKnownToBeDropped(t *testing.T) {
	t.Parallel()

	w := newWorld(t, login("web", func(l *v1alpha1.SQLServerLogin) { l.Spec.DeletionPolicy = v1alpha1.DeletionDelete }))
	if err := w.Delete(t.Context(), w.pass("web")); err != nil {
		t.Fatal(err)
	}

	w.m.Answer = ag.TaskAnswer{}
	for _, w.m.Err = range []error{errors.New("refused"), context.DeadlineExceeded, nil} {
		left := w.pass("web")
		if left == nil || storedReadyCondition(left).Status == "True" || w.read("web-connection")["password"] == "" {
			t.Fatalf("after the error %v, the object is %+v", w.m.Err, left)
		}
	}
}
