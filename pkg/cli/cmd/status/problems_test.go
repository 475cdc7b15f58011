package status

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis/findingtest"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/check"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

// badReasons has each state of a condition that is a problem, with its reasons.
var badReasons = map[string]string{
	"Available=False": "NoPrimary CommitsBlocked ServiceLeadsElsewhere ClosedForCutover NodeNotReady " +
		"Moving ServerNameMismatch LoginFailed",
	"Available=Unknown":               "CommitsSlow",
	"BackupsHealthy=False":            "BackupsMissing BackupsFailing BackupConflict RestoreUnproven ManagerTooOld",
	"BootstrapFailed=True":            "BootstrapAttemptsUsedUp ReplicaNotJoined",
	"CertificatesCurrent=False":       "CertificateExpires CertificateRotationFailed",
	"ConfigurationCommitPending=True": "ConfigurationCommitPending",
	"Configured=False": "SecretMissing SecretKeyMissing WeakPassword ImagePullFailed Unschedulable " +
		"ServerDoesNotStart InvalidSpec InvalidAnnotation " +
		"ContainerConfigError VolumePending NameTaken PreviousPodEndNotProven CertificateFailed ControllerError " +
		"ServerHindered VolumeLost PodRefused " +
		"ObjectMissing ScaleDownNotConfirmed ReplicasReordered FilesOutsideVolumes VolumeOfAnotherServer " +
		"VolumesRetained",
	"Configured=True": "InvisibleCharacter",
	"DatabasesJoined=False": "OnPrimaryOnly JoinNeedsConsent CopyInTheWay Removed Dropped HistoryUnknown " +
		"OnAnotherReplica Stranded Recreated InitFailed",
	"DatabasesReady=False":    "DatabasesMissing SeedingFailed InUse NoSpace",
	"DefinitionOutdated=True": "DefinitionOutdated",
	"Degraded=True":           "NoPrimary ReplicasMissing ReplicasBehind VolumeFull Starting",
	"FailoverBlocked=True": "NoSafeCandidate NotEnoughAnswers OldPrimaryNotFenced AllCandidatesUnsynchronized " +
		"AutomaticFailoverOff WriteLeaseUnusable",
	"FailoverReady=False":        "NoSafeCandidate InvalidAnnotation",
	"ImageReady=False":           "ImagePullFailed Downgrade NotSQLServer EditionNotInVersion",
	"LogsBackedUp=False":         "LogBackupMissing",
	"MonitoringLoginReady=False": "MonitoringLoginBlocked",
	"MonitoringLoginReady=True":  "InvisibleCharacter",
	"DirectoryConfigured=False":  "KeytabUnusable",
	"SidecarsReady=False":        "SidecarFailing SidecarStopsRollout",
	"MoveReady=False":            "MoveBlocked",
	"PrimaryCutOffFromAPI=True":  "PrimaryCutOffFromAPI",
	"RepeatedFailovers=True":     "RepeatedFailovers",
	"RecoveryBlocked=True":       "AttemptsUsedUp VolumeLost VolumeDamaged",
	"Restored=False": "ServerRestoreBlocked NewerArchive RestoreIncomplete StandbyBehind SourceSilent " +
		"ArchiveExists ArchiveInUse SeveralArchives",
	"RollingChange=True": "RolloutWaits ScalingWaits DrainWaits",
	"ServerObjectsInSync=False": "LoginsDiffer SourceIncomplete ManagerLoginFailed ManagerOutdated JobsDiffer " +
		"LoginChangeLost BackupJobsIdle CopyingFailed",
	"SettingsIgnored=True":       "SettingsIgnored",
	"StoragePressure=True":       "VolumeFilling GrowthLimitReached DatabaseNearLimit",
	"StorageResizing=False":      "ExpansionUnsupported",
	"Encrypted=False":            "RecoveryKeyNotSaved EncryptionBlocked",
	"EncryptionKeysInSync=False": "CertificateMissing MasterKeyMayNotOpen MasterKeyPasswordMissing",
	"UsersHaveLogins=False":      "OrphanedUsers",

	"ServiceAccountRecreated=True": "ServiceAccountRecreated",
}

