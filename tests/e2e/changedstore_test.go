package e2e

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// storeStepTimeout limits each command and each wait of the tests in this file.
const storeStepTimeout = 5 * time.Minute

// Objects are deleted, altered and refused behind the back of instances, and no restore is wrong in silence.
func TestBackupsInAChangedStore(t *testing.T) {
	e := suite(t, "backups", needsPodAddresses)
	e.startStore(t)

	for name, run := range map[string]func(*testing.T){
		"an archive without its owner is not passed over":    e.loseArchiveInfo,
		"a backup right after the start has the database":    e.backUpRightAfterStart,
		"a recovery names a lost last log backup":            e.loseLastLog,
		"a damaged log backup is a hole until it is mended":  e.damageLog,
		"a lower retention deletes backups of a full bucket": e.fillBucket,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			run(t)
		})
	}
}

func (e *env) loseArchiveInfo(t *testing.T) {
	const name = "twice"

	e.createInstance(t, name, backupFlags()...).must(t, 0)
	e.addEntries(t, name, "orders")
	e.storeCommits(t, name, "orders")
	e.removeInstance(t, name)

	e.recoverInstance(t, name, "--backup-same-store", "--backup-log-interval", logInterval.String()).must(t, 0)
	newer := e.archiveOf(t, name)
	e.query(t, name, "orders", "INSERT dbo.entries VALUES (5000); CREATE LOGIN clerk WITH PASSWORD = N'Only-here-1'")
	e.storeCommits(t, name, "orders")
	eventually(t, "with the login in the store", time.Second, storeStepTimeout, func() bool {
		serverSets := newer.keys(t, "server/")
		return len(serverSets) > 0 && bytes.Contains(newer.read(t, serverSets[len(serverSets)-1]), []byte("clerk"))
	})

	// A running server would write the object again.
	e.verbOn(t, "hibernate", name, "--yes").must(t, 0)
	newer.delete(t, newer.Key("archive.json"))

	refused := e.recoverInstance(t, "byname", "--restore-server", name, "--backup-mode", "DiscardLog")
	refused.mustFail(t).mustName(t, newer.Info().ID)
	e.removeInstance(t, "byname")

	e.recoverInstance(t, "byid", "--restore-archive", newer.Info().ID, "--backup-mode", "DiscardLog").must(t, 0)
	e.wantEntries(t, "byid", "orders", "1", "5000")

	if logins := e.query(t, "byid", "master", "SELECT name FROM sys.sql_logins"); !slices.Contains(logins, "clerk") {
		t.Errorf("the recovered server has the logins %v", logins)
	}
}

func (e *env) backUpRightAfterStart(t *testing.T) {
	for try := range 4 {
		name := fmt.Sprint("early", try)
		e.createInstance(t, name, backupFlags()...).must(t, 0)
		e.addEntries(t, name, "orders")

		asked := time.Now().UTC().Format("20060102T150405.000Z")
		e.plugin(t, storeStepTimeout, "backup", "create", name, "-n", namespace, "--yes").must(t, 0).
			mustName(t, "orders")

		// An earlier scheduled backup must not stand in for the requested one. The name of a manifest begins with its time.
		stored := e.archiveOf(t, name)
		isRequested := func(key string) bool { return strings.Contains(path.Base(key), "_F") && path.Base(key) > asked }

		if manifests := stored.keys(t, "catalog/orders-"); !slices.ContainsFunc(manifests, isRequested) {
			t.Fatalf("the store has no full backup of orders after %s among %q", asked, manifests)
		}

		e.restoreOrders(t, name, "copy").must(t, 0)
		e.wantEntries(t, name, "copy", "1")
		e.removeInstance(t, name)
	}
}

func (e *env) loseLastLog(t *testing.T) {
	const name = "cut"

	e.createInstance(t, name, backupFlags()...).must(t, 0)
	stored := e.archiveOf(t, name)
	e.addEntries(t, name, "orders")
	e.storeCommits(t, name, "orders")
	e.addEntries(t, name, "crm")
	eventually(t, "with a backup of crm", time.Second, storeStepTimeout, func() bool {
		return stored.latestSet(t, "crm").ID != ""
	})

	e.query(t, name, "orders", "INSERT dbo.entries VALUES (5002)")
	withRow := time.Now()
	e.verbOn(t, "hibernate", name, "--yes").must(t, 0)

	lost := stored.Key(stored.latestSet(t, "orders").Files[0].Key)
	stored.delete(t, lost)

	// A scheduled log backup can have come between the row and the hibernation.
	want := []string{"1"}
	if stored.latestSet(t, "orders").End.After(withRow) {
		want = append(want, "5002")
	}

	e.recoverInstance(t, "short", "--restore-server", name, "--backup-mode", "DiscardLog").must(t, 0).
		mustName(t, path.Base(lost))
	e.wantEntries(t, "short", "orders", want...)
	e.wantEntries(t, "short", "crm", "1")
}

