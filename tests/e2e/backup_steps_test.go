package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// The store is that of tests/demo/store.yaml.
const (
	storeNamespace = "demo-store"
	storeSecret    = "s3-keys"
	storeURL       = "s3://backups/e2e"
	storeEndpoint  = "http://s3.demo-store.svc:9000"
	// logInterval is the shortest one that the API accepts.
	logInterval = 30 * time.Second
)

func backupFlags() []string {
	return []string{
		"--backup-store",
		storeURL,
		"--backup-endpoint",
		storeEndpoint,
		"--backup-secret",
		storeSecret,
		"--backup-log-interval",
		logInterval.String(),
	}
}

// startStore runs the S3 server, and copies its keys into the tests' namespace.
func (e *env) startStore(t *testing.T) {
	t.Helper()

	if err := e.cluster.LoadImage(t.Context(), filepath.Join(e.bin, "demo-s3.tar")); err != nil {
		t.Fatal(err)
	}

	e.kubectl(t, "apply", "-f", "../demo/store.yaml").must(t, 0)
	e.kubectl(t, "-n", storeNamespace, "rollout", "status", "deployment/s3", "--timeout", "55s").must(t, 0)
	e.setStoreKey(t, func(key string) string { return key })
}

// setStoreKey writes the store's keys into the tests' namespace, with a changed secret key.
func (e *env) setStoreKey(t *testing.T, change func(string) string) {
	t.Helper()

	var keys corev1.Secret
	if err := e.client.Get(t.Context(), client.ObjectKey{
		Namespace: storeNamespace,
		Name:      storeSecret,
	}, &keys); err != nil {
		t.Fatal(err)
	}

	keys.Data["AWS_SECRET_ACCESS_KEY"] = []byte(change(string(keys.Data["AWS_SECRET_ACCESS_KEY"])))

	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: storeSecret}, Data: keys.Data}
	if e.client.Update(t.Context(), secret) != nil {
		if err := e.client.Create(t.Context(), secret); err != nil {
			t.Fatal(err)
		}
	}
}

func backedUp(g *v1alpha1.SQLServerAvailabilityGroup) bool {
	return healthy(g) && meta.IsStatusConditionTrue(g.Status.Conditions, v1alpha1.ConditionBackupsHealthy)
}

// query runs a batch, and returns the values of its result without the header.
func (e *env) query(t *testing.T, server, database, batch string, flags ...string) []string {
	t.Helper()
	args := append([]string{"sql", server, "-n", namespace, "-d", database, "-o", "csv", "-Q", batch}, flags...)
	values := strings.Fields(e.plugin(t, time.Minute, args...).must(t, 0).stdout)

	return values[min(1, len(values)):]
}

// eventually polls until ok.
func eventually(t *testing.T, what string, interval, timeout time.Duration, ok func() bool) {
	t.Helper()

	if wait.PollUntilContextTimeout(t.Context(), interval, timeout, true, func(context.Context) (bool, error) {
		return ok(), nil
	}) != nil {
		t.Fatalf("not %s after %s", what, timeout)
	}
}

// mark is a whole second, with what a writer had been told shortly before and shortly after it.
type mark struct {
	at            time.Time
	before, after report
}

func (w *writer) mark(t *testing.T) mark {
	t.Helper()
	m := mark{before: w.waitCount(t, 1, time.Minute)}
	m.at = time.Now().Truncate(time.Second).Add(time.Second)
	eventually(t, "written after the mark", 20*time.Millisecond, time.Minute, func() bool {
		var err error
		m.after, err = w.report(t.Context())

		return err == nil && m.after.LastAck.After(m.at)
	})

	return m
}

func (r report) newest() int64 { return r.Acknowledged[len(r.Acknowledged)-1].Last }