// notInBadReasons has the other conditions and reasons of the API, by why they are not there.
var notInBadReasons = map[string]string{
	"derived from other conditions": "Ready Healthy Progressing Reconciling Stalled ProblemFound ObjectProblemFound " +
		"RebuildBlocked",
	"a note in the row on backups": "DatabasesBackedUp FullBackupMissing BackupsUnknown FirstBackupPending",
	"in order, or in progress": "AllGood AsExpected Initializing NotInitialized NotBlocked Joining Paused " +
		"ResizeInProgress ResizeComplete RolloutInProgress " +
		"RolloutComplete RotatingPassword RotatingCertificates CheckingImage NodeDraining ScalingInProgress " +
		"RestoringServer SidecarsRunning SidecarsStarting " +
		"RestoreSkipped NothingToRestore ServerRestored Standby CuttingOver " +
		"SwitchingOver FailingOver NotChecked RestartScheduled Encrypting RebuildingReplica",
	"only stored by release 0.8.0":    "StartedEmpty",
	"of status.refusedStatements":     "StatementRefused",
	"of a replica's message":          "CertificateRejected",
	"of status.refusedRequests":       "APIRequestRefused",
	"of status.blocks":                "AsynchronousPrimary ModeChangeWaits OneDatabaseOnly",
	"of a hibernation":                "HibernationWaits Hibernating Hibernated Waking Awake",
	"of a request":                    "ReplicaFenced BackupsNotManaged BackupFailed RotationRefused",
	"repeats Available, for an alert": "CutoverUnfinished",
	"of a database or a login": "WaitingForSchema " +
		"Conflict ServerUnavailable LoginInProgress WaitingForDatabase PasswordDiffers " +
		"Renamed RoleRefused StatementFailed InitBlocked " +
		"InitFailed WaitingForUpload Importing ImportBlocked ImportFailed Following ImportGap ImportNeedsCertificate " +
		"RestoreStalled WaitingForLastBackup NotFollowing LoginRefused SecretRefused PasswordNotText " +
		"DatabaseUnsafe Replacing Restoring RestoreBlocked RestoreFailed DatabaseExists DatabaseUnusable " +
		"DatabaseOffline DatabaseRecovering MasterKeyReady MasterKeyBlocked",
}

func TestProblems_EachConditionAndReasonIsClassed(t *testing.T) {
	t.Parallel()

	var classed []string
	for state, names := range badReasons {
		condition, _, _ := strings.Cut(state, "=")
		classed = append(classed, strings.Fields(condition+" "+names)...)
	}

	for _, names := range notInBadReasons {
		classed = append(classed, strings.Fields(names)...)
	}

	files, err := filepath.Glob("../../../../api/v1alpha1/*.go")
	if err != nil {
		t.Fatal(err)
	}

	constant := regexp.MustCompile(`(?m)^(?:const |\t)(?:Condition|Reason)\w+\s*= "(\w+)"`)
	found := 0
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}

		for _, m := range constant.FindAllStringSubmatch(string(text), -1) {
			if found++; !slices.Contains(classed, m[1]) {
				t.Errorf("add %s to badReasons or to notInBadReasons, and see that the diagnosis agrees", m[1])
			}
		}
	}

	if found < len(badReasons) {
		t.Errorf("found only %d constants", found)
	}
}

// managersForbidden is a cluster whose instance managers may not be asked.
type managersForbidden struct {
	status.Source
	cluster.Asker
}

func (managersForbidden) Clock() clock.WithTicker { return clock.RealClock{} }

func (managersForbidden) Report(context.Context, string, string) (managerapi.Report, error) {
	return managerapi.Report{}, cluster.ErrManagersForbidden
}

// bothKinds returns a healthy group and a running instance.
func bothKinds() []server.View {
	g, _ := group()
	return []server.View{{Group: g}, {Instance: instances()["instance-running"].Instance}}
}

// shown returns what each screen says of a server.
func shown(t *testing.T, v server.View, more ...client.Object) map[string]string {
	t.Helper()
	return shownThrough(t, interceptor.Funcs{}, v, more...)
}

