package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// The group east has two standbys in another namespace: the group west and the instance spare.
const (
	east, west, spare = "east", "west", "spare"
	otherSite         = "other-site"
)

func TestImportStandby(t *testing.T) {
	e := suite(t, "import")
	e.startStore(t)
	e.ensureGroup(t, topology{group: east, flags: append([]string{"--replicas", "2"}, backupFlags()...)})
	defer e.dropGroup(t, topology{group: east})
	w := e.startWriter(t, east, "standby", "")
	w.waitCount(t, 10, time.Minute)
	e.waitGroup(t, east, "backed up", 2*time.Minute, backedUp)
	e.createStandbys(t)
	defer e.kubectl(t, "delete", "namespace", otherSite, "--wait=false")
	defer e.reportIfFailed(t)

	t.Run("a standby is a healthy state that Git cannot end", e.standbyAtRest)
	t.Run("it follows through a failover of the source and the loss of its pod", func(t *testing.T) {
		e.plugin(t, 3*time.Minute, "failover", east, "-n", namespace, "--yes").must(t, 0)
		e.kubectl(t, "-n", otherSite, "delete", "pod", west+"-0", "--wait=false").must(t, 0)
		m := w.mark(t)
		eventually(t, "past the failover", time.Second, 3*time.Minute, func() bool {
			r := e.standby(t).Status.Restore
			until, _ := time.Parse(time.RFC3339, r.RestoredTo)

			return r.Reason == v1alpha1.ReasonStandby && until.After(m.at)
		})

		if notes := e.standby(t).Status.Restore.Notes; len(notes) > 0 {
			t.Errorf("a switchover is no reason to start again: %q", notes)
		}
	})
	t.Run("a planned cutover loses nothing", func(t *testing.T) { e.cutOver(t, w) })
	t.Run("after the source is lost in mid-write, the loss is what the plan said", func(t *testing.T) {
		e.loseSource(t, w)
	})
}

func (e *env) createStandbys(t *testing.T) {
	t.Helper()

	var keys corev1.Secret
	if err := e.client.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: storeSecret}, &keys); err != nil {
		t.Fatal(err)
	}

	e.discardVolumes(t, otherSite)

	for _, o := range []client.Object{
		&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: otherSite}},
		&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: otherSite, Name: storeSecret}, Data: keys.Data},
	} {
		if err := e.client.Create(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	}

	keyFile := filepath.Join(t.TempDir(), "recovery.key")
	if err := os.WriteFile(
		keyFile, e.secretValue(t, v1alpha1.RecoverySecretName(east), v1alpha1.RecoveryKeyPrivate), 0o600,
	); err != nil {
		t.Fatal(err)
	}

	create := func(args ...string) {
		e.plugin(t, 5*time.Minute, append(args, "-n", otherSite, "--accept-eula", "--image", e.image,
			"--image-pull-policy", "IfNotPresent", "--storage", "1Gi",
			"--cpu", "10m", "--timeout", "4m", "--restore-from", storeURL, "--restore-endpoint", storeEndpoint,
			"--restore-secret", storeSecret,
			"--restore-server", east, "--recovery-key-file", keyFile, "--restore-follow")...).must(t, 0)
	}
	create("create", "instance", spare, "--wait=false")
	create(append([]string{"create", "ag", west, "--replicas", "2", "--database", "orders"}, backupFlags()...)...)
}

func (e *env) standby(t *testing.T) *v1alpha1.SQLServerAvailabilityGroup {
	t.Helper()

	var g v1alpha1.SQLServerAvailabilityGroup
	if err := e.client.Get(t.Context(), client.ObjectKey{Namespace: otherSite, Name: west}, &g); err != nil {
		t.Fatal(err)
	}

	return &g
}

// says fails unless a verb has an exit code, and prints a text.
func (e *env) says(t *testing.T, code int, want string, args ...string) {
	t.Helper()

	if r := e.plugin(t, time.Minute, args...); r.code != code ||
		!regexp.MustCompile(want).MatchString(r.stdout+r.stderr) {
		t.Errorf("%s: want exit code %d and %q, got %d:\n%s%s", args[0], code, want, r.code, r.stdout, r.stderr)
	}
}

func (e *env) standbyAtRest(t *testing.T) {
	e.kubectl(
		t, "-n", otherSite, "wait", "--for=condition=Ready", "sqlag/"+west, "sqli/"+spare, "--timeout=55s",
	).must(t, 0)

	for _, name := range []string{west, spare} {
		e.says(t, 0, `standby of east-\w+, \w+ behind`, "status", name, "-n", otherSite)
	}

	e.says(t, 0, "Standby: standby of east", "check", west, "-n", otherSite)

	if r := e.kubectl(
		t, "-n", otherSite, "patch", "sqlag", west, "--type", "merge", "-p", `{"spec":{"restoreFrom":null}}`,
	); !strings.Contains(r.stderr, "cannot be removed from a standby") {
		t.Errorf("restoreFrom was removed: %s%s", r.stdout, r.stderr)
	}
}

