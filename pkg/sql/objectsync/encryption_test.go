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
		if newest = objectsync.NewestCertificate(ag.EncryptionPolicy{}, names); newest != thumbprint || !objectsync.Copied(names[newest]) {
			t.Fatalf("after %s the newest is %s", names[thumbprint], names[newest])
		}
	}
	for brought, want := range map[string]string{"BB": "BB", "EE": "", "": ""} {
		if got := objectsync.NewestCertificate(ag.EncryptionPolicy{FromSecret: true, Brought: brought}, names); got != want {
			t.Errorf("the Secret has %q: got %q", brought, got)
		}
	}
}

func TestPlanTDE(t *testing.T) {
	t.Parallel()
	type db = objectsync.TDE
	app := func(state int, certificate string) db {
		return db{Name: "App", Online: true, Grouped: true, State: state, Certificate: certificate}
	}
	steps := []string{"wait", "create", "change", "on"}
	for name, c := range map[string]struct {
		declared, certificate string
		databases             []db
		want                  string
	}{
		"a plain database":         {"app", "AA", []db{app(0, "")}, "App create"},
		"no approved certificate":  {"app", "", []db{app(0, "")}, "App wait"},
		"a person's, not approved": {"app", "", []db{app(3, "BB")}, "App wait"},
		"it has its key":           {"*", "AA", []db{app(1, "AA")}, "App on"},
		"another certificate":      {"a*", "AA", []db{app(3, "BB")}, "App change"},
		"as declared":              {"*", "AA", []db{app(3, "AA")}, "App done"},
		"a key vault":              {"*", "AA", []db{app(3, "")}, "App done"},
		"its scan runs":            {"*", "AA", []db{app(2, "BB")}, "App wait"},
		"another scan runs":        {"app", "AA", []db{app(0, ""), {Name: "other", State: 2}}, "App wait"},
		"a pattern without match":  {"b*", "AA", []db{app(0, "")}, ""},
		"no database yet":          {"*", "AA", nil, ""},
		"being replaced":           {"app", "AA", []db{{Name: "App", Online: true, Apart: true, Busy: true}}, "App wait"},
		"a misspelled name":        {"ap", "AA", []db{app(0, "")}, "ap blocked"},
		"read-only and offline":    {"*", "AA", []db{{Name: "r", Online: true, ReadOnly: true, Grouped: true}, {Name: "o", Grouped: true}, app(0, "")}, "r blocked, o blocked, App create"},
		"not in the group yet":     {"*", "AA", []db{{Name: "new", Online: true}, {Name: "init", Online: true, Grouped: true, Busy: true}}, "new blocked, init wait"},
		"outside, by a pattern":    {"*", "AA", []db{{Name: "local", Online: true}, {Name: "copy", Online: true, Apart: true}}, ""},
		"outside, by its name":     {"local", "AA", []db{{Name: "local", Online: true}}, "local blocked"},
	} {
		var got []string
		for _, p := range objectsync.PlanTDE(ag.EncryptionPolicy{Databases: []string{c.declared}, Certificate: c.certificate}, c.databases, true, []string{"local"}) {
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
