package foreign

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

var night = time.Date(2026, 10, 25, 2, 0, 0, 0, time.UTC)

// file holds one set from an LSN to the next, which was finished so many minutes after two o'clock.
func file(name string, kind chain.Kind, first uint32, minute int, change ...func(*File)) File {
	f := File{
		Key:      name,
		Name:     name,
		Bytes:    1 << 20,
		Stripe:   1,
		Stripes:  1,
		Modified: night.Add(time.Duration(first) * time.Hour),
	}
	f.Headers = []Header{{
		Stored: f.Bytes,
		Set: chain.Set{
			Kind:          kind,
			Database:      "Sales",
			Family:        "A",
			SetGUID:       name,
			Position:      1,
			FirstFork:     "1",
			LastFork:      "1",
			RecoveryModel: "FULL",
			Version:       "13.0.1",
			FirstLSN:      chain.NewLSN(1, first, 0),
			LastLSN:       chain.NewLSN(1, first+1, 0),
			Finish:        night.Add(time.Duration(minute) * time.Minute),
		},
	}}
	for _, c := range change {
		c(&f)
	}

	return f
}

// plan returns the files of the steps, and the text of all obstacles.
func plan(t Target, files ...File) (steps []string, text string) {
	d, obstacles := NewCatalog(files).Choose("", "new")
	if d == nil {
		return nil, fmt.Sprint(obstacles)
	}

	r, obstacles := d.Plan()
	for _, s := range r.Steps {
		steps = append(steps, s.Set.Files[0].Key)
	}

	if len(steps) > 0 {
		obstacles, _ = d.CheckFeatures(r.Steps, t)
		obstacles = append(obstacles, d.Incomplete(r.Steps[len(steps)-1].Set)...)
	}

	return steps, fmt.Sprint(obstacles)
}

func TestPlan_TrustsNeitherTheClockNorTheOrderOfFiles(t *testing.T) {
	t.Parallel()

	random := rand.New(rand.NewPCG(1, 2)) //nolint:gosec // seeded
	for range 200 {
		files := []File{file("f", chain.Full, 0, random.IntN(3))}
		want := []string{"f"}
		for i := range uint32(6) {
			want = append(want, fmt.Sprint(i))
			files = append(files, file(fmt.Sprint(i), chain.Log, i+1, random.IntN(3)))
		}

		random.Shuffle(len(files), func(i, j int) { files[i], files[j] = files[j], files[i] })

		if got, text := plan(Target{}, files...); !slices.Equal(got, want) || text != "[]" {
			t.Fatalf("steps %v, obstacles %s, from %+v", got, text, files)
		}
	}
}

func TestPlan_Obstacles(t *testing.T) {
	t.Parallel()
	full := func(change func(*Header)) File {
		return file("f", chain.Full, 5, 5, func(f *File) { change(&f.Headers[0]) })
	}

	whole := full(func(*Header) {})
	unreadable := func(f *File) {
		f.Headers = nil
		f.Problem = "cannot be read"
		f.Doubtful = true
	}
	for name, c := range map[string]struct {
		files  []File
		target Target
		want   string
	}{
		"nothing": {files: nil, target: Target{}, want: "there are no files"},
		"only logs": {
			files:  []File{file("l", chain.Log, 1, 1)},
			target: Target{},
			want:   "no full backup of Sales",
		},
		"only master": {
			files:  []File{full(func(h *Header) { h.Database = "master" })},
			target: Target{},
			want:   "only backups of system databases",
		},
		"two of one name": {
			files:  []File{whole, file("g", chain.Full, 1, 9, func(f *File) { f.Headers[0].Family = "B" })},
			target: Target{},
			want:   "2 histories of Sales",
		},
		"an old unreadable file": {
			files:  []File{whole, file("x", chain.Log, 1, 1, unreadable)},
			target: Target{},
			want:   "x cannot be read",
		},
		"a new unreadable file": {
			files:  []File{whole, file("x", chain.Log, 6, 6, unreadable)},
			target: Target{},
			want:   "x cannot be read",
		},
		"an old gap": {files: []File{whole, file("l", chain.Log, 1, 1)}, target: Target{}, want: "[]"},
		"another base": {
			files: []File{
				whole,
				file("d", chain.Differential, 8, 8, func(f *File) { f.Headers[0].BaseGUID = "lost" }),
			},
			target: Target{},
			want:   "not among the files",
		},
		"a filegroup": {files: []File{whole, file("p", "", 8, 8)}, target: Target{}, want: "[]"},
		"another history": {
			files: []File{
				whole,
				file("l", chain.Log, 2, 9, func(f *File) { f.Headers[0].FirstFork, f.Headers[0].LastFork = "2", "2" }),
			},
			target: Target{},
			want:   "does not continue",
		},
		"damaged": {
			files:  []File{full(func(h *Header) { h.Damaged = true })},
			target: Target{},
			want:   "CONTINUE_AFTER_ERROR",
		},
		"cut short": {
			files:  []File{full(func(h *Header) { h.Stored *= 3 })},
			target: Target{},
			want:   "cut short",
		},
		"of an uncertain size": {
			files: []File{full(func(h *Header) {
				h.Stored = 3 * h.Stored
				h.Inexact = true
			})},
			target: Target{},
			want:   "[]",
		},
		"of 2000": {
			files:  []File{full(func(h *Header) { h.Version = "8.0.1" })},
			target: Target{},
			want:   "SQL Server 2000",
		},
		"contained": {
			files:  []File{full(func(h *Header) { h.Contained = true })},
			target: Target{},
			want:   "contained database authentication",
		},
		"contained and allowed": {
			files:  []File{full(func(h *Header) { h.Contained = true })},
			target: Target{ContainedAuthentication: true},
			want:   "[]",
		},
		"full-text in the image": {
			files:  []File{full(func(h *Header) { h.Catalogs = []string{"c"} })},
			target: Target{FullText: true},
			want:   "[]",
		},
		"SIMPLE with follow": {
			files:  []File{full(func(h *Header) { h.RecoveryModel = chain.Simple })},
			target: Target{Follow: true},
			want:   "no log backups to follow",
		},
	} {
		if _, got := plan(c.target, c.files...); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %q", name, got, c.want)
		}
	}
}

func TestAwaits_TheLastBackupMustBeRestoredAndTheNewest(t *testing.T) {
	t.Parallel()

	full := file("f", chain.Full, 0, 0)
	tail := file("t", chain.Log, 1, 1, func(f *File) { f.Headers[0].Name, f.Headers[0].Offline = "cutover 1", true })
	for want, c := range map[string]struct {
		at   string
		more []File
	}{
		"":                 {at: "t", more: nil},
		"not restored yet": {at: "f", more: nil},
		"was opened again": {at: "t", more: []File{file("x", chain.Log, 2, 0, func(f *File) { f.Bytes = 10 })}},
		"x is being": {
			at: "t",
			more: []File{file("x", chain.Log, 2, 2, func(f *File) {
				f.Headers = nil
				f.Problem = "is being written"
				f.Doubtful = true
			})},
		},
	} {
		d, _ := NewCatalog(append(c.more, full, tail)).Choose("", "")
		if got := d.WhyNotReadyForCutover("cutover 1", d.Backup(c.at).Set); !strings.Contains(got, want) ||
			(got == "") != (want == "") {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
