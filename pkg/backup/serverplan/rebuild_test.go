package serverplan

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"filippo.io/age"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
)

var demoServer = archive.Info{Namespace: "data", Name: "demo"}

// servers writes the archives of servers that follow each other, with one recovery key.
type servers struct {
	t     *testing.T
	store *storetest.Memory
	key   *age.X25519Identity
}

func newServers(t *testing.T) servers {
	t.Helper()

	key, _ := age.GenerateX25519Identity()

	return servers{t: t, store: storetest.New(), key: key}
}

// begin starts an archive of data/demo at a full hour.
func (s servers) begin(id, hour string, origin backup.Origin) history {
	s.t.Helper()

	h := newHistory(s.t, s.store, id, "data/demo", hour+":00:00")
	h.key = s.key

	if origin != "" {
		h.must(h.PutOrigin(s.t.Context(), origin))
	}

	return h
}

// run writes an archive of data/demo that has backups of the databases for half an hour.
func (s servers) run(id, hour string, origin backup.Origin, databases ...string) history {
	s.t.Helper()

	h := s.begin(id, hour, origin)
	h.set(hour+":00:30", databases...)

	for _, name := range databases {
		h.database(name, "", hour+":01:00", hour+":30:00")
	}

	return h
}

func (s servers) lineage() Lineage {
	s.t.Helper()

	lineage, err := ReadLineage(s.t.Context(), s.store, demoServer)
	if err != nil {
		s.t.Fatal(err)
	}

	return lineage
}

// rebuild returns the archive that a rebuild plans to restore, "nothing", or its obstacle with the archives.
func (s servers) rebuild(rebuild backup.Rebuild, key *age.X25519Identity, clock string) string {
	s.t.Helper()

	var recoveryKey serverset.Key
	if key != nil {
		recoveryKey = serverset.Key{key}
	}

	recovery, err := s.lineage().ChooseForRebuild(rebuild, recoveryKey, at(clock))
	if refusal, ok := errors.AsType[*Refusal](err); ok {
		return fmt.Sprint(refusal.Reason, " ", refusal.Archives)
	}

	if recovery.Archive == "" {
		return "nothing"
	}

	request := Request{Recovery: recovery, Namespace: "data", Name: "demo", Key: recoveryKey}

	plan, _, err := Make(s.t.Context(), s.store, request)
	if err != nil {
		return err.Error()
	}

	return plan.Archive
}

