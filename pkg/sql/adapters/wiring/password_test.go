package wiring

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

func TestLogIn_SucceedsAtEveryStepOfARotation(t *testing.T) {
	t.Parallel()
	certPEM, keyPEM := authority(t)
	operator := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "ag1-operator"}}

	api := fake.NewClientBuilder().WithObjects(operator, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "ag1-ca"},
		Data:       map[string][]byte{corev1.TLSCertKey: certPEM, corev1.TLSPrivateKeyKey: keyPEM},
	}).Build()
	c := &credentialCache{reader: api, clock: clocktesting.NewFakeClock(now), entries: map[ag.Key]cacheEntry{}}
	for _, step := range []struct {
		what, password, previous, replica, has string
		tries                                  []string
	}{
		{what: "at rest", password: "a", previous: "", replica: "ag1-0", has: "a", tries: []string{"a"}},
		{
			what:     "the server is ahead of the cache",
			password: "b",
			previous: "a",
			replica:  "ag1-0",
			has:      "b",
			tries:    []string{"a", "b"},
		},
		{what: "that is remembered", password: "b", previous: "a", replica: "ag1-0", has: "b", tries: []string{"b"}},
		{
			what:     "another server is behind",
			password: "b",
			previous: "a",
			replica:  "ag1-1",
			has:      "a",
			tries:    []string{"a"},
		},
		{what: "it follows", password: "b", previous: "a", replica: "ag1-1", has: "b", tries: []string{"a", "b"}},
		{
			what:     "the next rotation",
			password: "c",
			previous: "b",
			replica:  "ag1-1",
			has:      "c",
			tries:    []string{"b", "a", "c"},
		},
		{
			what:     "neither works",
			password: "c",
			previous: "b",
			replica:  "ag1-2",
			has:      "other",
			tries:    []string{"b", "c"},
		},
	} {
		operator.Data = map[string][]byte{"password": []byte(step.password), "previous": []byte(step.previous)}
		if err := api.Update(t.Context(), operator); err != nil {
			t.Fatal(err)
		}

		var tries []string

		_, used, err := c.logIn(t.Context(), ag.Key{Namespace: "ns", Name: "ag1"}, step.replica,
			func(_ groupCredentials, password string) (mssql.Conn, error) {
				tries = append(tries, password)
				if password != step.has {
					return nil, &ag.Error{Kind: ag.ErrLogin}
				}

				return nil, nil
			})
		works := slices.Contains(step.tries, step.has)
		if (err == nil) != works {
			t.Errorf("%s: error %v, want success %t", step.what, err, works)
		}

		if works && used != step.has {
			t.Errorf("%s: used %q, want %q", step.what, used, step.has)
		}

		if !slices.Equal(tries, step.tries) {
			t.Errorf("%s: tried %q, want %q", step.what, tries, step.tries)
		}
	}
}
