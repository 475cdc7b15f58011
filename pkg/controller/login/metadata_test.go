package login

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestConnectionMetadata_FollowsTheSpecAndLeavesWhatOthersSet(t *testing.T) {
	t.Parallel()
	l := login("web", func(l *v1alpha1.SQLServerLogin) {
		l.Spec.Connection.Labels = map[string]string{"team": "shop", "tier": "a"}
		l.Spec.Connection.Annotations = map[string]string{"example.com/copy-to": "shop"}
	})
	w := newWorld(t, l)
	get := func(o client.Object) {
		t.Helper()

		if err := w.Get(t.Context(), client.ObjectKeyFromObject(o), o); err != nil {
			t.Fatal(err)
		}
	}
	update := func(o client.Object) {
		t.Helper()

		if err := w.Update(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	}
	w.wants(w.pass("web"), "True", "AsExpected", "")
	connection := secret("web-connection", nil)
	password := secret("web-password", nil)
	get(connection)
	get(password)

	if connection.Labels["team"] != "shop" ||
		connection.Annotations["example.com/copy-to"] != "shop" ||
		password.Labels["team"] != "" {
		t.Fatalf("the connection Secret has %v and %v, the other one %v",
			connection.Labels, connection.Annotations, password.Labels)
	}

	connection.Labels["theirs"] = "x"
	update(connection)
	get(l)
	l.Spec.Connection.Labels = map[string]string{"team": "sales"}
	l.Spec.Connection.Annotations = nil
	update(l)
	w.wants(w.pass("web"), "True", "AsExpected", "")
	connection = secret("web-connection", nil)
	get(connection)

	if connection.Labels["team"] != "sales" {
		t.Errorf("the declared label is wrong: %v", connection.Labels)
	}

	if connection.Labels["tier"] != "" {
		t.Errorf("the removed label remains: %v", connection.Labels)
	}

	if connection.Labels["theirs"] != "x" {
		t.Errorf("the label of another program is lost: %v", connection.Labels)
	}

	if connection.Annotations["example.com/copy-to"] != "" {
		t.Errorf("the removed annotation remains: %v", connection.Annotations)
	}

	version := connection.ResourceVersion
	w.pass("web")

	if get(connection); connection.ResourceVersion != version {
		t.Error("a pass without a change wrote the Secret")
	}
}

func TestConnectionMetadata_RefusesInvalidKeysAndThoseOfTheOperator(t *testing.T) {
	t.Parallel()

	for says, c := range map[string]v1alpha1.LoginConnection{
		"spec.connection.labels":      {Labels: map[string]string{"team": "two words"}},
		"spec.connection.annotations": {Annotations: map[string]string{"a,b": ""}},
		v1alpha1.LabelUsable:          {Labels: map[string]string{v1alpha1.LabelUsable: "true"}},
		v1alpha1.LabelManagedBy:       {Labels: map[string]string{v1alpha1.LabelManagedBy: "Helm"}},
		v1alpha1.AnnotationLoginSID:   {Annotations: map[string]string{v1alpha1.AnnotationLoginSID: "0x01"}},
	} {
		w := newWorld(t, login("web", func(l *v1alpha1.SQLServerLogin) { l.Spec.Connection = c }))
		w.wants(w.pass("web"), "False", "InvalidSpec", says)
	}
}

func TestConnectionMetadata_CannotCarryAnotherSecretAway(t *testing.T) {
	t.Parallel()
	theirs := secret("theirs", map[string]string{"token": "Their;T0ken"})
	w := newWorld(t, theirs, login("web", func(l *v1alpha1.SQLServerLogin) {
		l.Spec.PasswordSecretRef = &corev1.SecretKeySelector{
			LocalObjectReference: corev1.LocalObjectReference{Name: "theirs"},
			Key:                  "token",
		}
		l.Spec.Connection.Annotations = map[string]string{"example.com/copy-to": "mine"}
	}))
	w.wants(w.pass("web"), "False", "SecretRefused", "kubectl label secret theirs")

	if w.read("web-connection") != nil {
		t.Fatal("the password was published")
	}

	theirs.Labels = map[string]string{v1alpha1.LabelUsable: "true"}
	if err := w.Update(t.Context(), theirs); err != nil {
		t.Fatal(err)
	}

	w.wants(w.pass("web"), "True", "AsExpected", "")
}

func TestConnectionMetadata_AUsersPasswordStaysTheirsWhenItsReferenceIsRemoved(t *testing.T) {
	t.Parallel()
	w := newWorld(t, secret("theirs", map[string]string{"token": "Their;T0ken"}),
		login("web", func(l *v1alpha1.SQLServerLogin) {
			l.Spec.PasswordSecretRef = &corev1.SecretKeySelector{
				LocalObjectReference: corev1.LocalObjectReference{Name: "theirs"},
				Key:                  "token",
			}
		}))
	w.wants(w.pass("web"), "True", "AsExpected", "")
	edit := func(change func(*v1alpha1.SQLServerLoginSpec)) {
		t.Helper()

		l := login("web")
		if err := w.Get(t.Context(), client.ObjectKeyFromObject(l), l); err != nil {
			t.Fatal(err)
		}

		change(&l.Spec)

		if err := w.Update(t.Context(), l); err != nil {
			t.Fatal(err)
		}
	}
	edit(func(s *v1alpha1.SQLServerLoginSpec) { s.PasswordSecretRef = nil })
	w.wants(w.pass("web"), "True", "AsExpected", "")

	if got := w.read("web-password")["password"]; got != "Their;T0ken" {
		t.Errorf("the password has changed to %q", got)
	}

	edit(func(s *v1alpha1.SQLServerLoginSpec) {
		s.Connection.Annotations = map[string]string{"example.com/copy-to": "mine"}
	})
	w.wants(w.pass("web"), "False", "SecretRefused", "kubectl label secret web-password")
}