func TestChooseForRebuild_RestoresOnlyAnArchiveThatIsCertainlyMeant(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		write func(servers)
		want  string
	}{
		"an empty store": {write: func(servers) {}, want: "nothing"},
		"only other namespaces and names": {want: "nothing", write: func(s servers) {
			newHistory(s.t, s.store, "demo-a", "test/demo", "10:00:00").database("orders", "", "10:01:00")
			newHistory(s.t, s.store, "demo-eu-a", "data/demo-eu", "10:00:00").database("orders", "", "10:01:00")
		}},
		"a server that had no database": {want: "nothing", write: func(s servers) { s.run("demo-a", "10", "") }},
		"one archive":                   {want: "demo-a", write: func(s servers) { s.run("demo-a", "10", "", "orders") }},
		"after a restore": {want: "demo-b", write: func(s servers) {
			s.run("demo-a", "10", "", "orders")
			s.run("demo-b", "11", backup.OriginRestore, "orders")
		}},
		"after a confirmed empty start": {want: "demo-b", write: func(s servers) {
			s.run("demo-a", "10", "", "orders")
			s.run("demo-b", "11", backup.OriginEmpty, "stock")
		}},
		"after a confirmed empty start without databases": {want: "nothing", write: func(s servers) {
			s.run("demo-a", "10", "", "orders")
			s.run("demo-b", "11", backup.OriginEmpty)
		}},
		"after an unconfirmed start without databases": {want: "demo-a", write: func(s servers) {
			s.run("demo-a", "10", "", "orders")
			s.run("demo-b", "11", "")
		}},
		"after an unconfirmed empty start": {want: "SeveralArchives [demo-b demo-c]", write: func(s servers) {
			s.run("demo-a", "09", "", "orders")
			s.run("demo-b", "10", backup.OriginRestore, "orders")
			s.run("demo-c", "11", "", "stock")
		}},
		"after a restore by an earlier release": {want: "SeveralArchives [demo-b demo-a]", write: func(s servers) {
			s.run("demo-a", "10", "", "orders")
			s.run("demo-b", "11", "", "orders")
		}},
		"lost again before the first backup": {want: "SeveralArchives [demo-a demo-b]", write: func(s servers) {
			s.run("demo-a", "10", "", "orders")
			s.begin("demo-b", "11", backup.OriginRestore).set("11:00:30", "orders")
		}},
		"two servers at the same time": {want: "SeveralArchives [demo-b demo-a]", write: func(s servers) {
			s.begin("demo-a", "10", "").database("orders", "", "10:01:00", "11:40:00")
			s.run("demo-b", "11", backup.OriginRestore, "orders")
		}},
		"the only archive.json is gone": {want: "SeveralArchives [demo-a]", write: func(s servers) {
			h := s.run("demo-a", "10", "", "orders")
			h.must(s.store.Delete(s.t.Context(), "demo-a/archive.json"))
		}},
		"the newest archive.json is gone": {want: "SeveralArchives [demo-b demo-a]", write: func(s servers) {
			s.run("demo-a", "10", "", "orders")
			h := s.run("demo-b", "11", backup.OriginRestore, "orders")
			h.must(s.store.Delete(s.t.Context(), "demo-b/archive.json"))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newServers(t)
			c.write(s)

			if got := s.rebuild(backup.Rebuild{}, s.key, "20:00:00"); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

func TestChooseForRebuild_EachWaitEndsWithItsWayOn(t *testing.T) {
	t.Parallel()

	s := newServers(t)
	s.run("demo-a", "09", "", "orders")
	s.run("demo-b", "10", backup.OriginRestore, "orders")
	s.run("demo-c", "11", "", "orders")
	otherKey, _ := age.GenerateX25519Identity()

	const both = " [demo-c demo-b]"

	for name, c := range map[string]struct {
		rebuild     backup.Rebuild
		key         *age.X25519Identity
		clock, want string
	}{
		"Wait":                    {backup.Rebuild{Wait: true, Archive: "demo-b"}, s.key, "20:00:00", "ArchiveExists" + both},
		"the older one is named":  {backup.Rebuild{Archive: "demo-b"}, s.key, "20:00:00", "demo-b"},
		"the newer one is named":  {backup.Rebuild{Archive: "demo-c"}, s.key, "20:00:00", "demo-c"},
		"an earlier choice stays": {backup.Rebuild{Archive: "demo-a"}, s.key, "20:00:00", "SeveralArchives" + both},
		"no key":                  {backup.Rebuild{Archive: "demo-b"}, nil, "20:00:00", "Key [demo-b]"},
		"another key":             {backup.Rebuild{Archive: "demo-b"}, otherKey, "20:00:00", "Key [demo-b]"},
		"the key is given up":     {backup.Rebuild{Archive: "demo-b", WithoutKey: "demo-b"}, nil, "20:00:00", "demo-b"},
		"the key was given up before": {
			backup.Rebuild{Archive: "demo-b", WithoutKey: "demo-a"}, nil, "20:00:00", "Key [demo-b]",
		},
		"within two log intervals": {backup.Rebuild{Archive: "demo-b"}, s.key, "11:39:59", "ArchiveInUse [demo-c]"},
		"after two log intervals":  {backup.Rebuild{Archive: "demo-b"}, s.key, "11:40:01", "demo-b"},
		"a longer interval of its own": {
			backup.Rebuild{Archive: "demo-b", LogIntervalSeconds: 600}, s.key, "11:40:01", "ArchiveInUse [demo-c]",
		},
	} {
		if got := s.rebuild(c.rebuild, c.key, c.clock); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestUnrestored_NamesArchivesUntilTheServerHasAllTheirDatabases(t *testing.T) {
	t.Parallel()

	s := newServers(t)
	first := s.run("demo-a", "10", "", "orders", "stock", "dropped")
	first.database("local", "demo-1", "10:01:00")
	first.set("10:20:00", "orders", "stock", "local")
	s.run("demo-b", "11", "", "fresh")

	for _, c := range []struct{ families, want []string }{
		{families: nil, want: []string{"demo-b", "demo-a"}},
		{families: []string{"F-fresh"}, want: []string{"demo-a"}},
		{families: []string{"F-fresh", "F-orders"}, want: []string{"demo-a"}},
		{families: []string{"F-fresh", "F-orders", "f-stock"}, want: nil},
	} {
		if got := s.lineage().Unrestored(c.families).IDs(); !slices.Equal(got, c.want) {
			t.Errorf("with %v: got %v, want %v", c.families, got, c.want)
		}
	}
}

func TestUnrestored_CountsAGroupThatHadOnlyDatabasesOutsideIt(t *testing.T) {
	t.Parallel()

	s := newServers(t)
	h := s.begin("demo-a", "10", "")
	h.database("local", "demo-0", "10:01:00")
	h.set("10:02:00", "local")

	if got := s.lineage().Unrestored(nil).IDs(); len(got) != 1 {
		t.Errorf("got %v, want demo-a", got)
	}
}

func TestChooseForRebuild_RestoresNoOtherDatabasesThanThoseAskedFor(t *testing.T) {
	t.Parallel()

	s := newServers(t)
	s.run("demo-a", "09", "", "orders")
	s.run("demo-b", "10", backup.OriginRestore, "orders")

	if got := s.rebuild(backup.Rebuild{Archive: "demo-a"}, s.key, "20:00:00"); got != "demo-b" {
		t.Errorf("with the choice of the last rebuild: got %s", got)
	}

	s.run("demo-c", "11", backup.OriginEmpty, "stock")

	if got := s.rebuild(backup.Rebuild{Archive: "demo-a"}, s.key, "20:00:00"); got != "SeveralArchives [demo-c]" {
		t.Errorf("after a confirmed empty start: got %s", got)
	}
}
