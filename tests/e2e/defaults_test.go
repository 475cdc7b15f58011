package e2e

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	driver "github.com/microsoft/go-mssqldb"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// TestDefaults takes the smallest manifests through ordinary events. After each, the logins of the first day must find
// every row, and the job must be there.
func TestDefaults(t *testing.T) {
	e := suite(t, "defaults", needsProcesses, needsPodAddresses, needsFakeVersions)
	e.loadBuilds(t, sql2022, sql2025)
	e.startStore(t)

	for _, name := range []string{"group", "group-store", "instance", "instance-store"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			life := &ordinaryLife{smallest: e.newSmallest(t, "smallest-"+name, strings.HasPrefix(name, "group"))}
			if strings.HasSuffix(name, "-store") {
				life.addStore(t)
			}

			life.play(t)
		})
	}
}

// ordinaryLife holds the events that a server must expect.
type ordinaryLife struct {
	*smallest
	// savedSecrets are kept outside the cluster, as the manual demands: the keys of the store, and the recovery key.
	savedSecrets []*corev1.Secret
}

func (l *ordinaryLife) play(t *testing.T) {
	for _, event := range []struct {
		name    string
		happens func(*testing.T)
		skip    bool
	}{
		{name: "the first day", happens: l.firstDay},
		{name: "a role is removed", happens: l.removeRole},
		{name: "a prune and its revert", happens: l.pruneAndRevert},
		{name: "a deleted namespace", happens: l.loseNamespace},
		{name: "a crash", happens: l.crash},
		{name: "a freeze", happens: l.freeze},
		{name: "a switchover", happens: l.switchOver, skip: !l.isGroup},
		{name: "the tag of a newer major version", happens: l.setNewerTag},
		{name: "lost volumes", happens: l.loseVolumes},
	} {
		if !event.skip && !t.Run(event.name, event.happens) {
			l.plugin(t, "status", "shop", "-v")
			return
		}
	}
}

func (l *ordinaryLife) hasStore() bool { return l.values["BACKUP"] != "" }

// addStore also shortens the interval of log backups, because a rebuild waits for two of them.
func (l *ordinaryLife) addStore(t *testing.T) {
	l.values["BACKUP"] = fmt.Sprintf("backup: {logIntervalSeconds: %.0f, store: {s3: "+
		"{bucket: backups, prefix: smallest-%d, endpoint: %q, credentialsSecretRef: {name: %s}}}}",
		logInterval.Seconds(), time.Now().Unix(), storeEndpoint, storeSecret)

	l.saveSecret(t, storeNamespace, storeSecret)
	l.supplySecrets(t)
}

func (l *ordinaryLife) saveSecret(t *testing.T, namespace, name string) {
	t.Helper()

	var secret corev1.Secret
	if err := l.e.client.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: name}, &secret); err != nil {
		t.Fatal(err)
	}

	saved := &corev1.Secret{Data: secret.Data}
	saved.Namespace, saved.Name = l.e.namespace, name
	l.savedSecrets = append(l.savedSecrets, saved)
}

func (l *ordinaryLife) supplySecrets(t *testing.T) {
	t.Helper()

	for _, secret := range l.savedSecrets {
		if err := l.e.client.Create(t.Context(), secret.DeepCopy()); err != nil {
			t.Fatal(err)
		}
	}
}

func (l *ordinaryLife) firstDay(t *testing.T) {
	l.withManifests(t, "apply")
	l.waitReady(t, l.resource())

	if !l.isGroup {
		l.waitReady(t, "sqldb/orders")
	}

	// A pipeline begins its migrations now, and does not try again.
	l.copyAuthority(t)
	l.furnish(t)
	l.verify(t)

	if _, err := l.askThrough(t.Context(), l.writeService(), "disable", l.web, "SELECT 1"); err == nil {
		t.Error("a client has logged in without encryption")
	}

	if l.hasStore() {
		l.saveSecret(t, l.e.namespace, "shop-recovery")
	}
}

func (l *ordinaryLife) removeRole(t *testing.T) {
	all := l.values["ROLES"]

	l.values["ROLES"] = "db_datareader"
	l.withManifests(t, "apply")
	l.kubectl(t, "wait", "sqllogin/web", "--for=jsonpath={.status.observedGeneration}=2")
	l.waitReady(t, "sqllogin/web")

	const msgPermissionDenied = 229

	_, err := l.ask(t.Context(), l.web, "INSERT dbo.kept VALUES (0); SELECT 1")
	if refusal, _ := errors.AsType[driver.Error](err); refusal.Number != msgPermissionDenied {
		t.Fatalf("the login's write is not denied: %v", err)
	}

	l.values["ROLES"] = all
	l.withManifests(t, "apply")
	l.verify(t)
}

// pruneAndRevert leaves the clients with their copies of the password and of ca.crt.
func (l *ordinaryLife) pruneAndRevert(t *testing.T) {
	l.withManifests(t, "delete")
	l.kubectl(t, "wait", "pods", "--all", "--for=delete", "--timeout=3m")
	l.withManifests(t, "apply")
	l.verify(t)
}

