package archive_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
)

// putEncrypted writes one backup of shop for each hour. Each is its kind and its certificate, such as "faa" or "l".
// A certificate after a plus sign was used only in between.
func (f fixture) putEncrypted(firstHour int, backups ...string) {
	end := uint32(8)

	for i, text := range backups {
		s := set(fmt.Sprintf("%c%03d", text[0], i), "shop", "family", firstHour+i, end, end)
		s.Start = s.End
		certificates := strings.Split(text[1:], "+")
		s.Encryptor, s.InterimTDE = certificates[0], certificates[1:]

		if s.Kind == chain.Log {
			end += 8
			s.LastLSN = chain.NewLSN(1, end, 1)
		}

		f.put(s)
	}
}

// putServerSet returns the key of a set that names its certificates, or only counts them as release 0.4.0 does.
func (f fixture) putServerSet(at int, named bool, thumbprints ...string) string {
	s := serverset.Set{FormatVersion: 1, Recipient: "age1", Certificates: len(thumbprints)}
	if named {
		s.Thumbprints = thumbprints
	}

	return must(f.PutServer(f.t.Context(), hour(at), must(json.Marshal(s)))).Key
}

func TestPrune_KeepsTheLastServerSetWithANeededCertificate(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		named bool
		// stay has the hours of the sets.
		stay []int
	}{
		"sets that name their certificates": {named: true, stay: []int{2, 4}},
		"sets of release 0.4.0":             {named: false, stay: []int{0, 1, 2, 4}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			f := empty(t)
			f.putServerSet(0, c.named, "unused")
			f.putServerSet(1, c.named, "aa")
			f.putServerSet(2, c.named, "aa", "bb")
			f.putServerSet(3, c.named)
			f.putServerSet(4, true, "bb")
			f.putEncrypted(5, "faa", "lbb", "lbb")

			must(f.Prune(t.Context(), retention(hour(100), 1)))

			var stay []int
			for _, o := range must(f.ServerObjects(t.Context())) {
				stay = append(stay, int(o.Time.Sub(start).Hours()))
			}

			expect(t, "the sets that stay", fmt.Sprint(stay), fmt.Sprint(c.stay))
		})
	}
}

func TestPrune_DoesNotCountOnADamagedServerSet(t *testing.T) {
	t.Parallel()

	f := empty(t)
	whole := f.putServerSet(0, true, "aa")
	damaged := f.Key(f.putServerSet(1, true, "aa"))
	f.putServerSet(2, true)
	f.putEncrypted(5, "faa", "laa")

	text, _ := f.store.Peek(damaged)
	f.store.Poke(damaged, append(text, ' '))
	must(f.Prune(t.Context(), retention(hour(100), 1)))

	expect(t, "the whole set stays", slices.Contains(f.store.Keys(), f.Key(whole)), true)
}

func TestListing_LeavesOutTheTimeOfALostCertificate(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		backups string
		// counted makes the server set one of release 0.4.0.
		counted bool
		windows string
	}{
		"all are saved":            {backups: "faa laa laa fbb lbb", windows: "0-4"},
		"of the oldest chain":      {backups: "fxx lxx lxx faa laa", windows: "3-4"},
		"of the newest chain":      {backups: "faa laa laa lxx lxx", windows: "0-2"},
		"of one log in the middle": {backups: "faa laa laa lxx lbb lbb fbb lbb", windows: "0-2 6-7"},
		"of a time between logs":   {backups: "faa laa laa laa+xx laa laa faa laa", windows: "0-2 6-7"},
		"of all backups":           {backups: "fxx lxx", windows: ""},
		"an older set may have it": {backups: "fxx lxx", counted: true, windows: "0-1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			f := empty(t)
			f.putServerSet(0, !c.counted, "aa", "bb")
			f.putEncrypted(0, strings.Fields(c.backups)...)

			listing, problems, err := f.Listing(t.Context(), "")
			check(err)

			var windows []string
			for _, w := range listing.Databases[0].Windows {
				windows = append(windows, fmt.Sprintf("%v-%v", w.From.Sub(start).Hours(), w.Until.Sub(start).Hours()))
			}

			expect(t, "windows", strings.Join(windows, " "), c.windows)
			expect(t, "a problem names it", len(problems) == 1, strings.Contains(c.backups, "xx") && !c.counted)
		})
	}
}

func TestCertificateUses_ADifferentialKeepsTheCertificateOfItsBaseInUse(t *testing.T) {
	t.Parallel()

	var uses archive.CertificateUses

	add := func(id string, at int, change func(*chain.Set)) {
		s := set(id, "shop", "family", at, uint32(8*at), uint32(8*at))
		s.Start = s.End
		change(&s)
		uses.Add(s)
	}
	freeFrom := func() time.Time {
		from, _ := uses.UnneededFrom("aa")
		return from
	}

	add("f1", 1, func(s *chain.Set) { s.Encryptor = "aa" })
	add("f2", 2, func(s *chain.Set) { s.CopyOnly = true })
	expect(t, "after a copy-only backup", freeFrom(), hour(2))

	add("d3", 3, func(s *chain.Set) { s.BaseGUID = "f1" })
	expect(t, "after a differential", freeFrom(), time.Time{})
}

// The old primary took the second full backup on a branch that a failover has left, so restores begin with the first.
func TestCertificateUses_AFullBackupThatRestoresPassOverFreesNoCertificate(t *testing.T) {
	t.Parallel()

	f := empty(t)
	f.putEncrypted(0, "faa", "lbb", "lbb", "lbb", "lbb")

	beside := set("f100", "shop", "family", 2, 100, 100)
	beside.Start = beside.End
	beside.Encryptor = "bb"
	f.put(beside)

	expect(t, "the first backup of the plan", strings.Fields(f.steps("shop", time.Time{}))[0], "f000")

	uses := must(f.CertificateUses(t.Context(), archive.DatabaseOf(beside)))
	_, isFree := uses.UnneededFrom("aa")

	expect(t, "the first certificate is free", isFree, false)
}

// A hole lies before the third full backup, as it does until the next log backup. The time before it still counts.
func TestCertificateUses_AFullBackupThatRestoresPassOverBeforeAHoleFreesNoCertificate(t *testing.T) {
	t.Parallel()

	f := empty(t)
	f.putEncrypted(0, "faa", "lbb", "lbb", "lbb", "lbb")

	beside := set("f100", "shop", "family", 2, 100, 100)
	afterHole := set("f200", "shop", "family", 6, 200, 200)

	for _, full := range []chain.Set{beside, afterHole} {
		full.Start = full.End
		full.Encryptor = "bb"
		f.put(full)
	}

	expect(t, "the first backup of the plan before the hole", strings.Fields(f.steps("shop", hour(4)))[0], "f000")

	uses := must(f.CertificateUses(t.Context(), archive.DatabaseOf(beside)))
	freeFrom, _ := uses.UnneededFrom("aa")

	expect(t, "the first certificate is free from", freeFrom, hour(6))
}