func shownThrough(t *testing.T, calls interceptor.Funcs, v server.View, more ...client.Object) map[string]string {
	t.Helper()

	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}

	findingtest.Complete(v.Object())
	diagnosis.Store(v, now)
	objects := fake.NewClientBuilder().WithScheme(scheme).
		WithObjectTracker(clienttesting.NewObjectTracker(scheme, nil)).
		WithObjects(append(more, v.Object())...).
		WithInterceptorFuncs(calls).Build()
	c := &status.Collector{
		Client:    objects,
		Source:    managersForbidden{},
		Asker:     managersForbidden{},
		Namespace: "prod",
		Self:      program,
	}

	seen, err := c.ReadSnapshot(t.Context(), v.Meta().Name)
	if err != nil {
		t.Fatal(err)
	}

	s, _, out, warnings := iostreams.Test()
	if o := (textOptions{Now: now, Self: program}); seen.Group != nil {
		writeGroupText(out, s, *seen.Group, o)
	} else {
		writeInstanceText(out, s, *seen.Instance, o)
	}

	all := map[string]string{"status": out.String(), "dashboard": pageText(t, seen)}
	doc, err := c.List(t.Context(), false)
	if out.Reset(); err == nil {
		err = (&listScreen{options: &Options{Streams: s, Output: ui.NewOutput()}, doc: doc}).writeText(out)
	}

	if err != nil {
		t.Fatal(err)
	}

	all["list"] = out.String() + warnings.String()
	ch := check.Checker{
		Client: objects,
		Self:   program,
		Server: func(context.Context) (check.APIServerInfo, error) { return check.APIServerInfo{}, nil },
	}
	for _, r := range ch.Installed(t.Context(), "prod", "") {
		if r.Status == check.Warn && r.Code != "" && r.Code != check.CodeCannotCheck {
			all["check"] += r.Message + "\n"
		}

		if r.Status == check.Fail && r.Name == "verdict" {
			all["check fails"] = r.Message
		}
	}

	if x := meta.FindStatusCondition(v.Status().Conditions, v1alpha1.ConditionProblemFound); x != nil {
		all["kubectl get"] = x.Message
	}

	return all
}

// titleOf returns the words with which a verdict names a reason.
func titleOf(reason string) string {
	return diagnosis.Cause{Findings: []diagnosis.Finding{{Reason: reason}}}.Title()
}

func wantOn(t *testing.T, all map[string]string, text string, screens ...string) {
	t.Helper()

	for _, screen := range screens {
		if !strings.Contains(all[screen], text) {
			t.Errorf("%s lacks %q:\n%s", screen, text, all[screen])
		}
	}
}

func TestProblems_AllScreensNameEachBadReason(t *testing.T) {
	t.Parallel()

	for state, names := range badReasons {
		condition, value, _ := strings.Cut(state, "=")
		for reason := range strings.FieldsSeq(names) {
			for _, v := range bothKinds() {
				if condition == v1alpha1.ConditionFailoverReady && v.Instance != nil {
					continue // a single server never has a successor
				}

				t.Run(fmt.Sprint(v.Meta().Name, " ", state, " ", reason), func(t *testing.T) {
					const message = "what the operator has found"
					meta.SetStatusCondition(v.StatusFields().Conditions, metav1.Condition{
						Type:    condition,
						Status:  metav1.ConditionStatus(value),
						Reason:  reason,
						Message: message,
					})

					name := reason
					if condition == v1alpha1.ConditionFailoverReady {
						name = "NotFailoverReady"

						for i := range v.Group.Status.ReplicaStatuses {
							v.Group.Status.ReplicaStatuses[i].FailoverReady, v.Group.Status.ReplicaStatuses[i].FailoverRefusal = false, message
						}
					}

					all := shown(t, v)
					wantOn(t, all, message, "status", "dashboard", "check")

					// A reason without a runbook is listed as the more general one of its condition.
					listed := all["kubectl get"]
					if listed != name && (reasons.Code(name) != "" || reasons.Code(listed) == "") {
						t.Errorf("kubectl get has %q, want %s", listed, name)
					}

					if condition == v1alpha1.ConditionBackupsHealthy {
						wantOn(t, all, "backups are at risk", "list")
					} else {
						wantOn(t, all, titleOf(listed), "list")
					}

					for _, screen := range []string{"status", "list"} {
						mark := "! prod/"
						if strings.Contains(all[screen], "Writes down") {
							mark = "✖ prod/"
						}

						all[screen] = strings.Join(strings.Fields(all[screen]), " ")
						wantOn(t, all, mark, screen)
					}
				})
			}
		}
	}
}

