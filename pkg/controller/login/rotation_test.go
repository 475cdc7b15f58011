package login

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// An application that keeps logging in with what its Secret says is refused from the change of the login until its
// Secret has the new password, and at no other time. An operator that is killed between two steps makes that no longer
// than its successor needs to look twice.
func TestRotation_UnderLoad(t *testing.T) {
	t.Parallel()

	steps := []string{"web-password", "ALTER LOGIN", "status", "copies", "web-connection", "web-password", "status"}
	for moment := range 2*len(steps) + 1 { // before and after each step, and never
		w := newWorld(t, login("web"))
		s := &server{killable: killable{dies: func(string) bool { return false }}, lags: func() bool { return false }}
		s.over(t, w)
		w.Tasks = s
		l := w.pass("web")

		first := w.read("web-connection")["password"]
		logsIn := func() bool { return w.read("web-connection")["password"] == string(s.password) }
		if first == "" || !logsIn() {
			t.Fatalf("the application has %q, the login %q", first, string(s.password))
		}

		l.Annotations = rotate("r1")
		if err := w.Update(t.Context(), l); err != nil {
			t.Fatal(err)
		}

		var done []string
		s.did = func(what string) {
			done = append(done, what)
			if gap := slices.Contains(done, "ALTER LOGIN") &&
				!slices.Contains(done, "web-connection"); logsIn() == gap {
				t.Errorf("killed at moment %d: after %q the application logs in: %v", moment, done, !gap)
			}
		}
		moments := 0

		s.dies = func(what string) bool {
			if what != "" {
				moments++
			}

			return what != "" && moments == moment+1
		}
		refused := 0
		for range 10 {
			s.look(t.Context(), w)

			if !logsIn() {
				refused++
			}
		}

		own := w.read("web-password")
		if got := w.pass("web").Status.LastRequest; got.Result != v1alpha1.RequestDone {
			t.Errorf("killed at moment %d: the request is not done: %+v", moment, got)
		}

		if !logsIn() {
			t.Errorf("killed at moment %d: applications cannot log in", moment)
		}

		if string(s.password) == first {
			t.Errorf("killed at moment %d: the login still has its first password", moment)
		}

		if own["password"] != string(s.password) {
			t.Errorf("killed at moment %d: the login has %q, the Secret %q", moment, string(s.password), own)
		}

		if len(own) != 1 {
			t.Errorf("killed at moment %d: the Secret has other keys: %q", moment, own)
		}

		if refused > 2 {
			t.Errorf("killed at moment %d: the application is refused during %d looks of the operator", moment, refused)
		}

		if moment == 2*len(steps) && !slices.Equal(done, steps) {
			t.Errorf("the steps are %q, want %q", done, steps)
		}
	}
}

func TestReconcile_ANewPasswordIsPublishedWhenAllHaveIt(t *testing.T) {
	t.Parallel()
	w := newWorld(t, login("web"))
	w.pass("web")
	w.change("web", func(l *v1alpha1.SQLServerLogin) { l.Annotations = rotate("r1") })

	w.m.Answer = has(ag.LoginResult{ReplicasBehind: []string{"demo-1"}})
	l := w.pass("web")
	if got := w.last(); got.Password != "Randomxx" ||
		!slices.Equal(got.EarlierPasswords, []ag.Password{"Randomx"}) ||
		!got.PasswordRequested {
		t.Errorf("asked for %q after %q", string(got.Password), got.EarlierPasswords)
	}

	if l.Status.LastRequest.Result != v1alpha1.RequestRunning ||
		w.read("web-connection")["password"] != "Randomx" ||
		w.read("web-password")["password"] != "Randomx" {
		t.Errorf("while demo-1 has the old one: %+v", l.Status.LastRequest)
	}

	w.m.Answer = has(ag.LoginResult{})

	l = w.pass("web")
	own := w.read("web-password")

	if l.Status.LastRequest.Result != v1alpha1.RequestDone {
		t.Errorf("the request is not done: %+v", l.Status.LastRequest)
	}

	if published := w.read("web-connection")["password"]; published != "Randomxx" {
		t.Errorf("applications have %q, want the new password", published)
	}

	if own["password"] != "Randomxx" {
		t.Errorf("the Secret lacks the new password: %q", own)
	}

	if len(own) != 1 {
		t.Errorf("the Secret has other keys: %q", own)
	}

	// An operator that was killed before it could answer does not begin again.
	l.Status.LastRequest = nil
	if err := w.Status().Update(t.Context(), l); err != nil {
		t.Fatal(err)
	}

	l = w.pass("web")
	if l.Status.LastRequest.Result != v1alpha1.RequestDone || w.read("web-password")["password"] != "Randomxx" {
		t.Errorf("answered again: %+v, %q", l.Status.LastRequest, w.read("web-password"))
	}
}

