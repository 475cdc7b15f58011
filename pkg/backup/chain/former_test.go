package chain_test

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// missedTerm returns an archive in which B replaces A at block 3, without a recovery fork. At minute 55, a failover is
// forced to a replica that is not known to have followed B. Its first log backup begins at firstBlock.
func missedTerm(replica string, epoch int64, firstBlock uint32) chain.Archive {
	first := termOf(1, "A", -1, "a", 1)

	second := termOf(2, "B", 25, "a", 3)
	second.Forced = false

	third := termOf(epoch, replica, 55, "c", 6)
	third.PreviousEpoch = 0

	return chain.Archive{
		Terms: []chain.Term{first, second, third},
		Sets: []chain.Set{
			set("f1", 0, 1, 1, inTerm(first)),
			set("lA", 10, 1, 2, inTerm(first)),
			set("lAtail", 20, 2, 4, inTerm(first)),
			set("lB", 30, 2, 4, inTerm(second)),
			set("lC", 60, firstBlock, 7, inTerm(third), leaving("a", 6)),
		},
	}
}

func TestForcedFailoverToAFormerPrimaryContinuesOnlySharedLog(t *testing.T) {
	t.Parallel()

	lateBackup := without(missedTerm("A", 3, 3), "lAtail", "lB")
	lateBackup.Sets = append(lateBackup.Sets, set("lAlate", 27, 2, 3, inTerm(lateBackup.Terms[0])))

	lateCommit := missedTerm("A", 3, 2)
	lateCommit.Terms[2].Databases[0].LastCommit = minute(45)

	// A volume from an old snapshot need not have the log of this differential.
	differential := missedTerm("A", 3, 2)
	differential.Sets = append(differential.Sets, set("dA", 15, 3, 3, inTerm(differential.Terms[0])))

	for name, tt := range map[string]struct {
		archive chain.Archive
		at      int
		want    string
	}{
		"after the failover":           {archive: missedTerm("A", 3, 2), at: 58, want: "f1 lA lC"},
		"what B has backed up":         {archive: missedTerm("A", 3, 2), at: 28, want: "f1 lA lB (abandoned 10-55)"},
		"what B has not backed up":     {archive: missedTerm("A", 3, 2), at: 40, want: "f1 lA lC (may lack 10-55)"},
		"it can continue A or B":       {archive: missedTerm("A", 3, 4), at: 58, want: "refused"},
		"nothing is called abandoned":  {archive: missedTerm("A", 3, 4), at: 15, want: "f1 lA lAtail"},
		"A backed up during B's term":  {archive: lateBackup, at: 26, want: "refused"},
		"only its own log leads on":    {archive: differential, at: 58, want: "f1 lA lC"},
		"A committed during B's term":  {archive: lateCommit, at: 40, want: "refused"},
		"it never was the primary":     {archive: missedTerm("C", 3, 2), at: 58, want: "refused"},
		"a term in between is unknown": {archive: missedTerm("A", 4, 2), at: 58, want: "refused"},
	} {
		if got := outcome(tt.archive, tt.at); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
