package dashboard

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/browser"
)

func (c cluster) promote(t *testing.T, primary string) {
	t.Helper()
	c.managers(t, primary)
	c.announce(t, primary)
}

// announce names the primary in the status, and leaves the instance managers as they are.
func (c cluster) announce(t *testing.T, primary string) {
	t.Helper()

	moved, err := runtime.DefaultUnstructuredConverter.ToUnstructured(c.group(primary))
	if err != nil {
		t.Fatal(err)
	}

	c.Change("sqlserveravailabilitygroups", "prod", "sales", func(u *unstructured.Unstructured) {
		u.Object["status"] = moved["status"]
	})
}

func holds(t *testing.T, tab *browser.Tab, conditions ...string) {
	t.Helper()

	for _, condition := range conditions {
		if !browser.Eval[bool](t, tab, "Boolean("+condition+")") {
			t.Errorf("not true: %s", condition)
		}
	}
}

// keepsTheUsersPlace needs the Group page to be open.
func (c cluster) keepsTheUsersPlace(t *testing.T, tab *browser.Tab) {
	tab.Click(t, "#switchover summary", 0.2)
	browser.Eval[bool](t, tab, `
		document.querySelector("#switchover button").focus();
		getSelection().selectAllChildren(document.querySelector('#databases [data-key="orders"] th'));
		scrollTo(0, 40);
		window.scrolled = scrollY;
		true`)
	// The old primary steps down last. A look that finds it in the status but not in its role would
	// remove the switchover.
	c.manager(t, "sales-2", "sales-2")
	c.announce(t, "sales-2")
	tab.WaitText(t, "#verdict", "primary sales-2")
	c.managers(t, "sales-2")
	holds(t, tab, `document.querySelector("#switchover").open`, `document.activeElement.matches("#switchover button")`,
		`getSelection().toString().trim() === "orders"`, `scrolled > 0 && scrollY === scrolled`)
}

// keepsTheFilter needs the Fleet page to be open.
func (c cluster) keepsTheFilter(t *testing.T, tab *browser.Tab) {
	tab.Type(t, "#filter", "SALES-0")
	tab.WaitText(t, "#shown", "0 of 1 shown")
	c.promote(t, "sales-0")
	tab.WaitText(t, ".fleet tr:not([hidden])", "sales-0")
	holds(t, tab, `document.activeElement.value === "SALES-0"`, `location.hash === "#q=SALES-0"`)
	browser.Eval[string](t, tab, `location.hash = "#q=none"`)
	tab.WaitText(t, "#shown", "0 of 1 shown")
	holds(t, tab, `document.activeElement.value === "none"`)
}

// tellsWhenItIsNotLive starts a dashboard of its own, and stops it.
func (c cluster) tellsWhenItIsNotLive(t *testing.T, tab *browser.Tab) {
	hide := func(hidden string) {
		browser.Eval[bool](t, tab,
			`Object.defineProperty(document, "hidden", {value: `+hidden+
				`, configurable: true}).dispatchEvent(new Event("visibilitychange"))`)
	}
	t.Run("hidden", func(t *testing.T) {
		tab.Open(t, c.start(t, "dashboard", "sales", "--open=false", "--port", "0"))
		tab.WaitText(t, "head title", "✔ Healthy")
		hide("true")
		c.promote(t, "sales-1")
		tab.WaitText(t, `[data-state="live"] #verdict`, "primary sales-1")
		hide("false")
		// Two other hidden tabs have a stream.
		browser.Eval[bool](
			t,
			tab,
			`Promise.all([1, 2].map(n => new Promise(held => navigator.locks.request("hidden-" + n, () => new Promise(() => held()))))).then(() => true)`,
		)
		hide("true")
		tab.WaitText(t, "head title", "Paused")
		hide("false")
		tab.WaitText(t, "head title", "✔ Healthy")
	})
	tab.WaitText(t, `[data-state="disconnected"] #trouble`, "The dashboard is not responding")

	if title := tab.Text(t, "head title"); strings.Contains(title, "Healthy") {
		t.Errorf("without the dashboard, the title is %q", title)
	}

	holds(t, tab, `getComputedStyle(document.querySelector("main")).filter === "grayscale(1)"`)
}