// A replica that responds and does not copy the login, for example because its volume is full, holds up no application.
func TestReconcile_AReplicaThatCannotCopyIsWaitedForALittle(t *testing.T) {
	t.Parallel()
	w := newWorld(t, login("web"))
	now := w.Clock.Now()
	clk := clocktesting.NewFakePassiveClock(now)
	w.Clock = clk
	w.pass("web")
	clk.SetTime(now.Add(time.Hour))
	w.change("web", func(l *v1alpha1.SQLServerLogin) { l.Annotations = rotate("r1") })

	w.m.Answer = has(ag.LoginResult{ReplicasBehind: []string{"demo-1"}})
	for _, x := range []struct {
		after              time.Duration
		password, answered string
	}{
		{after: 0, password: "Randomx", answered: v1alpha1.RequestRunning},
		{after: loginCopyTimeout - time.Second, password: "Randomx", answered: v1alpha1.RequestRunning},
		{after: loginCopyTimeout, password: "Randomxx", answered: v1alpha1.RequestDone},
	} {
		clk.SetTime(now.Add(time.Hour + x.after))

		l := w.pass("web")
		if got := w.read("web-connection")["password"]; got != x.password || l.Status.LastRequest.Result != x.answered {
			t.Errorf("after %s applications have %q, answered %+v", x.after, got, l.Status.LastRequest)
		}
	}
}

// The login has the new password then: applications must get it, whatever else is wrong.
func TestReconcile_ANewPasswordDoesNotWaitForADatabase(t *testing.T) {
	t.Parallel()

	failed := has(ag.LoginResult{})
	failed.State, failed.Error = ag.TaskFailed, ag.NewPersonError(ag.ReasonRoleRefused, "the cause")
	for reason, a := range map[string]ag.TaskAnswer{
		"WaitingForDatabase": has(ag.LoginResult{MissingDatabases: []string{"orders"}}),
		"RoleRefused":        failed,
	} {
		w := newWorld(t, login("web"))
		w.pass("web")
		w.change("web", func(l *v1alpha1.SQLServerLogin) { l.Annotations = rotate("r1") })
		w.m.Answer = a
		l := w.pass("web")
		w.wants(l, "False", reason, "")

		if got := w.read("web-connection")["password"]; got != "Randomxx" ||
			l.Status.LastRequest.Result != v1alpha1.RequestDone {
			t.Errorf("%s: applications have %q, answered %+v", reason, got, l.Status.LastRequest)
		}
	}
}

func TestReconcile_ARequestThatCannotBe(t *testing.T) {
	t.Parallel()
	rotate := rotate("r1")

	w := newWorld(t, secret("mine", map[string]string{"pw": "Mine;Passw0rd\n"}),
		login("foreign", func(l *v1alpha1.SQLServerLogin) { l.Annotations = rotate }),
		login("own", func(l *v1alpha1.SQLServerLogin) {
			l.Annotations = rotate
			l.Spec.PasswordSecretRef = &corev1.SecretKeySelector{
				LocalObjectReference: corev1.LocalObjectReference{Name: "mine"},
				Key:                  "pw",
			}
		}),
		login("join", func(l *v1alpha1.SQLServerLogin) {
			l.Annotations = map[string]string{
				v1alpha1.AnnotationRequest: v1alpha1.Request{ID: "j1", Kind: v1alpha1.RequestJoin}.String(),
			}
		}),
	)
	for name, text := range map[string]string{"own": "Secret mine", "join": "rotate"} {
		if got := w.pass(name).Status.LastRequest; got == nil ||
			got.Result != v1alpha1.RequestRefused ||
			!strings.Contains(got.Message, text) {
			t.Errorf("%s: %+v", name, got)
		}
	}

	w.m.Answer = person(ag.ReasonPasswordDiffers)
	l := w.pass("foreign")
	if got := w.last(); got.PasswordRequested ||
		l.Status.LastRequest.Result != v1alpha1.RequestFailed ||
		l.Status.SID != "" {
		t.Errorf("a login that was never the application's: asked for %+v, answered %+v", got, l.Status.LastRequest)
	}

	// The same for one that another login has replaced: nobody meets its new password later.
	l.Status.SID = sid
	l.Status.LastRequest = nil
	if err := w.Status().Update(t.Context(), l); err != nil {
		t.Fatal(err)
	}

	l = w.pass("foreign")
	if l.Status.LastRequest.Result != v1alpha1.RequestFailed || len(w.read("foreign-password")) != 1 {
		t.Errorf("answered %+v, Secret %q", l.Status.LastRequest, w.read("foreign-password"))
	}
}
