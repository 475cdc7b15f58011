package archive_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

func TestNext_NamesTheObjectThatKeepsAStandbyBehind(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		harm    func(fixture)
		refused []string
	}{
		"a deleted file":     {harm: func(f fixture) { f.store.Remove(f.key("data", "l2")) }},
		"an empty manifest":  {harm: func(f fixture) { f.store.Poke(f.key("catalog", "l2"), nil) }},
		"a damaged download": {harm: func(fixture) {}, refused: []string{"l2"}},
		"a deleted manifest before another log": {harm: func(f fixture) {
			f.store.Remove(f.key("catalog", "l2"))
			f.put(set("l3", "db", "A", 3, 30, 40))
		}},
	} {
		f := empty(t)
		f.put(set("f0", "db", "A", 0, 5, 10))
		position := chain.Position{Last: f.put(set("l1", "db", "A", 1, 5, 20)), Base: "f0"}

		// After a restart of the source, no other manifest tells what the name of this one leaves out.
		lost := set("l2", "db", "A", 2, 20, 30)
		lost.Run = "another"
		f.put(lost)
		c.harm(f)

		next := must(f.Next(t.Context(), position, c.refused))
		if next.Newer.IsZero() || !strings.Contains(next.Lack, "_l2_") {
			t.Errorf("%s: behind until %v, and lacks %q", name, next.Newer, next.Lack)
		}
	}
}

func TestPlan_NamesALaterNamesakeWithoutManifest(t *testing.T) {
	t.Parallel()

	f := empty(t)
	f.put(set("f0", "db", "A", 0, 5, 10))
	f.put(set("f1", "db", "B", 1, 5, 10))
	f.store.Remove(f.key("catalog", "f1"))

	if problems := must(
		f.plan("db", time.Time{}),
	).Problems; len(problems) != 1 ||
		problems[0].Key != f.key("data", "f1") {
		t.Errorf("the problems are %v", problems)
	}

	expect(t, "problems before it", len(must(f.plan("db", hour(0))).Problems), 0)
}

func TestPlan_LacksNothingForAFileThatLaterBackupsMakeNeedless(t *testing.T) {
	t.Parallel()

	f := empty(t)
	f.put(set("f0", "db", "A", 0, 5, 10))
	f.put(set("f1", "db", "A", 1, 15, 15))
	f.put(set("l2", "db", "A", 2, 5, 20))
	f.store.Remove(f.key("data", "f1"))

	if plan := must(f.plan("db", time.Time{})); plan.Shortfall != nil || len(plan.Problems) != 1 {
		t.Errorf("the plan lacks %v, and has the problems %v", plan.Shortfall, plan.Problems)
	}
}

func TestPlan_LosesNothingToACopyBesideAnObject(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct{ folder, ending, copiedEnding string }{
		"a numbered manifest": {folder: "catalog", ending: ".json", copiedEnding: " (1).json"},
		"a saved file":        {folder: "data", ending: ".trn", copiedEnding: ".trn.orig"},
	} {
		f := empty(t)
		f.put(set("f0", "db", "A", 0, 5, 10))
		f.put(set("l1", "db", "A", 1, 5, 20))
		f.put(set("l2", "db", "A", 2, 20, 30))

		key := f.key(c.folder, "l2")
		content, _ := f.store.Peek(key)
		f.store.Poke(strings.TrimSuffix(key, c.ending)+c.copiedEnding, content)

		plan := must(f.plan("db", time.Time{}))
		expect(t, name+": steps", ids(plan.Restore), "f0 l1 l2")
		expect(t, name+": lacks something", plan.Shortfall != nil, false)

		timeline, _, err := f.Timeline(t.Context())
		check(err)
		expect(t, name+": the end of the timeline", timeline.Databases[0].Windows[0].Until, hour(2))
	}
}