func TestProblems_NoneWhileAllIsWell(t *testing.T) {
	t.Parallel()

	for _, v := range bothKinds() {
		for _, c := range []metav1.Condition{
			{Type: v1alpha1.ConditionProblemFound, Status: metav1.ConditionTrue, Message: "solved by now"},
			{
				Type:   v1alpha1.ConditionRollingChange,
				Status: metav1.ConditionTrue,
				Reason: v1alpha1.ReasonRolloutInProgress,
			},
			{
				Type:   v1alpha1.ConditionStorageResizing,
				Status: metav1.ConditionFalse,
				Reason: v1alpha1.ReasonResizeComplete,
			},
			{Type: v1alpha1.ConditionDatabasesJoined, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonJoining},
		} {
			meta.SetStatusCondition(v.StatusFields().Conditions, c)
		}

		if all := shown(t, v); all["kubectl get"] != "" || strings.Contains(all["status"], "Cause") {
			t.Errorf("got %v", all)
		}
	}
}

func TestProblems_DifferentBuilds(t *testing.T) {
	t.Parallel()
	g, _ := group()
	g.Status.ReplicaStatuses[1].Version = "16.0.1.1"
	meta.SetStatusCondition(&g.Status.Conditions, metav1.Condition{
		Type:   v1alpha1.ConditionRollingChange,
		Status: metav1.ConditionFalse,
	})
	all := shown(t, server.Of(g))
	wantOn(t, all, "sales-1 runs 16.0.1.1", "status", "dashboard", "check")
	wantOn(t, all, "DifferentBuilds", "kubectl get")
	wantOn(t, all, titleOf("DifferentBuilds"), "list")
}

func TestProblems_OfACheck(t *testing.T) {
	t.Parallel()

	const reason = "ServicePrincipalMissing"

	g, _ := group()
	diagnosis.ReportCheck(server.Of(g), reason, diagnosis.New("", 0, "the keytab is foreign"))

	all := shown(t, server.Of(g))
	wantOn(t, all, "keytab is foreign", "status", "dashboard", "check")
	wantOn(t, all, reason, "kubectl get")
	wantOn(t, all, titleOf(reason), "list")
}

func TestProblems_OfADeclaredDatabase(t *testing.T) {
	t.Parallel()

	for _, v := range bothKinds() {
		d := &v1alpha1.SQLServerDatabase{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "shop"}}
		d.Spec.ServerRef.Name = v.Meta().Name
		d.Status.Conditions = []metav1.Condition{{
			Type:    v1alpha1.ConditionDegraded,
			Status:  metav1.ConditionTrue,
			Reason:  v1alpha1.ReasonInitFailed,
			Message: "line 3",
		}}
		all := shown(t, v, d)
		wantOn(t, all, "database shop: line 3", "status", "dashboard", "check")
		wantOn(t, all, titleOf(v1alpha1.ReasonInitFailed), "list")
		wantOn(t, all, "1 problem", "status", "dashboard")
	}
}

func TestProblems_ADatabaseThatCannotBeOpened(t *testing.T) {
	t.Parallel()

	for state, reason := range map[string]string{
		"SUSPECT":    v1alpha1.ReasonDatabaseUnusable,
		"RECOVERING": v1alpha1.ReasonDatabaseRecovering,
		"OFFLINE":    v1alpha1.ReasonDatabaseOffline,
	} {
		both := bothKinds()
		list := []v1alpha1.UnavailableDatabase{{Name: "shop", State: state, Reason: reason}}

		both[0].Group.Status.UnavailableDatabases = list
		both[1].Instance.Status.UnavailableDatabases = list
		for _, v := range both {
			all := shown(t, v)
			wantOn(t, all, "database shop is "+state, "status", "dashboard", "check")
			wantOn(t, all, reason, "kubectl get")
			wantOn(t, all, titleOf(reason), "list")

			if first, _, _ := strings.Cut(all["status"], "\n"); strings.Contains(first,
				"(shop)") == (state == "OFFLINE") {
				t.Errorf("%s: the verdict is %q", state, first)
			}
		}

		if d := buildInstanceFixture(status.InstanceInput{
			Instance: both[1].Instance,
		}); (d.ExitCode == 8) == (state == "OFFLINE") {
			t.Errorf("%s: exit code %d", state, d.ExitCode)
		}
	}
}

