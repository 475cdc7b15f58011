package login

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

// killable is an operator that can be killed before and after each thing that it does.
type killable struct {
	// dies decides about a moment; did hears what was done. A question that changes nothing has no name.
	dies func(what string) bool
	did  func(what string)
	dead bool
}

var errKilled = errors.New("the operator was killed")

func (k *killable) do(what string, f func() error) error {
	k.dead = k.dead || k.dies(what)
	if k.dead {
		return errKilled
	}

	if err := f(); err != nil {
		return err
	}

	if k.did != nil && what != "" {
		k.did(what)
	}

	k.dead = k.dies(what)
	if k.dead {
		return errKilled
	}

	return nil
}

// look is one of the operator, or of its successor.
func (k *killable) look(ctx context.Context, w *world) {
	k.dead = false
	_, _ = w.Reconcile(ctx, ctrl.Request{NamespacedName: types.NamespacedName{Namespace: "data", Name: "web"}})
}

// over makes all writes of a world's operator such things.
func (k *killable) over(t *testing.T, w *world) {
	t.Helper()

	inner, ok := w.Client.(client.WithWatch)
	if !ok {
		t.Fatal("the client cannot be wrapped")
	}

	w.Client = interceptor.NewClient(inner, interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			return k.do(o.GetName(), func() error { return c.Create(ctx, o, opts...) })
		},
		Patch: func(
			ctx context.Context,
			c client.WithWatch,
			o client.Object,
			p client.Patch,
			opts ...client.PatchOption,
		) error {
			return k.do(o.GetName(), func() error { return c.Patch(ctx, o, p, opts...) })
		},
		SubResourcePatch: func(
			ctx context.Context,
			c client.Client,
			sub string,
			o client.Object,
			p client.Patch,
			opts ...client.SubResourcePatchOption,
		) error {
			return k.do(sub, func() error { return c.SubResource(sub).Patch(ctx, o, p, opts...) })
		},
	})
}

// server has one login at most, and decides as an instance manager does.
type server struct {
	killable
	password ag.Password
	// behind: the other replicas have an older one. lags tells whether they still do at the next question.
	behind bool
	lags   func() bool
	// missing databases are waited for.
	missing []string
}

func (s *server) Task(_ context.Context, _ ag.Key, _ string, _ ag.Pod, t ag.Task) (ag.TaskAnswer, error) {
	l := t.Login
	f := objectsync.FoundLogin{
		Exists:             s.password != "",
		IsSQLLogin:         true,
		Name:               l.Name,
		SID:                sid,
		HasWantedPassword:  s.password == l.Password,
		HasEarlierPassword: slices.Contains(l.EarlierPasswords, s.password),
	}
	what := ""

	r := ag.LoginResult{MissingDatabases: s.missing}
	step := objectsync.PlanApplicationLogin(*l, f)
	switch {
	case step == objectsync.LoginCreate, step == objectsync.LoginPassword:
		what = "ALTER LOGIN"
	case step != objectsync.LoginNothing:
		return ag.TaskAnswer{}, fmt.Errorf("the login is %s", step)
	case s.behind && !s.lags():
		what = "copies"
	}

	err := s.do(what, func() error {
		switch what {
		case "ALTER LOGIN":
			s.password = l.Password
			s.behind = true
		case "copies":
			s.behind = false
		}

		return nil
	})
	if err != nil {
		return ag.TaskAnswer{}, err
	}

	if s.behind {
		r.ReplicasBehind = []string{"demo-1"}
	}

	return has(r), nil
}

func rotate(id string) map[string]string {
	return map[string]string{
		v1alpha1.AnnotationRequest: v1alpha1.Request{ID: id, Kind: v1alpha1.RequestRotate}.String(),
	}
}

// Wherever an operator is killed while passwords change, the next one brings login and Secrets together again.
func TestRotation_SurvivesAKillAtEveryStep(t *testing.T) {
	t.Parallel()

	for seed := range uint64(15) {
		rnd, quiet := rand.New(rand.NewPCG(seed, 0)), false //nolint:gosec // a schedule
		lost := func() bool { return !quiet && rnd.IntN(4) == 0 }
		s := &server{killable: killable{dies: func(string) bool { return lost() }}, lags: lost}
		w := newWorld(t, login("web"))
		s.over(t, w)

		w.Tasks = s
		before := ag.Password("")
		for n := range 4 {
			for range 20 {
				s.look(t.Context(), w)
			}

			quiet = true
			s.dead = false
			l := w.pass("web")
			w.wants(l, "True", "AsExpected", "")

			published, own := w.read("web-connection")["password"], w.read("web-password")

			if s.password == before {
				t.Fatalf("seed %d, password %d: the login still has %q", seed, n, string(before))
			}

			if published != string(s.password) {
				t.Fatalf("seed %d, password %d: applications have %q, the login %q",
					seed, n, published, string(s.password))
			}

			if own["password"] != published {
				t.Fatalf("seed %d, password %d: the Secret has %q, applications %q", seed, n, own, published)
			}

			if len(own) != 1 {
				t.Fatalf("seed %d, password %d: the Secret has other keys: %q", seed, n, own)
			}

			if l.Status.LastRequest != nil && l.Status.LastRequest.Result != v1alpha1.RequestDone {
				t.Fatalf("seed %d, password %d: answered %+v", seed, n, l.Status.LastRequest)
			}

			before = s.password

			l.Annotations = rotate(fmt.Sprint("r", n))
			if err := w.Update(t.Context(), l); err != nil {
				t.Fatal(err)
			}

			quiet = false
		}
	}
}
