package browser

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/clients"
)

// Wide and Narrow are the widths of a laptop and of a phone, in pixels.
const (
	Wide   = 1280
	Narrow = 390
	height = 720
)

// axePackage is the package of npm that checks accessibility.
const axePackage = "axe-core@4.14.1"

// Look is the width of the window and the system's color scheme.
type Look struct {
	Width int64
	Dark  bool
}

func (l Look) scheme() string {
	if l.Dark {
		return "dark"
	}

	return "light"
}

// String returns a part of a file name, such as "wide-dark".
func (l Look) String() string {
	if l.Width <= Narrow {
		return "narrow-" + l.scheme()
	}

	return "wide-" + l.scheme()
}

// SetLook changes the window, also for the pages that are opened later.
func (b *Tab) SetLook(t testing.TB, l Look) {
	t.Helper()
	must(t, b, "resize the window", chromedp.EmulateViewport(l.Width, height))

	media := emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{
		{Name: "prefers-color-scheme", Value: l.scheme()}, {Name: "prefers-reduced-motion", Value: "reduce"},
	}}
	if _, err := chromedp.Call(b.ctx, emulation.SetEmulatedMedia, media); err != nil {
		t.Fatalf("cannot set the color scheme: %v", err)
	}
}

// Overflow returns by how many pixels the page can be scrolled sideways.
func (b *Tab) Overflow(t testing.TB) int {
	t.Helper()
	return Eval[int](t, b, `document.documentElement.scrollWidth - document.documentElement.clientWidth`)
}

// Barriers returns the serious and critical findings of axe-core on the open page.
func (b *Tab) Barriers(t testing.TB) []string {
	t.Helper()

	if !Eval[bool](t, b, `"axe" in window`) {
		source, err := os.ReadFile(filepath.Join(clients.NPM(t, axePackage), "axe-core", "axe.min.js"))
		if err != nil {
			t.Fatal(err)
		}

		Eval[bool](t, b, string(source)+";true")
	}

	// With preload, axe-core fetches the style sheets again, which a content security policy may forbid.
	return Eval[[]string](t, b, `axe.run({preload: false, resultTypes: ["violations"]}).then(r => r.violations
		.filter(v => v.impact === "serious" || v.impact === "critical")
		.map(v => v.id + " (" + v.nodes.length + "): " + v.nodes[0].html + ": " + v.nodes[0].failureSummary))`)
}

// Screenshot writes the whole page to a PNG file.
func (b *Tab) Screenshot(t testing.TB, file string) {
	t.Helper()

	picture := must(t, b, "take a screenshot", chromedp.FullScreenshot(100))
	if err := os.MkdirAll(filepath.Dir(file), 0o750); err != nil {
		t.Fatal(err)
	}

	if err := os.WriteFile(file, picture, 0o600); err != nil {
		t.Fatal(err)
	}
}

// Screenshots is the directory into which Inspect writes its pictures, or "".
func Screenshots() string { return os.Getenv("KUBECTL_MSSQL_SCREENSHOTS") }

// Inspect fails the test if the open page has a barrier, or can be scrolled sideways. It tries two looks that cover
// both widths and both schemes. With Screenshots, it also writes NAME-LOOK.png for all four.
func (b *Tab) Inspect(t testing.TB, name string) {
	t.Helper()

	for _, l := range []Look{
		{Width: Narrow, Dark: true},
		{Width: Narrow, Dark: false},
		{Width: Wide, Dark: true},
		{Width: Wide, Dark: false},
	} {
		checked := l.Dark == (l.Width == Narrow)
		if !checked && Screenshots() == "" {
			continue
		}

		b.SetLook(t, l)

		if Screenshots() != "" {
			b.Screenshot(t, filepath.Join(Screenshots(), name+"-"+l.String()+".png"))
		}

		if !checked {
			continue
		}

		if pixels := b.Overflow(t); pixels > 0 {
			t.Errorf("%s, %s: the page is %d pixels wider than the window", name, l, pixels)
		}

		for _, barrier := range b.Barriers(t) {
			t.Errorf("%s, %s: %s", name, l, barrier)
		}
	}
}