func TestReleased_AllClearsThatWereWrong(t *testing.T) {
	t.Parallel()
	released.Check(t, "problems", func(t *testing.T, r *released.Release) {
		v := bothKinds()[1]
		s := &v.Instance.Status
		s.Conditions = []metav1.Condition{{
			Type:    v1alpha1.ConditionConfigured,
			Status:  metav1.ConditionFalse,
			Reason:  v1alpha1.ReasonWeakPassword,
			Message: "too short",
		}}

		if strings.Contains(shown(t, v)["check"], "too short") {
			r.Broken("check passes beside a problem", "it warns")
		}

		s.UnavailableDatabases = []v1alpha1.UnavailableDatabase{{Reason: v1alpha1.ReasonDatabaseUnusable}}

		if buildInstanceFixture(status.InstanceInput{Instance: v.Instance}).ExitCode != 0 {
			r.Broken("status exits with 0 beside a SUSPECT database", "it does not")
		}

		s.UnavailableDatabases[0].Reason = v1alpha1.ReasonDatabaseRecovering

		if buildInstanceFixture(status.InstanceInput{Instance: v.Instance}).ExitCode != 0 {
			r.Broken("status exits with 0 beside a recovering database", "it does not")
		}

		if buildInstanceFixture(status.InstanceInput{Instance: instanceWithFullLog()}).ExitCode != 0 {
			r.Broken("status exits with 0 beside a full transaction log", "it does not")
		}

		readOnly := bothKinds()[1]
		reportOfOrders(readOnly, reasons.NoWritableDatabase)

		if buildInstanceFixture(status.InstanceInput{Instance: readOnly.Instance}).ExitCode != 0 {
			r.Broken("status exits with 0 while no database can be written", "it does not")
		}

		fenced := fencedInstance()
		if buildInstanceFixture(status.InstanceInput{Instance: fenced}).Level == status.LevelBad {
			r.Broken("a fenced instance has the level warning", "it has the level error")
		}

		if shown(t, server.Of(fenced))["check fails"] != "" {
			r.Broken("check only warns of a fault that stops writes", "it fails")
		}
	})
}

func instanceWithFullLog() *v1alpha1.SQLServerInstance {
	const message = "the transaction log of shop is full"

	state := runningInstanceState()
	state.setCondition(v1alpha1.ConditionBackupsHealthy, metav1.ConditionFalse, v1alpha1.ReasonBackupsFailing)

	s := &state.Instance.Status
	s.Backup = &v1alpha1.BackupStatus{
		Problems: []v1alpha1.BackupProblem{{Reason: backup.ReasonLogFull, Message: message}},
	}
	diagnosis.Report(&s.Diagnosis, diagnosis.InBackups(s.Backup.Problems[0]),
		diagnosis.OfBackupProblem(server.Of(state.Instance), "",
			backup.Problem{Reason: backup.ReasonLogFull, Message: message}))

	return state.Instance
}

func fencedInstance() *v1alpha1.SQLServerInstance {
	state := runningInstanceState()
	state.Meta().Annotations = map[string]string{v1alpha1.AnnotationFenced: `[{"replica":"` + state.firstPod() + `"}]`}
	state.setCondition(v1alpha1.ConditionAvailable, metav1.ConditionFalse, v1alpha1.ReasonReplicaFenced)
	state.setPhase(v1alpha1.PhaseDegraded, "it is fenced")

	return state.Instance
}

