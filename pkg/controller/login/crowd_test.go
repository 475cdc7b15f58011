package login

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared/declaredtest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const manyLogins = 300

// crowd is a group with many logins, their reconciler, and an instance manager that runs one task at a time.
type crowd struct {
	declaredtest.Crowd
	t       testing.TB
	r       *Reconciler
	api     client.Client
	cost    *declaredtest.Meter
	manager *declaredtest.BusyManager
	names   []string
}

// quickWork is a task that succeeds.
func quickWork(ag.Task) (ag.TaskAnswer, time.Duration) {
	return has(ag.LoginResult{}), declaredtest.TaskTime
}

// newCrowd returns once the given number of logins is ready.
func newCrowd(t testing.TB, logins int, work func(ag.Task) (ag.TaskAnswer, time.Duration)) *crowd {
	t.Helper()

	c := &crowd{
		t:       t,
		api:     declaredtest.WithoutLists(declaredtest.Client(t)),
		cost:    &declaredtest.Meter{},
		manager: &declaredtest.BusyManager{Places: 1, Work: work},
	}
	c.r = &Reconciler{
		Client:      c.cost.Cached(c.api),
		Live:        c.cost.Live(c.api),
		Tasks:       c.manager,
		Clock:       clock.RealClock{},
		Recorder:    &events.FakeRecorder{},
		NewPassword: func() (string, error) { return "Random-1234", nil },
	}
	c.Crowd = declaredtest.NewCrowd(t, c.r, c.r.turns.Source())

	for i := range logins {
		c.names = append(c.names, fmt.Sprint("app", i))
		c.add(login(c.names[i]))
	}

	return c
}

func (c *crowd) must(err error) {
	c.t.Helper()

	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *crowd) get(name string, object client.Object) {
	c.t.Helper()
	c.must(c.api.Get(c.t.Context(), client.ObjectKey{Namespace: declaredtest.Namespace, Name: name}, object))
}

// add declares a login, and returns once it is ready.
func (c *crowd) add(l *v1alpha1.SQLServerLogin) {
	c.t.Helper()
	c.must(c.api.Create(c.t.Context(), l))
	c.Wake(l.Name)

	declaredtest.Await(c.t, 10*time.Minute, func() bool {
		c.get(l.Name, l)
		return meta.IsStatusConditionTrue(l.Status.Conditions, v1alpha1.ConditionReady)
	})
}

// changePrimary makes every login due for a check, and returns when the first checks have begun.
func (c *crowd) changePrimary() {
	declaredtest.GrantNewEpoch(c.t, c.api)
	c.Wake(c.names...)
	<-time.After(declaredtest.TaskTime * 3 / 2)
}

// requests are those to the API server, and those to the instance manager.
type requests struct{ api, tasks int }

func (c *crowd) countRequests(during func()) requests {
	c.cost.Take()
	c.manager.Take()
	during()

	cost := c.cost.Take()
	tasks, _ := c.manager.Take()

	return requests{api: cost.Reads + cost.Writes, tasks: tasks}
}

// awaitPassword fails the test unless applications get the password of a login within a second.
func (c *crowd) awaitPassword(l *v1alpha1.SQLServerLogin, password string) {
	c.t.Helper()

	declaredtest.Await(c.t, time.Second, func() bool {
		connection := &corev1.Secret{}
		c.get(l.ConnectionSecretName(), connection)

		return string(connection.Data[keyPassword]) == password
	})
}

func TestCrowd_ANewLoginWaitsForOneRoutineCheckAtMost(t *testing.T) {
	t.Parallel()

	var atRest, afterChange [2]requests
	for i, logins := range []int{0, manyLogins} {
		synctest.Test(t, func(t *testing.T) {
			c := newCrowd(t, logins, quickWork)
			atRest[i] = c.countRequests(func() { c.add(login("first")) })

			c.changePrimary()
			afterChange[i] = c.countRequests(func() { c.add(login("second")) })
		})
	}

	t.Logf("beside none and beside %d: at rest %+v, after a change of the primary %+v", manyLogins, atRest, afterChange)

	if atRest[1] != atRest[0] {
		t.Error("logins at rest add requests")
	}

	// One routine check is under way, and the next begins before the test sees that the login is ready.
	if alone, beside := afterChange[0], afterChange[1]; beside.api > alone.api+2 || beside.tasks > 3*alone.tasks {
		t.Error("the new login has waited for routine checks")
	}
}

