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
		ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "ag1-ca"}, Data: map[string][]byte{corev1.TLSCertKey: certPEM, corev1.TLSPrivateKeyKey: keyPEM},
	}).Build()
	c := &credentials{reader: api, clock: clocktesting.NewFakeClock(now), cached: map[ag.Key]cachedMaterial{}}
	for _, step := range []struct {
		what, password, previous, replica, has string
		tries                                  []string
	}{
		{"at rest", "a", "", "ag1-0", "a", []string{"a"}},
		{"the server is ahead of the cache", "b", "a", "ag1-0", "b", []string{"a", "b"}},
		{"that is remembered", "b", "a", "ag1-0", "b", []string{"b"}},
		{"another server is behind", "b", "a", "ag1-1", "a", []string{"a"}},
		{"it follows", "b", "a", "ag1-1", "b", []string{"a", "b"}},
		{"the next rotation", "c", "b", "ag1-1", "c", []string{"b", "a", "c"}},
		{"neither works", "c", "b", "ag1-2", "other", []string{"b", "c"}},
	} {
		operator.Data = map[string][]byte{"password": []byte(step.password), "previous": []byte(step.previous)}
		if err := api.Update(t.Context(), operator); err != nil {
			t.Fatal(err)
		}
		var tries []string
		_, used, err := c.logIn(t.Context(), ag.Key{Namespace: "ns", Name: "ag1"}, step.replica, func(_ material, password string) (mssql.Conn, error) {
			if tries = append(tries, password); password != step.has {
				return nil, &ag.Error{Kind: ag.ErrLogin}
			}
			return nil, nil
		})
		if works := slices.Contains(step.tries, step.has); (err == nil) != works || works && used != step.has || !slices.Equal(tries, step.tries) {
			t.Errorf("%s: tried %q, used %q, %v", step.what, tries, used, err)
		}
	}
}
