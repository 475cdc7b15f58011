package archive_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
)

// extendMonths returns how many names a policy adds on 13 November.
func (f fixture) extendMonths(months int32, zone *time.Location) int {
	request := keepRequest(12, months)
	request.Zone = zone
	request.ChecksDates = true

	return len(must(f.NameKeptBackups(f.t.Context(), request)).NewNames)
}

func TestKept_AHigherCountKeepsABackupLonger(t *testing.T) {
	t.Parallel()

	f := filled(t, 12)
	f.keepMonths(1, 1)

	expect(t, "new names for 2 months", f.extendMonths(2, time.UTC), 1)
	expect(t, "new names for 12 months", f.extendMonths(12, time.UTC), 1)
	expect(t, "lost", f.lostNames(200), "")
	expect(t, "names", f.names(), "monthly-2026-11.3 d0x0 2027-12-01")
	expect(t, "overwrites", f.store.Requests().Overwrites, 0)
}

// refuseWrites makes the store full for the keys that contain a text.
func (f fixture) refuseWrites(text string) {
	f.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
		if op == storetest.OpPut && strings.Contains(key, text) {
			return &store.Error{Reason: store.ReasonFull, Message: "no space left"}
		}

		return nil
	}})
}

func TestKept_ARefusedExtensionWaitsUnlessTheBackupWouldExpire(t *testing.T) {
	t.Parallel()

	f := filled(t, 12)
	f.keepMonths(1, 1)
	f.refuseWrites("")

	// The backup is kept until day 61.
	for days, wantsError := range map[int]bool{59: false, 60: true, 70: true} {
		request := keepRequest(days, 12)
		request.ChecksDates = true
		request.SparesIfRefused = true

		_, err := f.NameKeptBackups(t.Context(), request)
		expect(t, fmt.Sprint("an error on day ", days), err != nil, wantsError)
	}
}

func TestKept_NoNameFollowsARefusedOne(t *testing.T) {
	t.Parallel()

	f := filled(t, 70)
	f.refuseWrites("monthly-2026-12")

	request := keepRequest(70, 3)
	request.SparesIfRefused = true

	expect(t, "spared", len(must(f.NameKeptBackups(t.Context(), request)).Unnamed), 2)
	expect(t, "names", f.names(), "")
}

func TestKept_IsExtendedOnlyOnce(t *testing.T) {
	t.Parallel()

	f := filled(t, 12)
	f.keepMonths(1, 1)
	f.extendMonths(12, time.UTC)

	expect(t, "with the same count", f.extendMonths(12, time.UTC), 0)
	expect(t, "with a lower one", f.extendMonths(6, time.UTC), 0)
	expect(t, "in another zone", f.extendMonths(12, time.FixedZone("", -1800)), 0)

	check(f.ReleaseNamed(t.Context(), "monthly-2026-11.2"))
	expect(t, "after the release", f.extendMonths(12, time.UTC), 0)
}

func TestKept_ABackupThatAPersonHasNamedIsNotExtended(t *testing.T) {
	t.Parallel()

	f := filled(t, 12)
	full := f.put(set("f1", "other", "a", 0, 1, 2))
	check(f.PutNamed(t.Context(), "monthly-2026-09", "r1", start.Add(20*day), []chain.Set{full}))
	f.keepMonths(12, 12)

	expect(t, "new names", f.extendMonths(12, time.UTC), 0)
}