// The manual promises two minutes, of which the instance manager needs one to notice a change.
func TestCrowd_AllAreCheckedWithinAMinuteWithoutReadingASecret(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newCrowd(t, manyLogins, quickWork)
		c.cost.Take()
		c.manager.Take()

		c.changePrimary()
		<-time.After(time.Minute)

		tasks, ended := c.manager.Take()
		reads := c.cost.Take().Reads
		t.Logf("%d checks have ended, with %d requests for tasks and %d reads", ended, tasks, reads)

		// Each check reads the ConfigMap with the certificate authority.
		if ended != manyLogins || reads > manyLogins {
			t.Error("checks are missing, or have read Secrets")
		}
	})
}

func TestCrowd_ANewPasswordGoesBeforeRoutineChecks(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newCrowd(t, 60, quickWork)
		mine := secret("mine", map[string]string{keyPassword: "First-1234"})
		c.must(c.api.Create(t.Context(), mine))
		c.add(login("web", withOwnSecret))
		c.names = append(c.names, "web")
		c.changePrimary()

		generated := &corev1.Secret{}
		c.get("app59-password", generated)

		for _, s := range []*corev1.Secret{generated, mine} {
			s.Data[keyPassword] = []byte("Second-1234")
			c.must(c.api.Update(t.Context(), s))
		}

		c.Wake("app59")
		c.r.userSecrets.pollSecrets(t.Context(), c.api, func(r reconcile.Request) { c.Wake(r.Name) })

		c.awaitPassword(login("app59"), "Second-1234")
		c.awaitPassword(login("web"), "Second-1234")
	})
}

func TestCrowd_ARequestedCheckStaysWhileItWaits(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newCrowd(t, 60, quickWork)
		c.changePrimary()

		l := &v1alpha1.SQLServerLogin{}
		c.get("app59", l)
		l.Annotations = map[string]string{v1alpha1.AnnotationCheck: "c1"}
		c.must(c.api.Update(t.Context(), l))
		c.Wake(l.Name)
		synctest.Wait()

		if c.get(l.Name, l); l.Annotations[v1alpha1.AnnotationChecking] != "c1" {
			t.Errorf("while the check waits, the annotations are %v", l.Annotations)
		}

		declaredtest.Await(t, time.Second, func() bool { c.get(l.Name, l); return len(l.Annotations) == 0 })
	})
}

func TestCrowd_ALoginThatIsGoneHandsItsTurnOn(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newCrowd(t, 20, quickWork)
		c.manager.Take()
		c.changePrimary()

		c.must(c.api.Delete(t.Context(), login("app15")))
		<-time.After(10 * time.Second)

		if _, ended := c.manager.Take(); ended != 19 {
			t.Errorf("%d checks have ended", ended)
		}
	})
}

func TestCrowd_ASlowCheckIsNotLost(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newCrowd(t, 20, func(task ag.Task) (ag.TaskAnswer, time.Duration) {
			if task.Login.Name == "app3" {
				return has(ag.LoginResult{}), 10 * time.Second
			}

			return quickWork(task)
		})
		c.manager.Take()

		c.changePrimary()
		<-time.After(20 * time.Second)

		if _, ended := c.manager.Take(); ended != 20 {
			t.Errorf("%d checks have ended", ended)
		}
	})
}

// BenchmarkAddBesideManyLogins measures how long the operator takes to make a new login ready, which is what login add
// waits for. The API server and the instance manager are fakes, and the secondaries copy a login in two seconds.
func BenchmarkAddBesideManyLogins(b *testing.B) {
	timeAdds := func(logins int) (atRest, afterChange time.Duration) {
		createdAt := map[string]time.Time{}
		c := newCrowd(b, logins, func(task ag.Task) (ag.TaskAnswer, time.Duration) {
			name := task.Login.Name
			if createdAt[name].IsZero() {
				createdAt[name] = time.Now()
			}

			if (name == "first" || name == "second") && time.Since(createdAt[name]) < 2*time.Second {
				return has(ag.LoginResult{ReplicasBehind: []string{"demo-1"}}), declaredtest.TaskTime
			}

			return quickWork(task)
		})

		start := time.Now()
		c.add(login("first"))
		atRest = time.Since(start)

		c.changePrimary()
		start = time.Now()
		c.add(login("second"))

		return atRest, time.Since(start)
	}

	for b.Loop() {
		alone, _ := timeAdds(0)
		atRest, afterChange := timeAdds(manyLogins)

		b.ReportMetric(atRest.Seconds()/alone.Seconds(), "times-at-rest")
		b.ReportMetric(afterChange.Seconds()/alone.Seconds(), "times-after-switchover")

		if max(atRest, afterChange) > alone*3/2 {
			b.Errorf("beside none %s, at rest %s, after a switchover %s", alone, atRest, afterChange)
		}
	}
}
