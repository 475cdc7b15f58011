package e2e

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/browser"
)

// dashboard is the running verb, with a browser.
type dashboard struct {
	e   *env
	tab *browser.Tab
	pid int
	// address is the printed one, and group the same without its token.
	address, group string
}

// command is a call of the plugin that the test's log does not show.
func (e *env) command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, filepath.Join(e.bin, "kubectl-mssql"), args...)
	cmd.Env = e.environ()

	return cmd
}

// openDashboard runs the verb until the test ends, and logs the time to the first picture in a browser that is running.
func (e *env) openDashboard(t *testing.T, name string) *dashboard {
	t.Helper()
	d := &dashboard{e: e, tab: browser.Start(t)}
	cmd := e.command(t.Context(), "dashboard", name, "-n", namespace, "--open=false", "--port", "0")
	cmd.Stderr = os.Stderr

	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}

	began := time.Now()

	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { _ = cmd.Wait() })

	line, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		t.Fatalf("the dashboard has printed no address: %v", err)
	}

	printed := time.Since(began)
	d.pid = cmd.Process.Pid
	d.address = strings.TrimSpace(line)
	d.group, _, _ = strings.Cut(d.address, "?")
	d.tab.Open(t, d.address)
	d.tab.WaitText(t, "#verdict", "Healthy")
	t.Logf("FIGURE from the command to the address %s, to the first picture %s",
		printed.Round(time.Millisecond), time.Since(began).Round(time.Millisecond))

	return d
}

// show opens a page of the group, or the fleet, and waits until it is live.
func (d *dashboard) show(t *testing.T, slug string) {
	t.Helper()
	d.tab.Open(t, d.group+strings.Replace(slug, "fleet", "../../", 1))
	d.tab.WaitText(t, `[data-state="live"] #age`, "Live")
}

func (d *dashboard) inspectAll(t *testing.T, state string) {
	t.Helper()

	for _, slug := range []string{"", "fleet", "history", "backups", "server"} {
		d.show(t, slug)
		d.tab.Inspect(t, state+"-"+cmp.Or(slug, "group"))
	}
}

// cost logs what the plugin uses with each of two pages open for KUBECTL_MSSQL_PAGE_OPEN. Meanwhile the
// plots get their points.
func (d *dashboard) cost(t *testing.T) {
	length, err := time.ParseDuration(cmp.Or(os.Getenv("KUBECTL_MSSQL_PAGE_OPEN"), "20s"))
	if err != nil {
		t.Fatalf("KUBECTL_MSSQL_PAGE_OPEN: %v", err)
	}

	for _, slug := range []string{"", "server"} {
		d.show(t, slug)

		before, first := d.use(t)
		resident := []string{first}
		for range 4 {
			<-time.After(length / 4)
			_, now := d.use(t)
			resident = append(resident, now)
		}

		after, _ := d.use(t)
		share := 100 * float64(after-before) / float64(length)
		t.Logf("FIGURE page %s open for %s: %.1f%% of a core; resident memory at each quarter: %s",
			cmp.Or(slug, "group"), length, share, strings.Join(resident, ", "))
	}

	primary, _ := d.roles(t)
	for _, plot := range []string{
		"mssql_batch_requests", "mssql_connections", "mssql_log_used_bytes", "mssql_volume_size_bytesdata",
		"mssql_database_lag_seconds",
		"mssql_database_send_queue_bytes", "mssql_database_redo_queue_bytes",
	} {
		if !d.tab.Until(90*time.Second, browser.Has("#"+plot, primary+" · primary")+" && !"+
			browser.Has("#"+plot, "unknown")+" && !"+browser.Has("#"+plot, "measuring")) {
			t.Fatalf("the plot %s shows %s", plot, d.tab.Text(t, "#unseen, #"+plot))
		}
	}
}

// use returns the processor time and the resident memory of the plugin.
func (d *dashboard) use(t *testing.T) (time.Duration, string) {
	t.Helper()

	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", d.pid))
	if err != nil {
		t.Fatal(err)
	}

	// proc_pid_stat(5) numbers the fields from 1; the name has no space. Times are in hundredths of a second.
	field := func(n int) int {
		v, _ := strconv.Atoi(strings.Fields(string(stat))[n-1])
		return v
	}

	return time.Duration(field(14)+field(15)) * 10 * time.Millisecond, fmt.Sprintf("%.1f MiB",
		float64(field(24)*os.Getpagesize())/(1<<20))
}
