// Package reasons has one row for each reason, with all that it means: its code, its runbook, its usual steps, what it
// costs and explains, and whether GitOps stops waiting. The diagnosis, the conditions, `kubectl mssql explain` and
// docs/runbooks all read these rows.
//
// A new reason of a condition, an event or a check gets an [Entry] in the table of its
// subject (table_*.go) with the next free number of that table. A code never changes its
// meaning and is never used again.
package reasons

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// Area of a code: its first digit.
type Area int

const (
	AreaHealthy     Area = 0 // nothing is wrong
	AreaEnvironment Area = 1 // the spec, the cluster around it
	AreaFailover    Area = 2 // who may write and who may be promoted
	AreaReplica     Area = 3 // a replica, its copies of databases
	AreaCheck       Area = 5 // what `check` looks at: 50 before an installation, 51 the installation, 52 a group
	AreaPlugin      Area = 6 // the plugin itself
	AreaRule        Area = 9 // the safety rules R1–R22; MSSQL9012 is R12
)

// Entry explains one thing that a person can be told.
type Entry struct {
	// Code is MSSQL and four digits, or Msg and the number of an error of SQL Server.
	Code string `json:"code"`
	// Name is the reason of the condition or event, the rule's number, or the check's name.
	Name string `json:"name"`
	// Title says it in plain words, a few of them and without a period. Names are stable and
	// cannot be improved; titles can.
	Title string `json:"title"`
	// Summary says in whole sentences what it means for the user.
	Summary string `json:"summary"`
	// Steps are the usual ways out, which a screen shows unless the source of a finding knows better ones.
	Steps []Step `json:"-"`
	// Look and Do are the further lines of the runbook, for rarer cases. [All] puts the steps in front of them. A
	// command is the whole line, or follows the line's last colon.
	Look []string `json:"look"`
	Do   []string `json:"do"`

	Meaning `json:"-"`
}

// Meaning is what programs must know about a reason.
type Meaning struct {
	Standing Standing
	// Impact is what a finding usually costs. Its source can know that it costs more or less.
	Impact Impact
	// EndedBy says who ends it.
	EndedBy v1alpha1.WaitsFor
	// BlockTopic is its topic in status.blocks. It is empty if neither the decision nor the setup blocks with it.
	BlockTopic string
	// Check names the check that reports it with diagnosis.ReportCheck. No condition or block may have such a reason.
	Check  string
	GitOps GitOps
	Pod    PodTrouble

	Role Role
	// Explains lists the reasons that follow from this one, whatever their subject.
	Explains []string
	// ExplainedBy lists the reasons from which this one follows, even if those cost nothing by themselves.
	ExplainedBy []string
	// ToDatabase is WritesDown or WritesMayFail for a warning about a database that keeps writers out.
	ToDatabase Impact
	// ToLogin is the same for the application of a SQLServerLogin that has been published.
	ToLogin Impact
	// KeepsPodsAway is true if the operator creates no pod meanwhile.
	KeepsPodsAway bool
	// MayNeedLoss is true if the safe steps only prepare or postpone the one that discards a copy, which so must stay.
	MayNeedLoss bool
	// Effect is what it costs as a root cause, unless the finding's sentence says so.
	Effect string
	// AsEffect stands for it under another cause. Without one, that cause says all.
	AsEffect string
}

// Area returns the subject area of the entry, which is the first digit of its code: 2 for MSSQL2012.
func (e Entry) Area() Area { return Area(e.Code[len("MSSQL")] - '0') }

// All returns the explanations of all problem codes, sorted by code.
func All() []Entry {
	all := slices.Concat(
		healthyEntries(),
		environmentEntries(),
		failoverEntries(),
		replicaEntries(),
		networkEntries(),
		loginEntries(),
		changedLoginEntries(),
		databaseEntries(),
		writableEntries(),
		healthCheckEntries(),
		backupEntries(),
		restoreEntries(),
		importEntries(),
		initScriptEntries(),
		recoveryEntries(),
		rebuildEntries(),
		diskEntries(),
		checkEntries(),
		upkeepEntries(),
		ruleEntries(),
		pluginEntries(),
		summaryEntries(),
		hibernationEntries(),
		podEntries(),
		objectEntries(),
		versionEntries(),
		certificateEntries(),
		lostVolumeEntries(),
		encryptionKeyEntries(),
		scalingEntries(),
		standbyEntries(),
	)

	for i := range all {
		all[i] = all[i].withStepsInRunbook()
	}

	slices.SortStableFunc(all, func(a, b Entry) int { return strings.Compare(a.Code, b.Code) })

	return all
}

// catalog is All, built once: the status of a fleet looks up thousands of codes.
var catalog = sync.OnceValue(All)

var rowsByName = sync.OnceValue(func() map[string]*Entry {
	all := catalog()

	rows := make(map[string]*Entry, len(all))
	for i := range all {
		rows[all[i].Name] = &all[i]
	}

	return rows
})

// Of returns the row of a reason. It is zero for a reason that this release does not know.
func Of(reason string) Entry { return *cmp.Or(rowsByName()[reason], &Entry{}) }

// Find looks up an explanation by its code ("MSSQL2012" or "2012"), its name ("PromiseMissing" or "R12") or its title
// ("Secondaries not detached"). It ignores case, and the spaces in a title.
func Find(query string) (Entry, bool) {
	query = strings.TrimSpace(query)
	all := catalog()
	for _, entry := range all {
		if strings.EqualFold(entry.Code, query) ||
			strings.EqualFold(entry.Name, query) ||
			strings.TrimPrefix(entry.Code, "MSSQL") == query {
			return entry, true
		}
	}

	for _, entry := range all {
		if strings.EqualFold(withoutSpaces(entry.Title), withoutSpaces(query)) {
			return entry, true
		}
	}

	return Entry{}, false
}

func withoutSpaces(words string) string { return strings.ReplaceAll(words, " ", "") }

// Code returns the code of a reason or rule, or "" if it has none.
func Code(name string) string {
	e, ok := Find(name)
	if !ok {
		return ""
	}

	return e.Code
}

// FirstCode returns the code of the first of these reasons or rules that has one, or "".
func FirstCode(names ...string) string {
	for _, name := range names {
		if name == "" {
			continue
		}

		if code := Code(name); code != "" {
			return code
		}
	}

	return ""
}

// FindSimilar returns the code and name of each entry whose code, name or title contains the text, for "did you mean".
// A text of fewer than three characters matches nothing.
func FindSimilar(query string) []string {
	query = strings.ToLower(strings.TrimSpace(query))
	var matches []string
	for _, entry := range All() {
		if len(query) > 2 && strings.Contains(strings.ToLower(entry.Code+"\n"+entry.Name+"\n"+entry.Title), query) {
			matches = append(matches, entry.Code+" "+entry.Name)
		}
	}

	return matches
}
