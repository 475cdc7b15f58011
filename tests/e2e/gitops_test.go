package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"filippo.io/age"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

const (
	// fluxTimeout is how long Flux waits for a commit.
	fluxTimeout = 8 * time.Minute
	// passwordInGit is that of the application's login.
	passwordInGit = "Kept-in-Git-Passw0rd"
)

// secretsInGit is what a team keeps outside the cluster, beside its servers.
const secretsInGit = `
apiVersion: v1
kind: Namespace
metadata: {name: $NAMESPACE}
---
apiVersion: v1
kind: Secret
metadata: {name: $STORE_SECRET, namespace: $NAMESPACE}
stringData:
  AWS_ACCESS_KEY_ID: $ACCESS_KEY
  AWS_SECRET_ACCESS_KEY: $SECRET_KEY
---
apiVersion: v1
kind: Secret
metadata:
  name: $NAME-recovery
  namespace: $NAMESPACE
  annotations: {kubectl-mssql.io/saved: "true"}
stringData:
  key: $RECOVERY_KEY
---
apiVersion: v1
kind: Secret
metadata:
  name: web-password
  namespace: $NAMESPACE
  labels: {kubectl-mssql.io/usable: "true"}
stringData:
  password: $PASSWORD
`

// serverInGit is a group or an instance, with a database and a login.
const serverInGit = `
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: $KIND
metadata: {name: $NAME, namespace: $NAMESPACE}
spec:
  acceptEula: "Y"
  image: $IMAGE
  imagePullPolicy: IfNotPresent
  storage: {dataVolumeSize: 1Gi}
  resources:
    requests: {cpu: 10m}
    limits: {memory: 2Gi}
  backup:
    ifArchiveExists: Restore
    logIntervalSeconds: $LOG_INTERVAL
    store:
      s3:
        bucket: backups
        prefix: $PREFIX
        endpoint: $ENDPOINT
        credentialsSecretRef: {name: $STORE_SECRET}
  $MORE_SPEC
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata: {name: orders, namespace: $NAMESPACE}
spec:
  serverRef: {name: $NAME}
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata: {name: web, namespace: $NAMESPACE}
spec:
  serverRef: {name: $NAME}
  passwordSecretRef: {name: web-password, key: password}
  databases:
    - name: orders
      roles: [db_datareader, db_datawriter, db_ddladmin]
`

// One set of manifests serves the first day of a group and the day after a disaster, and wrong commits can be reverted.
func TestGitOpsGroup(t *testing.T) {
	e := suite(t, "gitops")
	r := e.newRepository(t, "SQLServerAvailabilityGroup", "shop", "replicas: [{}, {}, {}]")

	for _, step := range []struct {
		name string
		run  func(*testing.T)
	}{
		{name: "the first sync starts empty", run: r.startEmpty},
		{name: "the same files bring back the rows and the login", run: func(t *testing.T) {
			r.rebuild(t, "before")
			r.startApplication(t, "after")
		}},
		{name: "a wrong image fails early, and is reverted", run: r.revertWrongImage},
		{name: "a prune and its revert keep the rows and the backups", run: r.revertPrune},
	} {
		if !t.Run(step.name, step.run) {
			return
		}
	}
}

// The second rebuild needs the archive that the first has begun, and the certificate in it.
func TestGitOpsInstanceWithTDE(t *testing.T) {
	e := suite(t, "gitops")
	r := e.newRepository(t, "SQLServerInstance", "safe", "encryption: {databases: [orders]}")

	r.startEmpty(t)
	r.waitEncrypted(t)

	for _, application := range []string{"first", "second"} {
		r.rebuild(t, application)
		r.waitEncrypted(t)
	}

	r.startApplication(t, "last")
}

// repository holds the manifests of one server, which Flux's library syncs to the cluster.
type repository struct {
	e    *env
	kind string
	name string
	// values replace the variables of the manifests.
	values map[string]string
	flux   string
	folder string
	// synced is the file of the last sync.
	synced string
	// acknowledged holds the rows that must never be lost, by the application that wrote them.
	acknowledged map[*writer]report
}

