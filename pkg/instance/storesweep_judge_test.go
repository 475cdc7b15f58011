//go:build linux && !race

package instance

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

// The rules of the sweep. A finding begins with the one that is broken.
const (
	ruleWrongRows    = "wrong rows"
	ruleQuiet        = "quiet loss"
	ruleUnnamed      = "object not named"
	ruleLate         = "told late"
	ruleOlderArchive = "older archive"
	ruleOffered      = "offered in vain"
	ruleNotOffered   = "not offered"
	ruleRetention    = "deleted by the retention"
	ruleNotRepaired  = "not repaired"
	ruleNotShared    = "damage not shared"
	ruleNotForgotten = "damage not forgotten"
)

// restoreOutcome is what a restore of any kind has brought back, and what its user was shown.
type restoreOutcome struct {
	// wantedArchive, wantedAt and wanted say what a complete result has. wanted can include [loginsInLedger].
	wantedArchive string
	wantedAt      time.Time
	wanted        []string

	archive string
	// values has the rows of each database that was restored, and the logins.
	values map[string][]string
	// until has the moment that the user was told of each restored database.
	until map[string]time.Time
	// hasFailed is true if the restore has ended, or stands, with something else than success.
	hasFailed bool
	// shownBefore is all that the user was shown before the restore began, and shownAfter at its end.
	shownBefore, shownAfter string
}

// judge returns the first rule that an outcome breaks and how, or two empty texts.
func (o restoreOutcome) judge(l ledger, harm storeHarm) (rule, how string) {
	if o.archive != "" && o.archive != o.wantedArchive {
		return ruleOlderArchive, o.archive + " was chosen"
	}

	var lacking []string

	for _, name := range o.wanted {
		want := l.valuesAt(name, o.wantedAt)
		got, isRestored := o.values[name]

		if !containsAll(want, got) {
			return ruleWrongRows, fmt.Sprintf("%s has %v, want %v", name, got, want)
		}

		if until := o.until[name]; isRestored && !containsAll(got, l.valuesAt(name, earlierOf(until, o.wantedAt))) {
			return ruleWrongRows, fmt.Sprintf("%s has only %v, and is said to reach %s", name, got, until)
		}

		if !containsAll(got, want) {
			lacking = append(lacking, fmt.Sprintf("%s has %v of %v", name, got, want))
		}
	}

	how = fmt.Sprint(lacking)

	switch {
	case len(lacking) == 0, harm.isNamedIn(o.shownBefore):
		return "", ""
	case harm.isNamedIn(o.shownAfter) && harm.showsOnlyInDownload():
		return "", ""
	case harm.isNamedIn(o.shownAfter):
		return ruleLate, how
	case o.hasFailed:
		return ruleUnnamed, how
	}

	return ruleQuiet, how
}

func containsAll(all, some []string) bool {
	return !slices.ContainsFunc(some, func(value string) bool { return !slices.Contains(all, value) })
}

func earlierOf(a, b time.Time) time.Time { return slices.MinFunc([]time.Time{a, b}, time.Time.Compare) }

func TestStoreSweep_TheJudgeKnowsEachWrongOutcome(t *testing.T) {
	t.Parallel()

	const stem = "20000102T000030.000Z_abcdefgh_1"

	first, second := sweptMidnight, sweptMidnight.Add(time.Minute)
	rows := ledger{{database: "orders", value: "1", at: first}, {database: "orders", value: "2", at: second}}

	for name, c := range map[string]struct {
		how, want string
		change    func(*restoreOutcome)
	}{
		"a loss that the plan names": {change: func(o *restoreOutcome) { o.shownBefore = stem }},
		"a loss without a word":      {want: ruleQuiet, change: func(*restoreOutcome) {}},
		"a failure without a cause":  {want: ruleUnnamed, change: func(o *restoreOutcome) { o.hasFailed = true }},
		"a missing file named late":  {want: ruleLate, change: func(o *restoreOutcome) { o.shownAfter = stem }},
		"a flipped bit named late":   {how: harmFlipped, change: func(o *restoreOutcome) { o.shownAfter = stem }},
		"a moment that is not true":  {want: ruleWrongRows, change: func(o *restoreOutcome) { o.until["orders"] = second }},
		"a row of another history":   {want: ruleWrongRows, change: func(o *restoreOutcome) { o.values["orders"][0] = "9" }},
		"the older archive":          {want: ruleOlderArchive, change: func(o *restoreOutcome) { o.archive = olderArchive }},
	} {
		outcome := restoreOutcome{
			wantedArchive: newerArchive,
			wantedAt:      second,
			wanted:        []string{"orders"},
			values:        map[string][]string{"orders": {"1"}},
			until:         map[string]time.Time{"orders": first},
		}
		c.change(&outcome)

		harm := storeHarm{how: c.how}
		harm.Key = newerArchive + "/data/orders/200001/" + stem + ".trn"

		if rule, how := outcome.judge(rows, harm); rule != c.want {
			t.Errorf("%s: the judge says %q (%s), want %q", name, rule, how, c.want)
		}
	}
}
