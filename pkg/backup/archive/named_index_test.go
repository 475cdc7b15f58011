package archive_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
)

func isBelowNamed(key string) bool { return strings.Contains(key, "/named/") }

func TestPrune_StopsWhileItCannotSeeAKnownName(t *testing.T) {
	t.Parallel()

	failToGet := func(suffix string, err error) storetest.Faults {
		return storetest.Faults{Unlisted: isBelowNamed, Before: func(op storetest.Op, key string) error {
			if op == storetest.OpGet && strings.HasSuffix(key, suffix) {
				return err
			}

			return nil
		}}
	}

	for name, faults := range map[string]storetest.Faults{
		"a short listing":         {Unlisted: func(key string) bool { return strings.HasSuffix(key, "/old.json") }},
		"an empty listing":        {Unlisted: isBelowNamed},
		"an error for the index":  failToGet(".index", errors.New("refused")),
		"silence on the document": failToGet("/old.json", context.DeadlineExceeded),
	} {
		f := withName(t)
		f.store.SetFaults(faults)

		if done, err := f.Prune(t.Context(), twoDays()); err == nil || done.Objects > 0 {
			t.Errorf("%s: %+v, %v", name, done, err)
		}
	}
}

func TestPrune_StopsAtAListingFromBeforeTheNewestName(t *testing.T) {
	t.Parallel()

	f := withName(t)
	existed := map[string]bool{}

	for _, key := range f.store.Keys() {
		existed[key] = true
	}

	f.keepMonths(12, 1)
	f.store.SetFaults(storetest.Faults{Unlisted: func(key string) bool { return !existed[key] }})

	if done, err := f.Prune(t.Context(), twoDays()); err == nil || done.Objects > 0 {
		t.Errorf("%+v, %v", done, err)
	}
}

func TestPrune_RemembersANameThatTheIndexLacks(t *testing.T) {
	t.Parallel()

	for name, spoil := range map[string]func(f fixture){
		"an earlier release wrote none": func(f fixture) { f.store.Remove(f.Key("named/1.index")) },
		"it is damaged":                 func(f fixture) { f.store.Poke(f.Key("named/1.index"), []byte("{")) },
	} {
		f := withName(t)
		spoil(f)
		must(f.Prune(t.Context(), twoDays()))

		f.store.SetFaults(storetest.Faults{Unlisted: isBelowNamed})

		if done, err := f.Prune(t.Context(), twoDays()); err == nil || done.Objects > 0 {
			t.Errorf("%s: %+v, %v", name, done, err)
		}
	}
}

func TestListing_FailsIfItCannotTellWhetherANamedBackupIsLost(t *testing.T) {
	t.Parallel()

	refused := errors.New("refused")

	f := withName(t)
	f.store.Remove(f.Key("named/old.json"))
	f.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
		if op == storetest.OpStat && isBelowNamed(key) {
			return refused
		}

		return nil
	}})

	if _, problems, err := f.Listing(t.Context(), ""); !errors.Is(err, refused) {
		t.Errorf("got the problems %v and the error %v", problems, err)
	}
}