// newRepository starts the store, builds the program that syncs, and removes the namespace.
func (e *env) newRepository(t *testing.T, kind, name, moreSpec string) *repository {
	t.Helper()
	e.startStore(t)

	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}

	r := &repository{
		e: e, kind: kind, name: name,
		flux: filepath.Join(e.bin, "flux-sync"), folder: t.TempDir(), synced: os.DevNull,
		acknowledged: map[*writer]report{},
		values: map[string]string{
			"NAMESPACE":    namespace,
			"KIND":         kind,
			"NAME":         name,
			"MORE_SPEC":    moreSpec,
			"IMAGE":        e.image,
			"PASSWORD":     passwordInGit,
			"RECOVERY_KEY": key.String(),
			"STORE_SECRET": storeSecret,
			"ACCESS_KEY":   string(e.secretValue(t, storeSecret, "AWS_ACCESS_KEY_ID")),
			"SECRET_KEY":   string(e.secretValue(t, storeSecret, "AWS_SECRET_ACCESS_KEY")),
			"ENDPOINT":     storeEndpoint,
			"LOG_INTERVAL": fmt.Sprint(logInterval.Seconds()),
			// A cluster that was kept has the archives of earlier runs.
			"PREFIX": fmt.Sprint("gitops-", time.Now().Unix()),
		},
	}

	build := exec.CommandContext(t.Context(),
		"go", "build", "-C", "testdata/flux", "-trimpath", "-buildvcs=false", "-o", r.flux, ".")
	build.Env = append(os.Environ(), "CGO_ENABLED=0") // It may download modules.

	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build testdata/flux: %v\n%s", err, out)
	}

	r.destroyNamespace(t)

	return r
}

// sync applies a commit with these manifests, prunes what the last one had besides, and waits as Flux does.
func (r *repository) sync(t *testing.T, manifests string) result {
	t.Helper()

	previous := r.synced
	r.synced = filepath.Join(r.folder, fmt.Sprint(time.Now().UnixNano(), ".yaml"))

	text := os.Expand(manifests, func(variable string) string { return r.values[variable] })
	if err := os.WriteFile(r.synced, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}

	return r.e.run(t, fluxTimeout+time.Minute, r.flux,
		"-file", r.synced, "-previous", previous, "-timeout", fluxTimeout.String())
}

func (r *repository) syncAll(t *testing.T) {
	t.Helper()

	if r.sync(t, secretsInGit+serverInGit).code != 0 {
		r.e.plugin(t, 20*time.Second, "status", r.name, "-n", namespace, "-v")
		t.Fatal("the sync has failed")
	}
}

// destroyNamespace deletes the namespace, and so its Secrets, and then its volumes.
func (r *repository) destroyNamespace(t *testing.T) {
	t.Helper()

	r.e.kubectl(t, "delete", "namespace", namespace, "--wait=false").must(t, 0)
	eventually(t, "rid of the namespace", time.Second, 3*time.Minute, func() bool {
		return apierrors.IsNotFound(r.e.client.Get(t.Context(), client.ObjectKey{Name: namespace}, &corev1.Namespace{}))
	})
	r.e.discardVolumes(t, namespace)
}

// restoredReason returns the reason of the server's condition Restored, or "" if it has none.
func (r *repository) restoredReason(t *testing.T) string {
	t.Helper()

	return r.e.kubectl(t, "get", r.kind, r.name, "-n", namespace,
		"-o", `jsonpath={.status.conditions[?(@.type=="Restored")].reason}`).must(t, 0).stdout
}

func (r *repository) startEmpty(t *testing.T) {
	r.syncAll(t)

	if got := r.restoredReason(t); got != v1alpha1.ReasonNothingToRestore {
		t.Errorf("the store had no archive, and the condition Restored is %q", got)
	}
}

// startApplication returns a client that has logged in with the password from Git, and writes.
func (r *repository) startApplication(t *testing.T, name string) *writer {
	t.Helper()

	const secret, folder = "web-connection", "/bindings/web-connection"
	if string(r.e.secretValue(t, secret, "password")) != passwordInGit {
		t.Fatalf("Secret %s lacks the password from Git", secret)
	}

	return r.e.runWriter(t, r.name, name, "", folder, &corev1.SecretVolumeSource{SecretName: secret},
		"-binding", folder)
}

