package controller

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestTheManifestKeyLastsAsLongAsItsSecret(t *testing.T) {
	t.Parallel()

	l := newGroupWithBackups(t)
	l.change(withStore)

	first := l.credentials().ManifestKey
	if first == "" {
		t.Fatal("the pods get no key")
	}

	l.restart()
	l.patch(t, l.secret(t, l.ns, "keys"), `{"stringData":{"AWS_SECRET_ACCESS_KEY":"second-key"}}`)
	l.deleteSecret(t, l.ns, "shop-recovery")
	l.change(`{"spec":{"backup":{"store":{"s3":{"bucket":"other"}}}}}`)

	if c := l.credentials(); c.ManifestKey != first || c.SecretAccessKey != "second-key" {
		t.Error("the key must outlast a restart of the operator, and changes of the store and its keys")
	}

	l.deleteSecret(t, l.ns, "shop-backup")
	l.settle()

	if second := l.credentials().ManifestKey; second == "" || second == first {
		t.Error("a deleted Secret must get a new key")
	}

	if l.count(v1alpha1.EventPodReplaced) > 0 || strings.Contains(strings.Join(l.events.all(), ""), string(first)) {
		t.Error("a pod was replaced, or an event has the key")
	}
}