func (l *ordinaryLife) deleteNamespace(t *testing.T) {
	t.Helper()
	l.kubectl(t, "delete", "namespace", l.e.namespace)
}

func (l *ordinaryLife) applyAgain(t *testing.T) {
	t.Helper()

	if err := l.e.client.Create(t.Context(), l.namespaceObject()); err != nil {
		t.Fatal(err)
	}

	l.supplySecrets(t)
	l.withManifests(t, "apply")
}

// loseNamespace also loses the generated Secrets. The clients need the new ca.crt, and keep their passwords.
func (l *ordinaryLife) loseNamespace(t *testing.T) {
	l.deleteNamespace(t)
	l.applyAgain(t)

	takeBack := l.waitClosedFor(t, v1alpha1.ReasonVolumesRetained)[0]
	path := "PATH=" + strings.Join([]string{l.e.bin, filepath.Dir(kubectlPath(t)), "/usr/bin", "/bin"}, ":")
	l.e.run(t, 6*time.Minute, "env", path, "sh", "-c", takeBack).must(t, 0)

	l.waitReady(t, l.resource())
	l.copyAuthority(t)

	// The operator takes over no login whose password it does not know.
	l.kubectl(t, "wait", "secret/web-password", "--for=create", "--timeout=2m")
	l.kubectl(t, "patch", "secret/web-password", "--type=merge",
		"-p", fmt.Sprintf(`{"stringData":{"password":%q}}`, l.web.password))
	l.waitReady(t, "sqllogin/web")
	l.verify(t)
}

// crash waits out the ten minutes for which a database from CREATE DATABASE is left to its installer.
func (l *ordinaryLife) crash(t *testing.T) {
	if l.isGroup {
		eventually(t, "with crm in the group", 10*time.Second, 12*time.Minute, func() bool {
			const joined = "SELECT COUNT(*) FROM sys.databases WHERE name = N'crm' AND replica_id IS NOT NULL"
			return l.firstAnswer(t, l.sa(t, "master"), joined) == "1"
		})
		l.verify(t)
	}

	l.e.signalServer(t, l.primary(t), syscall.SIGKILL)
	l.verify(t)
}

func (l *ordinaryLife) freeze(t *testing.T) {
	l.e.signalServer(t, l.primary(t), syscall.SIGSTOP)
	l.verify(t)
}

func (l *ordinaryLife) switchOver(t *testing.T) {
	l.plugin(t, "failover", "shop", "--yes").must(t, 0)
	l.verify(t)

	eventually(t, "serving readers every row", time.Second, time.Minute, func() bool {
		got, err := l.askThrough(t.Context(), "shop-ro", "true", l.web, "SELECT COUNT(*) FROM dbo.kept")
		if err == nil && got != strconv.Itoa(l.rows) {
			t.Fatalf("a reader has found %s of %d rows", got, l.rows)
		}

		return err == nil
	})
}

func (l *ordinaryLife) setNewerTag(t *testing.T) {
	const version = "SELECT CAST(SERVERPROPERTY('ProductVersion') AS nvarchar(20))"

	verb := "restart"
	if l.isGroup {
		verb = "failover"
	}

	l.values["IMAGE"] = sql2025.image
	l.withManifests(t, "apply")
	eventually(t, "waiting for a person", 5*time.Second, 6*time.Minute, func() bool {
		if got := l.firstAnswer(t, l.web, version); got != sql2022.version {
			t.Fatalf("the databases were upgraded to %s unasked", got)
		}

		const message = `jsonpath={.status.conditions[?(@.type=="RollingChange")].message}`

		return strings.Contains(l.kubectl(t, "get", l.resource(), "-o", message), "kubectl mssql "+verb)
	})

	l.plugin(t, verb, "shop", "--yes", "--confirm", "shop").must(t, 0)
	l.verify(t)

	if got := l.firstAnswer(t, l.web, version); got != sql2025.version {
		t.Errorf("the server runs %s after the upgrade", got)
	}
}

// loseVolumes loses them under the living server, and then with all else, as when the cluster is lost.
func (l *ordinaryLife) loseVolumes(t *testing.T) {
	if l.hasStore() {
		l.plugin(t, "backup", "create", "shop").must(t, 0)
	}

	volumes := strings.Fields(l.kubectl(t, "get", "pvc", "-o", "jsonpath={.items[*].spec.volumeName}"))
	l.kubectl(t, slices.Concat([]string{"delete", "pv", "--wait=false"}, volumes)...)
	l.kubectl(t, "delete", "pvc,pods", "--all", "--wait=false")
	l.waitClosedFor(t, v1alpha1.ReasonVolumeLost)

	if !l.hasStore() {
		return // Nothing is left that could be restored.
	}

	l.deleteNamespace(t)
	l.applyAgain(t)
	l.waitClosedFor(t, v1alpha1.ReasonArchiveExists)
	l.kubectl(t, "patch", l.resource(), "--type=merge", "-p", `{"spec":{"backup":{"ifArchiveExists":"Restore"}}}`)

	// The password of web comes back from the store.
	l.waitReady(t, l.resource())
	l.copyAuthority(t)
	l.waitReady(t, "sqllogin/web")
	l.verify(t)
}