// rebuild lets an application write until its first rows are backed up, destroys everything under it, and syncs again.
func (r *repository) rebuild(t *testing.T, application string) {
	t.Helper()

	w := r.startApplication(t, application)
	told := w.waitCount(t, 20, time.Minute)
	r.acknowledged[w] = told

	// The login reaches the store within one interval.
	r.waitRestorable(t, told.LastAck.Add(logInterval), told.LastAck.Add(logInterval))
	r.destroyNamespace(t)
	r.syncAll(t)

	if got := r.restoredReason(t); got != v1alpha1.ReasonServerRestored {
		t.Errorf("Flux has stopped waiting, and the condition Restored is %q", got)
	}

	r.checkRows(t)
}

// waitRestorable waits until backup list has one window of the database that holds both moments.
func (r *repository) waitRestorable(t *testing.T, first, last time.Time) {
	t.Helper()

	type window struct{ From, Until time.Time }

	holdsBoth := func(w window) bool { return !w.From.After(first) && w.Until.After(last) }

	eventually(t, "restorable from "+first.String()+" to "+last.String(), 3*time.Second, 4*time.Minute, func() bool {
		var list struct {
			Archives []struct {
				Databases []struct {
					Name    string
					Windows []window
				}
			}
		}

		out := r.e.plugin(t, time.Minute, "backup", "list", r.name, "-n", namespace, "-o", "json")
		if out.code != 0 || json.Unmarshal([]byte(out.stdout), &list) != nil {
			return false
		}

		for _, archive := range list.Archives {
			for _, database := range archive.Databases {
				if database.Name == "orders" && slices.ContainsFunc(database.Windows, holdsBoth) {
					return true
				}
			}
		}

		return false
	})
}

func (r *repository) checkRows(t *testing.T) {
	t.Helper()

	for w, told := range r.acknowledged {
		there, _ := w.rows(t, "orders")
		if missing := told.missing(there, told.newest()); missing > 0 {
			t.Errorf("%d of the %d rows of %s are missing", missing, told.Count, w.name)
		}
	}
}

func (r *repository) revertWrongImage(t *testing.T) {
	pod := r.e.podUID(t, r.name+"-0")

	r.values["IMAGE"] = "127.0.0.1:1/none"
	failed := r.sync(t, secretsInGit+serverInGit).must(t, 1)

	stalled := shownCondition(r.e.group(t, r.name).Status.Conditions, v1alpha1.ConditionStalled)
	if !strings.Contains(failed.stderr, "failed early") || stalled.Reason != v1alpha1.ReasonImagePullFailed {
		t.Errorf("Flux has not failed early for the image: %+v", stalled)
	}

	screen := r.e.plugin(t, time.Minute, "status", r.name, "-n", namespace).stdout
	if !strings.Contains(screen, "Flux (Kustomization flux-system/servers)") {
		t.Error("status advises a change of the spec, and does not name Flux")
	}

	r.values["IMAGE"] = r.e.image
	r.syncAll(t)

	if r.e.podUID(t, r.name+"-0") != pod {
		t.Error("the wrong image has restarted a pod")
	}
}

func (r *repository) revertPrune(t *testing.T) {
	// The newest of these rows are only on the volumes, so a restore would not bring them back.
	w := r.startApplication(t, "pruned")
	before := w.waitCount(t, 20, time.Minute)
	r.acknowledged[w] = before
	r.e.deletePod(t, w.name, new(int64))

	r.sync(t, secretsInGit).must(t, 0)
	eventually(t, "rid of the pods", time.Second, 3*time.Minute, func() bool {
		var pods corev1.PodList
		err := r.e.client.List(t.Context(), &pods, client.InNamespace(namespace),
			client.MatchingLabels{v1alpha1.LabelInstance: r.name})

		return err == nil && len(pods.Items) == 0
	})

	r.syncAll(t)
	r.checkRows(t)

	after := r.startApplication(t, "reverted").waitCount(t, 1, time.Minute)
	r.waitRestorable(t, before.LastAck, after.LastAck)

	list := r.e.plugin(t, time.Minute, "backup", "list", r.name, "-n", namespace).must(t, 0)
	if strings.Contains(list.stdout, "HOLE") {
		t.Error("the prune has left a hole in the backups")
	}
}

func (r *repository) waitEncrypted(t *testing.T) {
	t.Helper()

	instance := r.e.waitInstance(t, namespace, r.name, "encrypted", func(i *v1alpha1.SQLServerInstance) bool {
		return meta.IsStatusConditionTrue(i.Status.Conditions, v1alpha1.ConditionEncrypted)
	})
	r.e.ordersHas(t, r.name, certificateInUse(instance.Status.Encryption))
}
