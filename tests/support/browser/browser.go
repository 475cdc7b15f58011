// Package browser drives a headless Chromium for tests of pages. It uses the browser that is installed, and never
// downloads one. The browser resolves no names and uses no proxy, so it can reach only 127.0.0.1.
package browser

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/clients"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/isolate"
)

// patience limits each step. It is long because the browser shares the processors with other tests.
const patience = time.Minute

// Tab is the one tab of a browser. Its methods fail the test if the browser does not respond.
type Tab struct {
	ctx context.Context

	mu         sync.Mutex
	complaints []string
}

// Start runs a browser until the test ends. KUBECTL_MSSQL_CHROMIUM names another program than chromium.
func Start(t testing.TB) *Tab {
	t.Helper()
	path := clients.Program(t, cmp.Or(os.Getenv("KUBECTL_MSSQL_CHROMIUM"), "chromium"), "chromium")
	home := t.TempDir()

	options := append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(path), chromedp.DisableGPU, chromedp.WindowSize(Wide, height),
		chromedp.NoInheritEnv, chromedp.Env(isolate.Environ("XDG_CONFIG_HOME="+home, "XDG_CACHE_HOME="+home)...),
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"),
		chromedp.Flag(
			"disable-features",
			"Translate,OptimizationHints,MediaRouter,DnsOverHttps,NetworkTimeServiceQuerying,AutofillServerCommunication",
		),
	)
	for _, name := range []string{
		"disable-background-networking", "disable-component-update", "disable-domain-reliability", "disable-quic",
		"no-pings", "no-proxy-server",
	} {
		options = append(options, chromedp.Flag(name, true))
	}

	allocated, stopBrowser := chromedp.NewExecAllocator(context.WithoutCancel(t.Context()), options...)
	t.Cleanup(stopBrowser)
	ctx, closeTab := chromedp.NewContext(allocated)
	t.Cleanup(closeTab)
	// The browser lives as long as the context of the first call, so that one cannot have a deadline.
	late := time.AfterFunc(2*patience, closeTab)
	defer late.Stop()

	if err := chromedp.Do(ctx); err != nil {
		t.Fatalf("cannot start %s: %v", path, err)
	}

	tab := &Tab{ctx: ctx}
	messages := chromedp.Console(ctx)
	go func() {
		for m, err := range messages {
			if err == nil && (m.IsException() || m.Type == chromedp.ConsoleError || m.Type == chromedp.ConsoleWarning) {
				tab.mu.Lock()
				tab.complaints = append(tab.complaints, m.String()+" "+m.URL)
				tab.mu.Unlock()
			}
		}
	}()

	return tab
}

// Complaints returns the exceptions, errors and warnings of the console since the last call. Violations of the content
// security policy and failed requests are among them.
func (b *Tab) Complaints() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	all := b.complaints
	b.complaints = nil

	return all
}

func run[T any](b *Tab, a chromedp.Action[T]) (T, error) {
	ctx, cancel := context.WithTimeout(b.ctx, patience)
	defer cancel()

	return chromedp.Run(ctx, a)
}

func must[T any](t testing.TB, b *Tab, what string, a chromedp.Action[T]) T {
	t.Helper()

	v, err := run(b, a)
	if err != nil {
		t.Fatalf("cannot %.200s: %v", what, err)
	}

	return v
}

// Open loads an address.
func (b *Tab) Open(t testing.TB, address string) {
	t.Helper()
	must(t, b, "open "+address, chromedp.Navigate(address))
}

func evaluate[T any](script string) chromedp.Action[T] {
	// Without this, the evaluation lifts the page's ban on eval while it runs.
	strict := func(p *runtime.EvaluateParams) { p.AllowUnsafeEvalBlockedByCSP = new(false) }
	return chromedp.Evaluate[T](script, chromedp.EvalAwaitPromise, strict)
}

// Eval returns the value of an expression, or of the promise that it returns.
func Eval[T any](t testing.TB, b *Tab, script string) T {
	t.Helper()
	return must(t, b, "evaluate "+script, evaluate[T](script))
}

// Quote returns a string as a literal of JavaScript.
func Quote(s string) string {
	text, _ := json.Marshal(s) // a string always has a form in JSON
	return string(text)
}

func textOf(selector string) string {
	return fmt.Sprintf(
		`[...document.querySelectorAll(%s)].map(e => e.textContent).join(" ").replace(/\s+/g, " ").trim()`,
		Quote(selector),
	)
}

// Text returns the text of all elements that match a selector, with single spaces.
func (b *Tab) Text(t testing.TB, selector string) string {
	t.Helper()
	return Eval[string](t, b, textOf(selector))
}

// Until waits for an expression to be true, also across the loading of a page. It reports false after the timeout.
func (b *Tab) Until(timeout time.Duration, condition string) bool {
	pause := time.NewTicker(100 * time.Millisecond)
	defer pause.Stop()

	for deadline := time.Now().Add(timeout); ; <-pause.C {
		if ok, err := run(b, evaluate[bool]("Boolean("+condition+")")); err == nil && ok {
			return true
		}

		if time.Now().After(deadline) {
			return false
		}
	}
}

// Has is the condition that the elements of a selector contain a text.
func Has(selector, text string) string { return textOf(selector) + ".includes(" + Quote(text) + ")" }

// WaitText fails the test unless the elements of a selector come to contain a text.
func (b *Tab) WaitText(t testing.TB, selector, text string) {
	t.Helper()

	if !b.Until(patience, Has(selector, text)) {
		t.Fatalf("%s does not show %q; it shows %q", selector, text, b.Text(t, selector))
	}
}

// Click presses the mouse on the first element of a selector, at a share of its width between 0 and 1.
func (b *Tab) Click(t testing.TB, selector string, share float64) {
	t.Helper()
	at := Eval[[2]float64](t, b, fmt.Sprintf(`(e => {
		e.scrollIntoView({block: "center"});
		const box = e.getBoundingClientRect();
		return [box.left + box.width * %g, box.top + box.height / 2];
	})(document.querySelector(%s))`, share, Quote(selector)))
	must(t, b, "click on "+selector, chromedp.MouseClickXY(at[0], at[1]))
}

// Type gives the focus to the first element of a selector, selects its text, and presses keys. "\r" is Enter.
func (b *Tab) Type(t testing.TB, selector, keys string) {
	t.Helper()
	Eval[bool](t, b,
		fmt.Sprintf(`(e => { e.focus(); e.select?.(); return true })(document.querySelector(%s))`, Quote(selector)))
	must(t, b, "type into "+selector, chromedp.KeyEvent(keys))
}