// rows returns the numbers of the writer's rows in a database.
func (w *writer) rows(t *testing.T, database string) (there map[int64]bool, newest int64) {
	t.Helper()

	there = map[int64]bool{}
	for _, value := range w.e.query(t, w.ag, database,
		fmt.Sprintf("SELECT n FROM dbo.written WHERE client = N'%s'", strings.TrimPrefix(w.name, "writer-"))) {
		n, err := strconv.ParseInt(value, 10, 64)
		if err != nil {
			t.Fatalf("row %q: %v", value, err)
		}

		there[n], newest = true, max(newest, n)
	}

	return there, newest
}

// missing counts the acknowledged rows up to a number that are not there.
func (r report) missing(there map[int64]bool, upTo int64) (count int) {
	for _, a := range r.Acknowledged {
		for n := a.First; n <= min(a.Last, upTo); n++ {
			if !there[n] {
				count++
			}
		}
	}

	return count
}

// checkAt fails unless a database has every row that was acknowledged before the mark, and none that was sent after it.
func (w *writer) checkAt(t *testing.T, database string, m mark) {
	t.Helper()

	there, newest := w.rows(t, database)
	if missing := m.before.missing(there, m.before.newest()); missing > 0 {
		t.Errorf("%s lacks %d rows that were acknowledged before %s", database, missing, m.at)
	}

	if newest >= m.after.newest()+1 {
		t.Errorf("%s has row %d, which was sent after %s", database, newest, m.at)
	}

	t.Logf("%s ends with row %d; at %s the client was between %d and %d",
		database, newest, m.at.Format(time.TimeOnly), m.before.newest(), m.after.newest())
}

// restoreBeside restores orders to the mark under another name, and compares its rows.
func (w *writer) restoreBeside(t *testing.T, name string, m mark) {
	t.Helper()
	w.e.plugin(t, 3*time.Minute, "restore", w.ag, "-n", namespace, "--database", "orders", "--at",
		m.at.Format(time.RFC3339), "--new-name", name, "--yes").must(t, 0)
	w.checkAt(t, name, m)
}

// windows returns the times to which the newest database of a name can be restored, as backup list shows them.
func (e *env) windows(t *testing.T, server, database string) []struct{ From, Until time.Time } {
	t.Helper()

	var list struct {
		Archives []struct {
			Databases []struct {
				Name    string
				Windows []struct{ From, Until time.Time }
			}
		}
	}
	out := e.plugin(t, time.Minute, "backup", "list", server, "-n", namespace, "-o", "json").must(t, 0)
	if err := json.Unmarshal([]byte(out.stdout), &list); err != nil || len(list.Archives) != 1 {
		t.Fatalf("backup list shows %d archives: %v", len(list.Archives), err)
	}

	var newest []struct{ From, Until time.Time }
	for _, d := range list.Archives[0].Databases {
		if d.Name == database && len(d.Windows) > 0 && (newest == nil || d.Windows[0].From.After(newest[0].From)) {
			newest = d.Windows
		}
	}

	return newest
}

// backUpAndRestore turns on backups for a running group, and restores its database to a moment ago.
func (e *env) backUpAndRestore(t *testing.T, group string) {
	t.Helper()
	e.startStore(t)
	pod := e.podUID(t, group+"-0")
	w := e.startWriter(t, group, "restored", "")
	e.plugin(t, 3*time.Minute,
		append([]string{"backup", "configure", group, "-n", namespace, "--yes"}, backupFlags()...)...).must(t, 0)
	e.waitGroup(t, group, "backed up", time.Minute, backedUp)
	w.waitCount(t, 50, time.Minute)
	w.restoreBeside(t, "orders_then", w.mark(t))
	// The session that has read the rows can outlast its tunnel for a moment. The instance manager must keep none.
	eventually(t, "dropped", time.Second, 30*time.Second, func() bool {
		return e.plugin(t, time.Minute, "sql", group, "-n", namespace, "-Q", "DROP DATABASE orders_then").code == 0
	})
	w.check(t)

	if e.podUID(t, group+"-0") != pod {
		t.Error("turning on backups has restarted a pod")
	}
}