func TestADamagedCopyIsNeverShownOrCountedAsSynchronized(t *testing.T) {
	t.Parallel()

	for name, damage := range map[string]func(*status.Input){
		"in the report of its replica": func(in *status.Input) {
			report := in.Reports["sales-2"]
			report.Copies = in.Reports["sales-0"].CopiesOf("sales-2")
			report.Copies[0].State = string(ag.DatabaseSuspect)
			in.Reports["sales-2"] = report
		},
		"only in a finding of the operator": func(in *status.Input) {
			finding := diagnosis.New(v1alpha1.ReasonVolumeDamaged, diagnosis.ReplicaOut, "it is SUSPECT").Of("sales-2")
			diagnosis.SetCondition(&in.Group.Status.Conditions, &in.Group.Status.Diagnosis, metav1.Condition{
				Type:   v1alpha1.ConditionRecoveryBlocked,
				Status: metav1.ConditionTrue,
				Reason: finding.Reason,
			}, finding)
		},
	} {
		in := screens()["healthy"]
		damage(&in)

		d := buildFixture(in)
		if d.Replicas[2].State != "damaged" || d.Replicas[1].State != "synchronized" {
			t.Errorf("%s: the replicas are %+v", name, d.Replicas)
		}

		if d.DatabasesInStep >= d.DatabasesTotal {
			t.Errorf("%s: all %d databases count as synchronized", name, d.DatabasesTotal)
		}
	}
}

func TestVerdict_PromisesNoLimitForTheRecoveryOfANewPrimary(t *testing.T) {
	t.Parallel()

	for phase, limited := range map[ag.OperationPhase]bool{ag.PhasePromoting: true, ag.PhasePublishing: false} {
		d := status.Document{
			Operation:  &status.Operation{Phase: string(phase), Started: &now, Deadline: &now},
			Assessment: status.Assessment{Phase: string(v1alpha1.PhaseSwitchingOver)},
		}
		if got := d.FirstLine(now, true).Text(); strings.Contains(got, "at most") != limited {
			t.Errorf("%s: %s", phase, got)
		}
	}
}

// A degraded login or database is a problem. A screen that could not read them must not look as if there were none.
func TestProblems_AllScreensSayThatTheyCouldNotListDatabasesAndLogins(t *testing.T) {
	t.Parallel()

	for want, err := range map[string]error{
		"no response in time":              context.DeadlineExceeded,
		"you are not allowed to list them": apierrors.NewForbidden(schema.GroupResource{}, "", nil),
		"":                                 &meta.NoKindMatchError{}, // an older operator has none
	} {
		fails := interceptor.Funcs{
			List: func(
				ctx context.Context,
				c client.WithWatch,
				list client.ObjectList,
				opts ...client.ListOption,
			) error {
				switch list.(type) {
				case *v1alpha1.SQLServerDatabaseList, *v1alpha1.SQLServerLoginList:
					return err
				}

				return c.List(ctx, list, opts...)
			},
		}
		for _, v := range bothKinds() {
			all := shownThrough(t, fails, v)
			for _, screen := range []string{"status", "list"} {
				for _, source := range []string{"declared databases: ", "declared logins: "} {
					if says := strings.Contains(all[screen], source+want); says != (want != "") {
						t.Errorf("after %v, %s names %q: %t\n%s", err, screen, source, says, all[screen])
					}
				}
			}
		}
	}
}

func TestProblems_OnlyADamagedDatabaseWithBackupsGetsTheRestore(t *testing.T) {
	t.Parallel()

	managed := &v1alpha1.BackupSpec{Store: &v1alpha1.StoreSpec{S3: &v1alpha1.S3StoreSpec{Bucket: "backups"}}}
	for _, test := range []struct {
		state   string
		backups *v1alpha1.BackupSpec
		want    bool
	}{
		{state: "SUSPECT", backups: managed, want: true},
		{state: "RECOVERY_PENDING", backups: managed, want: true},
		{state: "EMERGENCY", backups: managed},
		{state: "SUSPECT"},
	} {
		both := bothKinds()
		list := []v1alpha1.UnavailableDatabase{
			{Name: "shop", State: test.state, Reason: v1alpha1.ReasonDatabaseUnusable},
		}

		both[0].Group.Status.UnavailableDatabases = list
		both[1].Instance.Status.UnavailableDatabases = list
		for _, v := range both {
			v.ServerSpec().Backup = test.backups
			screen := shown(t, v)["status"]
			if strings.Contains(screen, "--database shop -n prod --replace") != test.want {
				t.Errorf("%+v:\n%s", test, screen)
			}
		}
	}
}
