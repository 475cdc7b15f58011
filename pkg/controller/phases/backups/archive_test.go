package backups

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

const a, b, fresh = "shop-aaaaaa", "shop-bbbbbb", "shop-ffffff"

var now = time.Date(2026, 4, 5, 6, 7, 8, 0, time.UTC)

func claimWithAnnotation(text string) *corev1.PersistentVolumeClaim {
	return &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{UID: "own", Annotations: map[string]string{v1alpha1.AnnotationArchive: text}},
	}
}

func claimWithArchive(archive string, earlier ...string) *corev1.PersistentVolumeClaim {
	text, _ := json.Marshal(record{Archive: archive, UID: "own", Earlier: earlier})
	return claimWithAnnotation(string(text))
}

func copyOf(archive string) *corev1.PersistentVolumeClaim {
	c := claimWithArchive(archive)
	c.UID = "copy"

	return c
}

func TestRecreated_CountsEachResourceOnce(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		own  []record
		want int64
	}{
		"at rest":       {own: []record{{Archive: a, Owner: "this", Recreated: 2}}, want: 2},
		"created again": {own: []record{{Archive: a, Owner: "before", Recreated: 2}}, want: 3},
		"one PVC is written": {
			own:  []record{{Archive: a, Owner: "before"}, {Archive: a, Owner: "this", Recreated: 1}},
			want: 1,
		},
		"a volume was left out before": {
			own:  []record{{Archive: a, Owner: "first"}, {Archive: a, Owner: "before", Recreated: 1}},
			want: 2,
		},
		"a new archive": {
			own:  []record{{Archive: a, Owner: "before", Recreated: 1}, {Archive: b, Owner: "before"}},
			want: 0,
		},
	} {
		if got := (history{owner: "this", ownRecords: c.own}).chooseArchive(fresh, now); got.Recreated != c.want ||
			got.Owner != "this" {
			t.Errorf("%s: got %+v, want the count %d", name, got, c.want)
		}
	}
}

func TestOneHistoryHasOneArchive(t *testing.T) {
	t.Parallel()
	type claims = []*corev1.PersistentVolumeClaim

	empty := claimWithAnnotation("")
	for name, c := range map[string]struct {
		claims claims
		h      history
		// want is the archive, followed by the earlier ones.
		want []string
	}{
		"a new group": {claims: claims{empty, empty}, h: history{}, want: []string{fresh}},
		"at rest": {
			claims: claims{claimWithArchive(b, a), claimWithArchive(b, a)},
			h:      history{deliveredArchive: b, statusArchives: []string{b, a}},
			want:   []string{b, a},
		},
		"recreated on its volumes": {
			claims: claims{claimWithArchive(b, a), claimWithArchive(b, a)},
			h:      history{},
			want:   []string{b, a},
		},
		"recreated with one more replica": {
			claims: claims{claimWithArchive(a), empty},
			h:      history{},
			want:   []string{a},
		},
		"created on copies": {
			claims: claims{copyOf(a), copyOf(a)},
			h:      history{},
			want:   []string{fresh},
		},
		"recreated on a copy and its own": {
			claims: claims{copyOf(a), claimWithArchive(a)},
			h:      history{},
			want:   []string{fresh, a},
		},
		"recreated on two histories": {
			claims: claims{claimWithArchive(a), claimWithArchive(b)},
			h:      history{},
			want:   []string{fresh, a, b},
		},
		"a replaced volume": {
			claims: claims{empty, claimWithArchive(a)},
			h:      history{deliveredArchive: a},
			want:   []string{a},
		},
		"a copy joins a running group": {
			claims: claims{copyOf(b), claimWithArchive(a)},
			h:      history{deliveredArchive: a},
			want:   []string{a},
		},
		"an old volume joins": {
			claims: claims{claimWithArchive(b), claimWithArchive(a)},
			h:      history{deliveredArchive: a},
			want:   []string{a, b},
		},
		"every volume was replaced": {claims: claims{empty}, h: history{deliveredArchive: a}, want: []string{fresh, a}},
		"the only volume became a snapshot": {
			claims: claims{copyOf(a)},
			h:      history{deliveredArchive: a},
			want:   []string{fresh, a},
		},
		"only the status remembers": {
			claims: claims{empty},
			h:      history{statusArchives: []string{b, a}},
			want:   []string{fresh, b, a},
		},
		"another cluster writes": {
			claims: claims{claimWithArchive(a), claimWithArchive(a)},
			h:      history{deliveredArchive: a, contestedArchive: a},
			want:   []string{fresh, a},
		},
		"the new archive is on one PVC": {
			claims: claims{claimWithArchive(a), claimWithArchive(b, a)},
			h:      history{deliveredArchive: a, contestedArchive: a},
			want:   []string{b, a},
		},
		"a complaint about the previous one": {
			claims: claims{claimWithArchive(b, a)},
			h:      history{deliveredArchive: b, contestedArchive: a},
			want:   []string{b, a},
		},
		"records that replace each other": {
			claims: claims{claimWithArchive(a, b), claimWithArchive(b, a)},
			h:      history{},
			want:   []string{fresh, a, b},
		},
		"a path instead of an archive": {
			claims: claims{claimWithArchive("../other-aaaaaa")},
			h:      history{},
			want:   []string{fresh},
		},
	} {
		got := c.h.withClaims(c.claims).chooseArchive(fresh, now)
		if all := append([]string{got.Archive}, got.Earlier...); !slices.Equal(all, c.want) {
			t.Errorf("%s: got %v, want %v", name, all, c.want)
		}

		if (got.whyNew != "") != (got.Archive == fresh) ||
			got.ConflictAt.IsZero() == (name == "another cluster writes") {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
