package gitops_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	screen "github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/integration/gitops"
)

type facts = status.GroupFacts

func healthyGroup() *facts {
	g, sc, report := statustest.HealthyGroup()
	return &facts{Group: g, Scope: sc, Report: report, Now: statustest.Now}
}

// groupSays runs the operator's code for the status, and returns what the verb status and the tools make of it.
func groupSays(t *testing.T, f *facts) string {
	t.Helper()
	g := f.Group
	f.Fill(&g.Status)
	later, next := *f, g.Status.DeepCopy()
	later.Now = f.Now.Add(time.Second)
	later.Fill(next)

	if diff := cmp.Diff(&g.Status, next); diff != "" {
		t.Errorf("a pass without news writes:\n%s", diff)
	}

	d := screen.Build(screen.Input{Group: g, CommonInput: screen.CommonInput{Now: f.Now}})
	if d.Phase == string(v1alpha1.PhaseDegraded) &&
		!meta.IsStatusConditionTrue(g.Status.Conditions, v1alpha1.ConditionDegraded) {
		t.Error("status calls the group degraded, and the condition does not")
	}

	return fmt.Sprintf("%s %s | %s", d.Phase, d.Level, toolsSay(t, "SQLServerAvailabilityGroup", g))
}

func notCreated(f *facts) {
	f.Group.Status.InitializationComplete = false
	f.Report.Memory.Initialized = false
}

func losePod(f *facts) {
	delete(f.Scope.Pods, "shop-1")
	f.Report.Snapshot.Replicas[1].Local = ag.Local{Reach: ag.ReachNoPod}
}

func fallBehind(f *facts) {
	f.Report.Snapshot.Replicas[2].SeenByPrimary.Databases[0].Sync = ag.SyncNotSynchronizing
}

func block(f *facts) {
	f.Report.Snapshot.Replicas[0].Local.Role = ag.RoleResolving
	f.Report.Decision.Blocks = []ag.Block{{
		Reason:  v1alpha1.ReasonNotEnoughAnswers,
		Rule:    "R13",
		Message: "1 of 2 answers",
	}}
}

func fence(f *facts) {
	f.Group.Annotations = map[string]string{v1alpha1.AnnotationFenced: `[{"replica":"shop-1"}]`}
	f.Report.Snapshot.Replicas[1].Fenced = true
}

// giveUpSeeding leaves a new database without a copy on shop-2.
func giveUpSeeding(f *facts) {
	f.Group.Spec.Databases = []v1alpha1.DatabaseSpec{{Name: "invoices"}}
	f.Report.Setup.Blocks = []ag.Block{{Reason: ag.ReasonAttemptsUsedUp, Replica: "shop-2", Message: "it has failed"}}
}

func storeRolloutStatus(f *facts, reason, message string) {
	meta.SetStatusCondition(&f.Group.Status.Conditions, metav1.Condition{
		Type:    v1alpha1.ConditionRollingChange,
		Status:  metav1.ConditionTrue,
		Reason:  reason,
		Message: message,
	})
}

func runningRotation() *v1alpha1.LastRequestStatus {
	return &v1alpha1.LastRequestStatus{
		Kind:   string(v1alpha1.RequestRotateCertificates),
		Result: v1alpha1.RequestRunning,
	}
}

// rotateCertificatesSince stores a rotation that has no request any more, and the age of the last request.
func rotateCertificatesSince(age time.Duration) func(*facts) {
	return func(f *facts) {
		f.Group.Status.Certificates = &v1alpha1.CertificatesStatus{RequestedAt: &metav1.Time{Time: f.Now.Add(-age)}}
		meta.SetStatusCondition(&f.Group.Status.Conditions, metav1.Condition{
			Type:    v1alpha1.ConditionCertificatesCurrent,
			Status:  metav1.ConditionTrue,
			Reason:  v1alpha1.ReasonRotatingCertificates,
			Message: "1 of 3 endpoints done",
		})
	}
}

// fullVolume gives a replica a data volume, and returns a manager's report that it is full.
func fullVolume(sc *scope.Scope, replica string) []ag.VolumeUse {
	size := corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: "data-" + replica}}
	claim.Spec.Resources.Requests = size
	claim.Status.Capacity = size
	sc.Claims[replica] = claim

	return []ag.VolumeUse{{Kind: "data", TotalBytes: 1 << 30, UsedBytes: 1 << 30}}
}

