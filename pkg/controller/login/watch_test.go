package login

import (
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared/declaredtest"
)

func withOwnSecret(l *v1alpha1.SQLServerLogin) {
	l.Spec.PasswordSecretRef = &corev1.SecretKeySelector{
		LocalObjectReference: corev1.LocalObjectReference{Name: "mine"},
		Key:                  "password",
	}
}

// resting runs a test in virtual time, when the login web has been ready for ten seconds. wait lets time pass.
func resting(
	t *testing.T,
	l *v1alpha1.SQLServerLogin,
	test func(w *world, cost *declaredtest.Meter, wait func(time.Duration)),
) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, l, login("other"), secret("mine", map[string]string{"password": "First-1234"}))
		cost := &declaredtest.Meter{}
		w.Client, w.Live, w.Tasks = cost.Cached(w.Client), cost.Live(w.Client),
			&declaredtest.Checker{Manager: w.m, Cost: cost}
		wait, wake := declaredtest.Queue(t, w, "web")
		go w.userSecrets.run(t.Context(), w.Live, wake)
		wait(10 * time.Second)
		cost.Take()
		test(w, cost, wait)
	})
}

func TestRest_CostOfAnHour(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		login *v1alpha1.SQLServerLogin
		want  declaredtest.Cost
	}{
		"a password of the operator": {login: login("web"), want: declaredtest.Cost{Checks: 6, Reads: 6}},
		"a Secret of the user": {
			login: login("web", withOwnSecret),
			want:  declaredtest.Cost{Checks: 6, Reads: 30, MetadataReads: 72},
		},
	} {
		t.Run(name, func(t *testing.T) {
			resting(t, c.login, func(w *world, cost *declaredtest.Meter, wait func(time.Duration)) {
				wait(2 * time.Minute) // A login that has just become ready is checked once more.
				cost.Take()
				wait(time.Hour)

				if got := cost.Take(); got != c.want {
					w.t.Errorf("got %+v, want %+v", got, c.want)
				}
			})
		})
	}
}

func TestRest_AUsersSecretIsFollowedWithinAMinute(t *testing.T) {
	resting(t, login("web", withOwnSecret), func(w *world, _ *declaredtest.Meter, wait func(time.Duration)) {
		wait(secretPollInterval - 10*time.Second) // the worst moment: just after a poll

		mine := secret("mine", map[string]string{"password": "Second-1234"})
		if err := w.Update(w.t.Context(), mine); err != nil {
			w.t.Fatal(err)
		}

		wait(time.Minute)

		l := login("web", withOwnSecret)
		if got := w.read(l.ConnectionSecretName())["password"]; w.last().Password != "Second-1234" ||
			got != "Second-1234" {
			w.t.Error("the server or the connection Secret has the old password")
		}

		if err := w.Delete(w.t.Context(), mine); err != nil {
			w.t.Fatal(err)
		}

		wait(time.Minute)

		if err := w.Get(w.t.Context(), client.ObjectKeyFromObject(l), l); err != nil {
			w.t.Fatal(err)
		}

		w.wants(l, metav1.ConditionFalse, v1alpha1.ReasonSecretMissing, "mine")
	})
}

func TestRest_TheSecretOfADeletedLoginIsNotRead(t *testing.T) {
	t.Parallel()
	w := newWorld(t, login("web", withOwnSecret), secret("mine", map[string]string{"password": "First-1234"}))
	cost := &declaredtest.Meter{}
	poll := func() {
		w.userSecrets.pollSecrets(t.Context(), cost.Live(w.Client), func(reconcile.Request) { t.Error("woken") })
	}
	l := w.pass("web")
	poll()

	if err := w.Delete(t.Context(), l); err != nil {
		t.Fatal(err)
	}

	w.pass("web")

	if poll(); cost.MetadataReads != 1 {
		t.Errorf("%d reads", cost.MetadataReads)
	}
}
