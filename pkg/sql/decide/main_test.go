package decide

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"runtime/debug"
	"strconv"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// TestMain keeps the random schedules short, and others in every run; the seed is printed.
// More of them, or the same again, are asked for:
// go test ./pkg/sql/decide -run TestRandomSchedules -rapid.seed=7 -rapid.checks=500
func TestMain(m *testing.M) {
	flag.Parse()

	seed := strconv.FormatInt(time.Now().UnixNano()%1_000_000_000, 10)
	for name, value := range map[string]string{"rapid.checks": "12", "rapid.seed": seed} {
		if f := flag.Lookup(name); f != nil && f.Value.String() == f.DefValue {
			_ = f.Value.Set(value) // a number is always accepted
		}
	}

	if f := flag.Lookup("rapid.seed"); f != nil {
		fmt.Println("random schedules: -rapid.seed=" + f.Value.String())
	}

	// Every pass leaves garbage, and little stays alive.
	debug.SetGCPercent(800)

	os.Exit(m.Run())
}

// `make test-slow` selects tests by name, so this one runs all the others at its level, where they check every pass.
func TestSlow_TheCostlyInvariantsHoldInEveryPass(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, "it decides every pass five times")

	if flag.Lookup("test.run").Value.String() == "" {
		t.Skip("this run includes the other tests")
	}

	if out, err := exec.CommandContext(t.Context(), os.Args[0], "-test.skip=^TestSlow_").CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