func restoring(reason string) func(*facts) {
	return func(f *facts) {
		notCreated(f)
		f.Group.Spec.RestoreFrom = &v1alpha1.ServerRestoreFrom{}
		f.Group.Status.Restore = &v1alpha1.ServerRestoreStatus{
			Phase:   v1alpha1.ServerRestorePending,
			Reason:  reason,
			Message: "about the restore",
		}
	}
}

func TestToolsAgreeWithStatusOnAGroup(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		change func(*facts)
		want   string
	}{
		"starting": {
			change: func(f *facts) {
				notCreated(f)
				f.Report = nil
				f.Scope.Pods = nil
			},
			want: "Starting warning | Progressing:NotInitialized | InProgress | Progressing",
		},
		"healthy": {change: func(*facts) {}, want: "Healthy ok | Ready | Current | Healthy"},
		"degraded": {
			change: losePod,
			want:   "Degraded warning | Ready Degraded:ReplicasMissing | InProgress | Degraded",
		},
		"blocked": {change: block, want: "Blocked error | Degraded:NotEnoughAnswers | Failed | Degraded"},

		"being created": {
			change: notCreated,
			want:   "Bootstrapping warning | Progressing:Initializing | InProgress | Progressing",
		},
		"its Secret comes later": {
			change: func(f *facts) { notCreated(f); f.Scope.Refuse(v1alpha1.ReasonSecretMissing, "no Secret") },
			want:   "Pending warning | Progressing:SecretMissing | InProgress | Progressing",
		},
		"its password is weak": {
			change: func(f *facts) { notCreated(f); f.Scope.Refuse(v1alpha1.ReasonWeakPassword, "too short") },
			want:   "Pending warning | Degraded:WeakPassword | Failed | Degraded",
		},
		"its image is not found": {
			change: func(f *facts) { notCreated(f); f.Scope.Refuse(v1alpha1.ReasonImagePullFailed, "no such tag") },
			want:   "Pending warning | Degraded:ImagePullFailed | InProgress | Degraded",
		},
		"a secondary is behind": {
			change: fallBehind,
			want:   "Degraded warning | Ready Degraded:ReplicasBehind | InProgress | Degraded",
		},
		"a database was declared": {
			change: func(f *facts) { f.Group.Spec.Databases = []v1alpha1.DatabaseSpec{{Name: "invoices"}} },
			want:   "Progressing warning | Ready Progressing:Joining | InProgress | Progressing",
		},
		"a rollout begins": {
			change: func(f *facts) { f.Scope.Outdated = []string{"shop-0"} },
			want:   "Healthy ok | Ready Progressing:RolloutInProgress | InProgress | Progressing",
		},
		"a rollout replaces a pod": {
			change: func(f *facts) { losePod(f); f.Scope.Outdated = []string{"shop-0"} },
			want: "Degraded warning | Ready Progressing:RolloutInProgress Degraded:ReplicasMissing | " +
				"InProgress | Progressing",
		},
		"a rollout waits for a fence": {
			change: func(f *facts) {
				fence(f)
				f.Scope.Outdated = []string{"shop-0"}
				f.Scope.WhyRolloutWaits = advice.Explanation{Sentence: "shop-1 is fenced"}
			},
			want: "| Ready Degraded:ReplicasBehind | InProgress | Degraded",
		},
		"the end of a rollout waits for a fence": {
			change: func(f *facts) { fence(f); storeRolloutStatus(f, v1alpha1.ReasonRolloutInProgress, "") },
			want:   "| Ready Degraded:ReplicasBehind | InProgress | Degraded",
		},
		"a replica is added beside a fence": {
			change: func(f *facts) {
				fence(f)
				fallBehind(f)
				storeRolloutStatus(f, v1alpha1.ReasonScalingInProgress, "adding shop-2")
			},
			want: "| InProgress | Progressing",
		},
		"a new replica is not seeded": {
			change: func(f *facts) {
				fallBehind(f)
				giveUpSeeding(f)
				storeRolloutStatus(f, v1alpha1.ReasonScalingInProgress, "adding shop-2")
			},
			want: "| Ready Degraded:ReplicasBehind | InProgress | Degraded",
		},
		"a new database is not seeded": {
			change: giveUpSeeding,
			want:   "| Ready Degraded:DatabasesMissing | InProgress | Degraded",
		},
		"certificates are rotated on request": {
			change: func(f *facts) { f.Group.Status.LastRequest = runningRotation() },
			want:   "Healthy ok | Ready Progressing:RotatingCertificates | InProgress | Progressing",
		},
		"another request has replaced that of the rotation": {
			change: rotateCertificatesSince(time.Minute),
			want:   "Healthy ok | Ready Progressing:RotatingCertificates | InProgress | Progressing",
		},
		"certificates are renewed automatically": {
			change: rotateCertificatesSince(300 * 24 * time.Hour),
			want:   "Healthy ok | Ready | Current | Healthy",
		},
		"the password is rotated": {
			change: func(f *facts) { f.Group.Status.PasswordRotation = &v1alpha1.PasswordRotationStatus{} },
			want:   "Healthy ok | Ready Progressing:RotatingPassword | InProgress | Progressing",
		},
		"a rotation waits for a lost replica": {
			change: func(f *facts) { losePod(f); f.Group.Status.LastRequest = runningRotation() },
			want:   "Degraded warning | Ready Degraded:ReplicasMissing | InProgress | Degraded",
		},
		"a removal is not confirmed": {
			change: func(f *facts) {
				f.Scope.AddProblem(scope.NewProblem(v1alpha1.ReasonScaleDownNotConfirmed, "confirm it"))
			},
			want: "Healthy warning | Ready Degraded:ScaleDownNotConfirmed | Failed | Degraded",
		},
		"the operator tries again": {
			change: func(f *facts) { f.Err = errors.New("conflict") },
			want:   "Healthy ok | Ready Progressing:ControllerError | InProgress | Progressing",
		},
		"a switchover": {
			change: func(f *facts) {
				f.Report.Snapshot.Replicas[0].Local.Role = ag.RoleResolving
				f.Report.Authority.Operation = &ag.Operation{
					Kind:   ag.OperationSwitchover,
					Phase:  ag.PhaseDemoting,
					Target: "shop-1",
				}
			},
			want: "SwitchingOver warning | Progressing:SwitchingOver | InProgress | Progressing",
		},
		"a failover": {
			change: func(f *facts) {
				f.Report.Snapshot.Replicas[0].Local.Role = ag.RoleResolving
				f.Report.Authority.Operation = &ag.Operation{
					Kind:   ag.OperationFailover,
					Phase:  ag.PhaseFencing,
					Target: "shop-1",
				}
			},
			want: "FailingOver warning | Progressing:FailingOver Degraded:NoPrimary | InProgress | Progressing",
		},
		"the primary's volume is full": {
			change: func(f *facts) { f.Report.Snapshot.Replicas[0].Manager.Volumes = fullVolume(f.Scope, "shop-0") },
			want:   "Healthy warning | Degraded:VolumeFull | InProgress | Degraded",
		},
		"a secondary's volume is full": {
			change: func(f *facts) { f.Report.Snapshot.Replicas[2].Manager.Volumes = fullVolume(f.Scope, "shop-2") },
			want:   "Healthy ok | Ready Degraded:VolumeFull | InProgress | Degraded",
		},
		"paused": {
			change: func(f *facts) {
				f.Scope.Paused = true
				f.Report.Decision.Readiness = nil
			},
			want: "Paused warning | Ready | Current | Suspended",
		},
		"hibernated": {
			change: func(f *facts) {
				f.Group.Status.Hibernation = &v1alpha1.HibernationStatus{Step: v1alpha1.HibernationAsleep}
			},
			want: "|  | Current | Suspended",
		},
		"paused with a change": {
			change: func(f *facts) {
				f.Scope.Paused = true
				f.Scope.Outdated = []string{"shop-0"}
			},
			want: "Paused warning | Ready | InProgress | Suspended",
		},
		"paused without a pod": {
			change: func(f *facts) { losePod(f); f.Scope.Paused = true },
			want:   "Paused warning | Ready Degraded:ReplicasMissing | InProgress | Degraded",
		},
		"being restored": {
			change: restoring(v1alpha1.ReasonRestoringServer),
			want:   "Restoring warning | Progressing:RestoringServer | InProgress | Progressing",
		},
		"its store is not read": {
			change: restoring(v1alpha1.ReasonServerRestoreBlocked),
			want:   "Pending warning | Degraded:ServerRestoreBlocked | InProgress | Degraded",
		},
		"a standby": {change: restoring(v1alpha1.ReasonStandby), want: "| Ready | Current | Healthy"},
		"a standby is behind": {
			change: restoring(v1alpha1.ReasonStandbyBehind),
			want:   "| Degraded:StandbyBehind | InProgress | Degraded",
		},
		"a standby lacks a database": {
			change: func(f *facts) { restoring(v1alpha1.ReasonStandby)(f); f.Group.Status.Restore.TotalDatabases = 1 },
			want:   "| Degraded:StandbyBehind | InProgress | Degraded",
		},
		"a standby cuts over": {
			change: restoring(v1alpha1.ReasonCuttingOver),
			want:   "| Progressing:CuttingOver | InProgress | Progressing",
		},
		"closed for a cutover": {
			change: func(f *facts) {
				f.Group.Annotations = map[string]string{v1alpha1.AnnotationClosed: `{"id":"c"}`}
				f.MissingRoute = &status.CutOff{Verdict: *status.NotRouted("shop-rw", "shop-0", "it selects no pod")}
			},
			want: "|  | InProgress | Suspended",
		},
		"its archive is old": {
			change: restoring(v1alpha1.ReasonNewerArchive),
			want:   "Pending warning | Degraded:NewerArchive | Failed | Degraded",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := healthyGroup()
			c.change(f)

			if got := groupSays(t, f); !strings.HasSuffix(got, c.want) {
				t.Errorf("\n got: %s\nwant: %s", got, c.want)
			}
		})
	}
}