func (e *env) damageLog(t *testing.T) {
	const name = "flipped"

	e.createInstance(t, name, backupFlags()...).must(t, 0)
	stored := e.archiveOf(t, name)
	e.addEntries(t, name, "orders")
	e.storeCommits(t, name, "orders")
	e.query(t, name, "orders", "INSERT dbo.entries VALUES (2)")
	middle := stored.Key(e.storeCommits(t, name, "orders").Files[0].Key)
	e.query(t, name, "orders", "INSERT dbo.entries VALUES (3)")

	// Only a restore through the middle log backup reaches this moment, whatever backup follows.
	moment := time.Now().Truncate(time.Second).Add(time.Second)
	eventually(t, "past the moment", 100*time.Millisecond, time.Minute, func() bool { return time.Now().After(moment) })
	e.query(t, name, "orders", "INSERT dbo.entries VALUES (4)")
	e.storeCommits(t, name, "orders")

	at := "--at=" + moment.Format(time.RFC3339)
	awaitOffer := func(what string, isOffered bool) {
		eventually(t, what, 3*time.Second, storeStepTimeout, func() bool {
			return isOffered == slices.ContainsFunc(e.windows(t, name, "orders"),
				func(w struct{ From, Until time.Time }) bool { return w.From.Before(moment) && w.Until.After(moment) })
		})

		if planned := e.restoreOrders(t, name, "planned", at, "--dry-run"); isOffered != (planned.code == 0) {
			t.Fatalf("the dry run exits with %d when the moment is %s", planned.code, what)
		}
	}
	awaitOffer("listed", true)

	good := stored.read(t, middle)
	stored.flipBit(t, middle)

	e.restoreOrders(t, name, "failed").mustFail(t).mustName(t, path.Base(middle))
	awaitOffer("in a hole", false)

	e.verbOn(t, "hibernate", name, "--yes").must(t, 0)
	e.verbOn(t, "wake", name).must(t, 0)
	awaitOffer("still in a hole", false)

	stored.write(t, middle, good)
	awaitOffer("listed again", true)
	e.restoreOrders(t, name, "mended", at).must(t, 0)
	e.wantEntries(t, name, "mended", "1", "2", "3")
	e.restoreOrders(t, name, "latest").must(t, 0)
	e.wantEntries(t, name, "latest", "1", "2", "3", "4")
}

func (e *env) fillBucket(t *testing.T) {
	const name = "filled"

	var isFull atomic.Bool

	// The later flag wins.
	e.createInstance(t, name, append(backupFlags(), "--backup-endpoint", e.refusingProxy(t, &isFull))...).must(t, 0)
	stored := e.archiveOf(t, name)
	e.addEntries(t, name, "orders")
	firstFull := stored.firstFull(t)
	expired := stored.putOlderCopy(t, firstFull, time.Now().AddDate(0, 0, -20))
	base := stored.putOlderCopy(t, firstFull, time.Now().AddDate(0, 0, -10))

	isFull.Store(true)
	e.query(t, name, "orders", "INSERT dbo.entries VALUES (2)")
	eventually(t, "told of the full store", 3*time.Second, storeStepTimeout, func() bool {
		return strings.Contains(e.verbOn(t, "status", name).stdout, "XMinioStorageFull")
	})

	if stored.lacksFile(t, expired) {
		t.Fatal("a backup within the retention is deleted")
	}

	e.plugin(t, storeStepTimeout, "backup", "configure", name, "-n", namespace, "--backup-retention-days", "1",
		"--yes", "--confirm", name).must(t, 0)
	eventually(t, "without the expired backup", time.Second, storeStepTimeout, func() bool {
		return stored.lacksFile(t, expired)
	})

	if stored.lacksFile(t, base) || stored.lacksFile(t, firstFull) {
		t.Error("a backup that restores need is deleted")
	}

	e.query(t, name, "orders", "INSERT dbo.entries VALUES (3)")
	isFull.Store(false)
	e.storeCommits(t, name, "orders")
	e.restoreOrders(t, name, "copy").must(t, 0)
	e.wantEntries(t, name, "copy", "1", "2", "3")
}

// refusingProxy returns an endpoint of the store that answers each PUT as a full MinIO does, while isFull is true. It
// listens on this machine's address in the cluster's network.
func (e *env) refusingProxy(t *testing.T, isFull *atomic.Bool) string {
	t.Helper()

	target := &url.URL{Scheme: "http", Host: e.storeAddress(t)}

	toStore, err := new(net.Dialer).DialContext(t.Context(), "tcp", target.Host)
	if err != nil {
		t.Fatal(err)
	}

	ownHost, _, _ := net.SplitHostPort(toStore.LocalAddr().String())
	_ = toStore.Close()

	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", net.JoinHostPort(ownHost, "0"))
	if err != nil {
		t.Fatal(err)
	}

	forward := httputil.NewSingleHostReverseProxy(target)
	forward.Transport = &http.Transport{} // without the proxy of the environment

	refuse := func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPut || !isFull.Load() {
			forward.ServeHTTP(w, r)
			return
		}

		_, _ = io.Copy(io.Discard, r.Body)
		w.WriteHeader(http.StatusInsufficientStorage)
		_, _ = io.WriteString(w, "<Error><Code>XMinioStorageFull</Code></Error>")
	}

	server := &httptest.Server{
		Listener: listener,
		Config:   &http.Server{Handler: http.HandlerFunc(refuse), ReadHeaderTimeout: time.Minute},
	}
	server.Start()
	t.Cleanup(server.Close)

	return server.URL
}

