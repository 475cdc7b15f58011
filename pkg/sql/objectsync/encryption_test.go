package objectsync_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

func TestNewestCertificate(t *testing.T) {
	t.Parallel()

	names := map[string]string{"AA": "encryption_key", "BB": "imported_BB", "CC": "tde", "DD": "encryption_9_x"}
	if got := objectsync.NewestCertificate(ag.EncryptionPolicy{}, names); got != "" {
		t.Fatalf("took %s, which a person has made", names[got])
	}

	newest := ""
	for i := range 12 { // the random parts fall, and the generation gains a digit
		thumbprint := fmt.Sprint("0", i)

		names[thumbprint] = objectsync.CertificateName(names[newest], string(rune('Z'-i)))
		newest = objectsync.NewestCertificate(ag.EncryptionPolicy{}, names)
		if newest != thumbprint || !objectsync.IsCopiedLogin(names[newest]) {
			t.Fatalf("after %s the newest is %s", names[thumbprint], names[newest])
		}
	}

	for brought, want := range map[string]string{"BB": "BB", "EE": "", "": ""} {
		if got := objectsync.NewestCertificate(ag.EncryptionPolicy{
			FromSecret: true,
			Brought:    brought,
		}, names); got != want {
			t.Errorf("the Secret has %q: got %q", brought, got)
		}
	}
}

func TestPlanTDE(t *testing.T) {
	t.Parallel()
	type db = objectsync.TDE

	app := func(state int, certificate string) db {
		return db{Name: "App", Online: true, InGroup: true, State: state, Certificate: certificate}
	}
	steps := []string{"wait", "create", "change", "on"}
	for name, c := range map[string]struct {
		declared, certificate string
		databases             []db
		want                  string
	}{
		"a plain database": {
			declared:    "app",
			certificate: "AA",
			databases:   []db{app(0, "")},
			want:        "App create",
		},
		"no approved certificate":  {declared: "app", certificate: "", databases: []db{app(0, "")}, want: "App wait"},
		"a person's, not approved": {declared: "app", certificate: "", databases: []db{app(3, "BB")}, want: "App wait"},
		"it has its key":           {declared: "*", certificate: "AA", databases: []db{app(1, "AA")}, want: "App on"},
		"another certificate": {
			declared:    "a*",
			certificate: "AA",
			databases:   []db{app(3, "BB")},
			want:        "App change",
		},
		"as declared":   {declared: "*", certificate: "AA", databases: []db{app(3, "AA")}, want: "App done"},
		"a key vault":   {declared: "*", certificate: "AA", databases: []db{app(3, "")}, want: "App done"},
		"its scan runs": {declared: "*", certificate: "AA", databases: []db{app(2, "BB")}, want: "App wait"},
		"another scan runs": {
			declared:    "app",
			certificate: "AA",
			databases:   []db{app(0, ""), {Name: "other", State: 2}},
			want:        "App wait",
		},
		"a pattern without match": {declared: "b*", certificate: "AA", databases: []db{app(0, "")}, want: ""},
		"no database yet":         {declared: "*", certificate: "AA", databases: nil, want: ""},
		"being replaced": {
			declared:    "app",
			certificate: "AA",
			databases:   []db{{Name: "App", Online: true, IsInspectionCopy: true, Busy: true}},
			want:        "App wait",
		},
		"a misspelled name": {
			declared:    "ap",
			certificate: "AA",
			databases:   []db{app(0, "")},
			want:        "ap blocked",
		},
		"read-only and offline": {
			declared:    "*",
			certificate: "AA",
			databases: []db{
				{Name: "r", Online: true, ReadOnly: true, InGroup: true},
				{Name: "o", InGroup: true},
				app(0, ""),
			},
			want: "r blocked, o blocked, App create",
		},
		"not in the group yet": {
			declared:    "*",
			certificate: "AA",
			databases:   []db{{Name: "new", Online: true}, {Name: "init", Online: true, InGroup: true, Busy: true}},
			want:        "new blocked, init wait",
		},
		"outside, by a pattern": {
			declared:    "*",
			certificate: "AA",
			databases:   []db{{Name: "local", Online: true}, {Name: "copy", Online: true, IsInspectionCopy: true}},
			want:        "",
		},
		"outside, by its name": {
			declared:    "local",
			certificate: "AA",
			databases:   []db{{Name: "local", Online: true}},
			want:        "local blocked",
		},
	} {
		var got []string
		for _, p := range objectsync.PlanTDE(
			ag.EncryptionPolicy{Databases: []string{c.declared}, Certificate: c.certificate},
			c.databases,
			true,
			[]string{"local"},
		) {
			step := steps[p.Step]
			if p.Blocked {
				step = "blocked"
			} else if p.Why == "" {
				step = "done"
			}

			got = append(got, p.Name+" "+step)
		}

		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
