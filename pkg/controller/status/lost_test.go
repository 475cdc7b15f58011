package status

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestLostAndDamagedVolumesInTheStatus(t *testing.T) {
	t.Parallel()
	lost := func(blocked bool) func(*GroupFacts) {
		return func(f *GroupFacts) {
			f.Scope.Lost["shop-2"] = &scope.LostVolume{
				LostVolume: v1alpha1.LostVolume{Claim: "data-shop-2", Cause: "NodeGone", Node: "c"},
				Blocked:    blocked,
			}
		}
	}
	headless := func(f *GroupFacts, local ...ag.Local) {
		f.Report.Memory.NoPrimarySince = statustest.Now
		f.Report.Decision.Blocks = []ag.Block{{Reason: v1alpha1.ReasonNotEnoughAnswers, Message: "no quorum"}}
		for i, l := range local {
			r := &f.Report.Snapshot.Replicas[i]
			r.Local = l
			if l.Reach == ag.ReachNoPod {
				r.Pod.VolumeLoss = ag.VolumeDeleted
			}
		}
	}
	gone := ag.Local{Reach: ag.ReachNoPod}
	blank := ag.Local{Reach: ag.ReachOK, Role: ag.RoleNone}

	away := ag.Local{Reach: ag.ReachTimeout}
	const recovery, failover = v1alpha1.ConditionRecoveryBlocked, v1alpha1.ConditionFailoverBlocked
	for name, c := range map[string]struct {
		change                  func(*GroupFacts)
		condition, reason, says string
	}{
		"a person must act": {
			change:    lost(true),
			condition: recovery,
			reason:    "VolumeLost",
			says:      "shop-2: the volume of PVC data-shop-2 was on node c, which is gone",
		},
		"the operator is busy": {change: lost(false), condition: recovery, reason: "NotBlocked", says: ""},
		"SUSPECT": {
			change: func(f *GroupFacts) {
				f.Report.Snapshot.Replicas[1].Local.Databases = []ag.Database{{
					Name:  "orders",
					State: ag.DatabaseSuspect,
				}}
			},
			condition: recovery,
			reason:    "VolumeDamaged",
			says:      "kubectl mssql reinit shop shop-1 -n sales",
		},
		"RECOVERY_PENDING": {
			change: func(f *GroupFacts) {
				f.Report.Snapshot.Replicas[0].Manager.GrantedAgo = time.Hour
				f.Report.Snapshot.Replicas[1].Manager.StartedAgo = time.Hour
				f.Report.Snapshot.Replicas[1].Local.Databases = []ag.Database{{Name: "orders", State: ag.DatabaseRecoveryPending}}
			},
			condition: recovery,
			reason:    "VolumeDamaged",
			says:      "orders is RECOVERY_PENDING",
		},
		"the primary's copy is damaged too": {
			change: func(f *GroupFacts) {
				for i := range f.Report.Snapshot.Replicas {
					f.Report.Snapshot.Replicas[i].Local.Databases = []ag.Database{{Name: "orders", State: ag.DatabaseSuspect}}
				}
			},
			condition: recovery,
			reason:    "NotBlocked",
		},
		"damaged pages": {
			change: func(f *GroupFacts) {
				r := &f.Report.Snapshot.Replicas[1]
				r.Local.Databases = []ag.Database{{Name: "orders"}}
				r.Manager.DamagedDatabases = []ag.DamagedDatabase{{Name: "orders", Pages: 2}}
			},
			condition: recovery,
			reason:    "VolumeDamaged",
			says:      "orders has damaged pages",
		},
		"one volume is missing": {
			change:    func(f *GroupFacts) { headless(f, blank) },
			condition: failover,
			reason:    "NotEnoughAnswers",
			says:      "shop-0 is missing and may hold newer commits; no quorum",
		},
		"one copy may be left": {
			change:    func(f *GroupFacts) { headless(f, gone, blank, away) },
			condition: failover,
			reason:    "NotEnoughAnswers",
			says:      "shop-0 and shop-1",
		},
		"no copy is left, nor backup": {
			change:    func(f *GroupFacts) { headless(f, gone, blank, gone) },
			condition: failover,
			reason:    "VolumeLost",
			says:      "no copy of shop is left",
		},
		"no copy is left": {
			change: func(f *GroupFacts) {
				headless(f, gone, gone, gone)
				f.Group.Spec.Backup = &v1alpha1.BackupSpec{
					Store: &v1alpha1.StoreSpec{S3: &v1alpha1.S3StoreSpec{Bucket: "b", Prefix: "p"}},
				}
			},
			condition: failover,
			reason:    "VolumeLost",
			says: "add --backup-same-store: " +
				"kubectl mssql create ag shop-new -n sales --accept-eula --storage 10Gi --restore-from s3://b/p " +
				"--restore-server shop --recovery-key-secret shop-recovery. ",
		},
	} {
		f := healthyGroupFacts()
		c.change(&f)

		if s := statusOf(f); s.Phase == v1alpha1.PhaseHealthy {
			t.Errorf("%s: the group counts as healthy", name)
		}

		isListed := func(r v1alpha1.ReplicaStatus) bool { return len(r.DamagedDatabases) > 0 }
		if listed := slices.ContainsFunc(statusOf(f).ReplicaStatuses, isListed); listed != (name == "damaged pages") {
			t.Errorf("%s: a replica lists damaged databases: %t", name, listed)
		}

		if got := FindCondition(statusOf(f).Conditions, c.condition); got.Reason != c.reason ||
			!strings.Contains(got.Message, c.says) {
			t.Errorf("%s: %s is %s: %s", name, c.condition, got.Reason, got.Message)
		}
	}
}