// rowsOn returns the numbers of the writer's rows on a standby that has opened.
func (e *env) rowsOn(t *testing.T, name string) (there map[int64]bool, newest int64) {
	t.Helper()

	there = map[int64]bool{}
	for _, value := range e.query(t, name, "orders", "SELECT n FROM dbo.written WHERE client = N'standby'",
		"-n", otherSite) {
		n, _ := strconv.ParseInt(value, 10, 64)
		there[n], newest = true, max(newest, n)
	}

	return there, newest
}

func (e *env) cutOver(t *testing.T, w *writer) {
	context := strings.TrimSpace(e.kubectl(t, "config", "current-context").must(t, 0).stdout)
	e.waitGroup(t, east, "healthy", 2*time.Minute, healthy)
	e.query(t, east, "master", "CREATE LOGIN newest WITH PASSWORD = N'Made-just-before-1'")
	w.waitCount(t, 10, time.Minute)
	cutover := []string{"cutover", west, "-n", otherSite, "--source-context", context, "--yes"}
	e.plugin(t, 5*time.Minute, append(cutover, "--timeout", "3m")...).must(t, 0)

	told, err := w.report(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	there, _ := e.rowsOn(t, west)
	if missing := told.missing(there, told.newest()); missing > 0 {
		t.Errorf("%d of %d acknowledged rows are missing", missing, told.Count)
	}

	g := e.standby(t)
	opened := meta.FindStatusCondition(g.Status.Conditions, v1alpha1.ConditionAvailable).LastTransitionTime
	t.Logf("%d rows; %s from the last acknowledged write until the standby was available",
		told.Count, opened.Sub(told.LastAck).Round(time.Second))

	if got := e.query(t, west, "master", "SELECT COUNT(*) AS n FROM sys.sql_logins WHERE name = N'newest'",
		"-n", otherSite); fmt.Sprint(got) != "[1]" {
		t.Errorf("the newest login: %v", got)
	}

	e.says(t, 0, "already happened", cutover...)
	e.kubectl(
		t, "-n", otherSite, "patch", "sqlag", west, "--type", "merge", "-p", `{"spec":{"restoreFrom":null}}`,
	).must(t, 0)
	eventually(t, "healthy and backed up in its own archive", time.Second, 2*time.Minute, func() bool {
		return backedUp(e.standby(t))
	})
	e.plugin(t, 2*time.Minute, "failover", west, "-n", otherSite, "--yes").must(t, 0)

	// The source stays closed through a change of its primary.
	e.plugin(t, 3*time.Minute, "failover", east, "-n", namespace, "--yes").must(t, 0)
	e.waitGroup(t, east, "closed", time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		return g.Status.Phase == v1alpha1.PhaseClosed
	})
	e.says(t, 0, "other-site/west has taken over", "status", east, "-n", namespace)
	e.says(t, 0, "Closed: the server is closed for a cutover", "check", east, "-n", namespace)

	if now, err := w.report(t.Context()); err != nil || now.Count != told.Count {
		t.Errorf("the closed source has acknowledged %d more rows; %v", now.Count-told.Count, err)
	}
}

func (e *env) loseSource(t *testing.T, w *writer) {
	e.skipWithout(t, needsProcesses)

	if r := e.plugin(t, time.Minute, "reopen", east, "-n", namespace, "--yes"); r.code == 0 ||
		!strings.Contains(r.stderr, "two writers") {
		t.Errorf("reopen does not warn: %s", r.stderr)
	}

	e.plugin(t, 3*time.Minute, "reopen", east, "-n", namespace, "--confirm", east).must(t, 0)
	var samples []report
	var promised time.Time
	eventually(t, "followed after the reopening", 500*time.Millisecond, 3*time.Minute, func() bool {
		samples = append(samples, w.waitCount(t, 1, time.Minute))
		var i v1alpha1.SQLServerInstance
		if e.client.Get(t.Context(), client.ObjectKey{Namespace: otherSite, Name: spare}, &i) == nil {
			promised, _ = time.Parse(time.RFC3339, i.Status.Restore.RestoredTo)
		}

		return promised.After(samples[0].LastAck.Add(time.Second))
	})
	told := e.destroy(t, w)

	r := e.plugin(t, 5*time.Minute, "cutover", spare, "-n", otherSite, "--allow-data-loss", "--confirm", spare,
		"--timeout", "3m").must(t, 0)
	found := regexp.MustCompile(`committed after\s+(\S+)`).FindStringSubmatch(r.stderr)
	if found == nil {
		t.Fatalf("the plan names no time:\n%s", r.stderr)
	}

	promised, _ = time.Parse(time.RFC3339, found[1])
	there, newest := e.rowsOn(t, spare)
	t.Logf("the plan promised the data of %s; rows %d to %d are lost", promised, newest+1, told.newest())

	if missing := told.missing(there, newest); missing > 0 || !promised.After(samples[0].LastAck) {
		t.Errorf("%d acknowledged rows below row %d are missing; the first sample is of %s",
			missing, newest, samples[0].LastAck)
	}

	for _, s := range samples {
		if s.LastAck.Before(promised) && s.newest() > newest {
			t.Fatalf("row %d was acknowledged at %s, and is lost", s.newest(), s.LastAck)
		}
	}
}