// The steps share one status, because a condition that is left over from an earlier step would make a tool wait.
func TestTheLifeOfAGroup(t *testing.T) {
	t.Parallel()

	var conditions []metav1.Condition
	for i, step := range []struct {
		change func(*facts)
		want   string
	}{
		{change: notCreated, want: "InProgress | Progressing"},
		// the first synchronization is no failure
		{change: fallBehind, want: "Ready Progressing:Initializing | InProgress | Progressing"},
		{change: func(*facts) {}, want: "Current | Healthy"},
		{change: fallBehind, want: "InProgress | Degraded"},
		{change: block, want: "Failed | Degraded"},
		{
			change: func(f *facts) { f.Report.Snapshot.Replicas[0].Manager.Volumes = fullVolume(f.Scope, "shop-0") },
			want:   "InProgress | Degraded",
		},
		{change: func(*facts) {}, want: "Ready | Current | Healthy"},
	} {
		f := healthyGroup()
		f.Group.Status.Conditions = conditions
		step.change(f)

		if got := groupSays(t, f); !strings.HasSuffix(got, step.want) {
			t.Errorf("step %d: %s, want %s", i, got, step.want)
		}

		conditions = f.Group.Status.Conditions
	}
}

func TestToolsWaitForAChangedSpecAndForDoubtfulWrites(t *testing.T) {
	t.Parallel()
	f := healthyGroup()
	groupSays(t, f)

	changed := f.Group.DeepCopy()
	changed.Generation++
	if got, want := toolsSay(t, "SQLServerAvailabilityGroup", changed), " | InProgress | Progressing"; got != want {
		t.Errorf("a changed spec: %s, want %s", got, want)
	}

	status.MarkWritesUncertain(&f.Group.Status, ag.Writes{State: ag.WritesSlow, Why: "a commit waits"}, f.Now)

	if got, want := toolsSay(t, "SQLServerAvailabilityGroup", f.Group),
		"Degraded:CommitsSlow | InProgress | Degraded"; got != want {
		t.Errorf("doubtful writes: %s, want %s", got, want)
	}
}

