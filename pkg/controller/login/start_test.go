package login

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared/declaredtest"
)

func TestReconcile_ANewOperatorPostponesALoginOnlyIfItsSecretsAgree(t *testing.T) {
	t.Parallel()
	own, _, _ := login("app").PasswordSecret()
	connection := login("app").ConnectionSecretName()

	set := func(name, key string) func(*world) error {
		return func(w *world) error {
			s := &corev1.Secret{}
			if err := w.Get(w.t.Context(), client.ObjectKey{Namespace: "data", Name: name}, s); err != nil {
				return err
			}

			s.Data[key] = []byte("An0ther-password")

			return w.Update(w.t.Context(), s)
		}
	}
	remove := func(name string) func(*world) error {
		return func(w *world) error { return w.Delete(w.t.Context(), secret(name, nil)) }
	}
	for name, c := range map[string]struct {
		change                 func(*world) error
		usersSecret, postponed bool
	}{
		"nothing has changed":    {postponed: true},
		"a user's Secret":        {usersSecret: true},
		"a new password":         {change: set(own, keyPassword)},
		"a rotation in progress": {change: set(own, keyNext)},
		"no password Secret":     {change: remove(own)},
		"no connection Secret":   {change: remove(connection)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			l := login("app")
			if c.usersSecret {
				l.Spec.PasswordSecretRef = &corev1.SecretKeySelector{
					LocalObjectReference: corev1.LocalObjectReference{Name: "mine"},
					Key:                  "pw",
				}
			}

			w := newWorld(t, l, secret("mine", map[string]string{"pw": "Us3rs-password"}))
			w.wants(w.pass("app"), "True", v1alpha1.ReasonAsExpected, "")

			if c.change != nil {
				if err := c.change(w); err != nil {
					t.Fatal(err)
				}
			}

			w.Start = declaredtest.BusyStart(t, w.Client)
			if first, second := w.m.ReceivesTaskInPass(t, w, "app"),
				w.m.ReceivesTaskInPass(t, w, "app"); first == c.postponed || !second {
				t.Errorf("the first pass has sent a task: %t; the second: %t", first, second)
			}
		})
	}
}