func (e *env) verbOn(t *testing.T, verb, server string, flags ...string) result {
	t.Helper()
	return e.plugin(t, storeStepTimeout, append([]string{verb, server, "-n", namespace}, flags...)...)
}

// createInstance creates an instance that is removed when the test ends.
func (e *env) createInstance(t *testing.T, name string, flags ...string) result {
	t.Helper()
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()

		instance := &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
		if !t.Failed() { // After a failure, the reports need it.
			_ = e.client.Delete(ctx, instance)
		}
	})

	return e.plugin(t, storeStepTimeout+time.Minute,
		slices.Concat(e.smallInstanceCommand(name), []string{"--timeout", storeStepTimeout.String()}, flags)...)
}

func (e *env) recoverInstance(t *testing.T, name string, flags ...string) result {
	t.Helper()

	return e.createInstance(t, name, append(flags,
		"--restore-from", storeURL, "--restore-endpoint", storeEndpoint, "--restore-secret", storeSecret)...)
}

// removeInstance deletes an instance with its volume.
func (e *env) removeInstance(t *testing.T, name string) {
	t.Helper()
	e.kubectl(t, "-n", namespace, "delete", "sqli", name, "--ignore-not-found").must(t, 0)
	e.run(t, storeStepTimeout, kubectlPath(t), "-n", namespace, "delete", "pvc", "-l",
		v1alpha1.LabelInstance+"="+name).must(t, 0)
}

// namingOfObjects keeps two commands from choosing the same free name for the objects of their databases.
var namingOfObjects sync.Mutex

// addEntries adds a database whose table has the row 1.
func (e *env) addEntries(t *testing.T, server, database string) {
	t.Helper()

	namingOfObjects.Lock()
	added := e.plugin(t, storeStepTimeout, "database", "add", server, database, "-n", namespace, "--yes")
	namingOfObjects.Unlock()

	added.must(t, 0)
	e.query(t, server, database, "CREATE TABLE dbo.entries (n int); INSERT dbo.entries VALUES (1)")
}

func (e *env) restoreOrders(t *testing.T, server, newName string, flags ...string) result {
	t.Helper()
	return e.verbOn(t, "restore", server, append(flags, "--database", "orders", "--new-name", newName, "--yes")...)
}

func (r result) mustFail(t *testing.T) result {
	t.Helper()

	if r.code <= 0 {
		t.Fatalf("exit code %d, want a failure", r.code)
	}

	return r
}

func (r result) mustName(t *testing.T, name string) {
	t.Helper()

	if !strings.Contains(r.stdout+r.stderr, name) {
		t.Errorf("the output does not name %s", name)
	}
}

// latestSet returns the last backup of a restore to the latest moment. It is zero if there is no such restore.
func (a storedArchive) latestSet(t *testing.T, database string) chain.Set {
	plan, err := a.Plan(t.Context(), archive.Request{Database: database})
	if err != nil {
		return chain.Set{}
	}

	return plan.Steps[len(plan.Steps)-1].Set
}

// storeCommits waits for a log backup with all commits of a database so far, and returns it.
func (e *env) storeCommits(t *testing.T, server, database string) (newest chain.Set) {
	t.Helper()

	// A database that has not changed since its last log backup would get none for an hour.
	moment := time.Now()
	e.query(t, server, database, "UPDATE dbo.entries SET n = 1 WHERE n = 1")

	stored := e.archiveOf(t, server)
	eventually(t, "with a new log backup of "+database, time.Second, storeStepTimeout, func() bool {
		newest = stored.latestSet(t, database)
		return newest.Kind == chain.Log && newest.End.After(moment)
	})

	return newest
}

// keys returns the store's keys of the archive's objects with a prefix.
func (a storedArchive) keys(t *testing.T, prefix string) (keys []string) {
	t.Helper()

	for object, err := range a.store.List(t.Context(), store.Query{Prefix: a.Key(prefix)}) {
		if err != nil {
			t.Fatal(err)
		}

		keys = append(keys, object.Key)
	}

	return keys
}

func (a storedArchive) read(t *testing.T, key string) []byte {
	t.Helper()

	content, err := a.store.Get(t.Context(), key, 64<<20)
	if err != nil {
		t.Fatal(err)
	}

	return content
}

func (a storedArchive) write(t *testing.T, key string, content []byte) {
	t.Helper()

	if err := a.store.Put(t.Context(), key, content); err != nil {
		t.Fatal(err)
	}
}

func (a storedArchive) flipBit(t *testing.T, key string) {
	t.Helper()

	content := a.read(t, key)
	content[len(content)/2] ^= 1
	a.write(t, key, content)
}

func (a storedArchive) delete(t *testing.T, key string) {
	t.Helper()

	if err := a.store.Delete(t.Context(), key); err != nil {
		t.Fatal(err)
	}
}
