package status

import (
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// readyAfterEach takes a group that lists invoices and orders through passes, and returns Ready after each as + or -.
func readyAfterEach(stored v1alpha1.SQLServerAvailabilityGroupStatus, passes ...deviation) (ready string) {
	for _, deviate := range passes {
		f := healthyGroupFacts()
		f.Group.Status = stored
		deviate(&f)
		f.Group.Spec.Databases = append(f.Group.Spec.Databases, v1alpha1.DatabaseSpec{Name: "ORDERS"})

		stored = statusOf(f)
		stored.InitializationComplete = f.Initialized()

		if meta.IsStatusConditionTrue(stored.Conditions, v1alpha1.ConditionReady) {
			ready += "+"
		} else {
			ready += "-"
		}
	}

	return ready
}

func TestReady_WaitsOnlyForTheDatabasesOfANewGroup(t *testing.T) {
	t.Parallel()

	listing := func(more ...deviation) deviation {
		return func(f *GroupFacts) {
			f.Group.Spec.Databases = []v1alpha1.DatabaseSpec{{Name: "invoices"}}

			for _, deviate := range more {
				deviate(f)
			}
		}
	}
	notCreated := listing(func(f *GroupFacts) { f.Report = nil })
	unlisted := func(*GroupFacts) {}
	joined := listing(invoicesAre(ag.SyncSynchronized, ag.SyncSynchronized))
	online := func(f *GroupFacts) {
		f.Report.Snapshot.Find("shop-0").Local.UserDatabases = []ag.UserDatabase{
			{Name: "invoices", State: ag.DatabaseOnline},
		}
	}
	keptOutside := func(f *GroupFacts) { f.Report.Policy.Databases = nil } // as by its SQLServerDatabase

	for name, c := range map[string]struct {
		isUpgraded bool
		passes     []deviation
		want       string
	}{
		"a new group": {want: "-----+", passes: []deviation{
			notCreated, listing(withoutOrders), listing(), listing(invoicesOutside, online),
			listing(invoicesAre(noCopy, noCopy)), joined,
		}},
		"a database that is added later":   {want: "+++", passes: []deviation{unlisted, listing(), joined}},
		"a database that leaves the spec":  {want: "--+", passes: []deviation{notCreated, listing(), unlisted}},
		"a database that is dropped later": {want: "-++", passes: []deviation{notCreated, joined, listing()}},
		"a database that stays outside the group": {want: "-+", passes: []deviation{
			notCreated, listing(invoicesOutside, online, keptOutside),
		}},
		"a group of an earlier release": {isUpgraded: true, want: "+", passes: []deviation{listing()}},
	} {
		stored := v1alpha1.SQLServerAvailabilityGroupStatus{InitializationComplete: c.isUpgraded}
		if got := readyAfterEach(stored, c.passes...); got != c.want {
			t.Errorf("%s: Ready is %s, want %s", name, got, c.want)
		}
	}
}