func TestToolsAgreeWithStatusOnAnInstance(t *testing.T) {
	t.Parallel()
	type facts = status.InstanceFacts

	for name, c := range map[string]struct {
		change func(*facts)
		want   string
	}{
		"starting": {
			change: func(f *facts) {
				f.Version = ""
				f.Scope.Pods = nil
			},
			want: "Starting | Progressing:Starting | InProgress | Progressing",
		},
		"running": {change: func(*facts) {}, want: "Running | Ready | Current | Healthy"},
		"down": {
			change: func(f *facts) { f.Scope.Pods = nil },
			want:   "Starting | Degraded:Starting | InProgress | Degraded",
		},
		"being replaced": {
			change: func(f *facts) {
				f.Scope.Pods = nil
				f.Scope.Outdated = []string{"solo-0"}
			},
			want: "Starting | Progressing:RolloutInProgress | InProgress | Progressing",
		},
		"its new pod is fenced": {
			change: func(f *facts) {
				f.Scope.Pods["solo-0"].Status.Conditions = nil
				f.Instance.Annotations = map[string]string{v1alpha1.AnnotationFenced: `[{"replica":"solo-0"}]`}
				meta.SetStatusCondition(&f.Instance.Status.Conditions, metav1.Condition{
					Type:   v1alpha1.ConditionRollingChange,
					Status: metav1.ConditionTrue,
					Reason: v1alpha1.ReasonRolloutInProgress,
				})
			},
			want: "Starting | Degraded:Starting | InProgress | Degraded",
		},
		"its certificates are rotated": {
			change: func(f *facts) { f.Instance.Status.LastRequest = runningRotation() },
			want:   "Running | Ready Progressing:RotatingCertificates | InProgress | Progressing",
		},
		"its password is rotated": {
			change: func(f *facts) { f.Instance.Status.PasswordRotation = &v1alpha1.PasswordRotationStatus{} },
			want:   "Running | Ready Progressing:RotatingPassword | InProgress | Progressing",
		},
		"a restart waits for its window": {
			change: func(f *facts) {
				f.Scope.Outdated = []string{"solo-0"}
				f.Scope.Window.Scheduled = "not applied yet"
			},
			want: "Running | Ready | Current | Healthy",
		},
		"its PVC is being deleted": {
			change: func(f *facts) {
				f.Scope.AddProblem(scope.NewProblem(v1alpha1.ReasonVolumeLost, "being deleted"))
			},
			want: "Running | Ready Degraded:VolumeLost | InProgress | Degraded",
		},
		"its volume is full": {
			change: func(f *facts) { f.Manager.Volumes = fullVolume(f.Scope, "solo-0") },
			want:   "Running | Degraded:VolumeFull | InProgress | Degraded",
		},
		"it does not start": {
			change: func(f *facts) {
				f.Scope.Pods = nil
				f.Scope.AddProblem(scope.NewProblem(v1alpha1.ReasonServerDoesNotStart, "it ends"))
			},
			want: "Failed | Degraded:ServerDoesNotStart | Failed | Degraded",
		},
	} {
		i := &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Name: "solo", Namespace: "sales", Generation: 1}}
		f := facts{Instance: i, Scope: scope.New(desired.For(i), i), Version: "16.0.1", Now: statustest.Now}
		f.Scope.Pods["solo-0"] = healthyGroup().Scope.Pods["shop-0"]
		c.change(&f)
		f.Fill(&i.Status)

		d := screen.BuildInstance(screen.InstanceInput{Instance: i, CommonInput: screen.CommonInput{Now: f.Now}})
		if got := d.Phase + " | " + toolsSay(t, "SQLServerInstance", i); got != c.want {
			t.Errorf("%s:\n got: %s\nwant: %s", name, got, c.want)
		}

		if pending := f.Scope.Window.Scheduled; pending != "" {
			fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(i)
			must(t, err)
			u := &unstructured.Unstructured{Object: fields}
			u.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("SQLServerInstance"))

			if _, message, err := gitops.Argo(t, u); message != pending ||
				meta.FindStatusCondition(i.Status.Conditions, v1alpha1.ConditionProgressing).Message != pending {
				t.Errorf("the change looks applied: %s, %v, %+v", message, err, i.Status.Conditions)
			}
		}
	}
}
