package cli_test

import (
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

// verbClaim is the last line of a changing verb, what proves it, and how to bring the verb there.
type verbClaim struct {
	command string
	// claim is a part of the last line. proof is the reading on which it rests, besides the verb's own change.
	claim, proof string

	// object is what the verb writes, as RESOURCE/NAME. It is the group sales if it is empty.
	object string
	// group changes the group sales, and prepare adds other objects.
	group   []verbtest.GroupEdit
	prepare func(*testing.T, *clitest.API)
	// begin and end add to what beginWork and endWork report.
	begin, end operatorStep
	// beforeRead changes other objects, each time before the verb reads the one that it has written.
	beforeRead func(*testing.T, *clitest.API)

	// creates is true if the object is new. Its deletion leaves no trace of who has deleted it.
	creates bool
	// readsOnce is true if the verb does not wait, so that there is no halfway.
	readsOnce bool
	// outlivesRequest is true if the operator finishes work that it has begun, also without the request.
	outlivesRequest bool
	// ownExitCode is set if the verb reports the end of its work in its own words, with this code.
	ownExitCode exit.Code
}

type salesGroup = v1alpha1.SQLServerAvailabilityGroup

// verbsWithoutUndoCase says for each other changing verb what it claims, and why it is not in verbClaims.
func verbsWithoutUndoCase() map[string]string {
	const installs = "it changes no server. Its last line rests on the Deployment and the CRDs, which it reads itself"

	return map[string]string{
		"install":         installs,
		"upgrade":         installs,
		"uninstall":       installs,
		"sql":             "it prints the server's own answer",
		"login import":    "it writes with T-SQL, and reports the server's answer to each statement",
		"database drop":   "it drops with T-SQL, and reports the server's answer. The plan warns if Git has the object",
		"backup delete":   "it writes to the backup store, and counts the deletions that the store has confirmed",
		"backup download": "it writes only local files",
		"backup key":      "--saved records the user's word, and claims only the confirmed write",
		"restore": "it needs an instance manager for its plan. The claim is the operator's report of the restored " +
			"database, and a removed object or restoreFrom ends it as canceled",
		"database import": "it needs an instance manager or a store for its plan, and ends as restore does",
	}
}

func verbClaims() []verbClaim {
	return slices.Concat(claimsOfSpecs(), claimsOfStates(), claimsOfRequests(), claimsOfBackups(), claimsOfObjects())
}

func claimsOfSpecs() []verbClaim {
	return []verbClaim{
		{
			command: "resize sales --cpu 20m",
			claim:   "sales resized: cpu 20m",
			proof:   "the rollout has ended, and each pod has the resources; without the pods, the line says so",
		},
		{
			command: "resize sales --storage 20Gi",
			claim:   "sales resized",
			proof:   "the status and each PVC have the capacity; without the PVCs, the line says so",
		},
		{
			command: "resize reports --memory 4Gi --confirm=reports",
			claim:   "reports resized",
			proof:   "the instance runs, and its pod has the resources",
			object:  "sqlserverinstances/reports",
			prepare: adding(verbtest.ReportsInstance()),
		},
		{
			command:   "resize sales --memory 4Gi",
			claim:     "when it wakes",
			proof:     "it claims only the spec",
			group:     []verbtest.GroupEdit{verbtest.Hibernated},
			readsOnce: true,
		},
		{
			command:   "resize sales --cpu 30m --wait=false",
			claim:     "accepted",
			proof:     "the operator has observed the generation",
			begin:     endWork,
			readsOnce: true,
		},
		{
			command: "patch sales --image mssql:new",
			claim:   "sales patched",
			proof:   "the operator has accepted the image, and its rollout has ended",
			end:     onGroup(func(g *salesGroup) { g.Status.Image = &v1alpha1.ImageStatus{Accepted: g.Spec.Image} }),
		},
		{
			command: "scale sales --replicas 4",
			claim:   "scaled to 4 replicas, all caught up",
			proof:   "the operator has read from each server that it is synchronized",
			end:     onGroup(verbtest.WithFourthReplica),
		},
		{
			command:     "create ag fresh --accept-eula",
			claim:       "fresh is healthy",
			proof:       "the phase, which the operator derives from the servers",
			object:      verbtest.GroupResource + "/fresh",
			ownExitCode: exit.NotFound,
		},
		{
			command:     "create instance fresh --accept-eula",
			claim:       "fresh is running",
			proof:       "the phase, which the operator derives from the pod",
			object:      "sqlserverinstances/fresh",
			ownExitCode: exit.NotFound,
		},
	}
}

func claimsOfStates() []verbClaim {
	const phaseProof = "the operator has written the phase"

	paused := []verbtest.GroupEdit{verbtest.Paused}
	serves := func(g *salesGroup) {
		g.Status.Hibernation = nil
		setCondition(g, v1alpha1.ConditionAvailable, metav1.ConditionTrue, "")
	}
	closed := func(g *salesGroup) {
		closure := v1alpha1.Closure{ID: "c1", Stage: v1alpha1.ClosureHandedOver}
		g.Annotations = map[string]string{v1alpha1.AnnotationClosed: closure.String()}
	}

	return []verbClaim{
		{command: "pause sales", claim: "sales paused", proof: phaseProof},
		{command: "resume sales", claim: "sales resumed", proof: phaseProof, group: paused},
		{
			command: "fence on sales sales-2",
			claim:   "SQL Server no longer responds",
			proof:   "the replica's state is fenced, and its pod is not ready",
		},
		{
			command: "fence off sales sales-2",
			claim:   "sales-2 is back",
			proof:   "the operator has read from the server that it is synchronized",
			group:   []verbtest.GroupEdit{verbtest.WithFencedSecondary},
		},
		{
			command: "fence off sales sales-7",
			claim:   "sales-7 unfenced",
			proof:   "it claims only the annotation",
			group: []verbtest.GroupEdit{func(g *salesGroup) {
				g.Annotations = map[string]string{v1alpha1.AnnotationFenced: `[{"replica":"sales-7"}]`}
			}},
			readsOnce: true,
		},
		{
			command: "reinit sales sales-2 --confirm=sales-2",
			claim:   "sales-2 reinitialized",
			proof:   "the PVC has a new UID, and the replica is synchronized on it",
			prepare: func(t *testing.T, a *clitest.API) {
				verbtest.AddVolumesAndPod(t, a, verbtest.Sales(), "sales-2", "old")
			},
			beforeRead: replaceDeletedVolumes,
		},
		{
			command: "hibernate sales --confirm=sales",
			claim:   "sales is hibernated",
			proof:   "the phase, which the operator sets when every server is proven to have stopped",
			end: onGroup(func(g *salesGroup) {
				if _, isRequested := v1alpha1.HibernationRequested(g.Annotations); isRequested {
					verbtest.Hibernated(g)
				}
			}),
		},
		{
			command: "wake sales",
			claim:   "sales is awake, and accepts writes",
			proof:   "the condition Available",
			group:   []verbtest.GroupEdit{verbtest.Hibernated},
			end:     onGroup(serves),
		},
		{
			command: "reopen sales --confirm=sales",
			claim:   "sales is no longer closed",
			proof:   "the condition Available",
			group:   []verbtest.GroupEdit{closed},
			end:     onGroup(serves),
		},
	}
}

func claimsOfRequests() []verbClaim {
	const answerProof = "the operator's answer to this request"

	standby := func(g *salesGroup) { *g = *verbtest.Standby() }
	restarting := verbtest.WithRequest(v1alpha1.Request{ID: "r1", Kind: v1alpha1.RequestRestart})

	return []verbClaim{
		{
			command: "failover sales",
			claim:   "sales-1 promoted",
			proof:   answerProof + ", and the primary in the status",
			end: onGroup(func(g *salesGroup) {
				if answer := g.Status.LastRequest; answer != nil {
					answer.Result = v1alpha1.RequestDone
					g.Status.PrimaryReplica = "sales-1"
					verbtest.AssignRoles(g)
				}
			}),
			outlivesRequest: true,
		},
		{
			command: "restart sales sales-2",
			claim:   "sales-2 restarted",
			proof:   answerProof + ", and the replica is synchronized again",
		},
		{
			command: "restart reports --confirm=reports",
			claim:   "reports-0 restarted",
			proof:   answerProof,
			object:  "sqlserverinstances/reports",
			prepare: adding(verbtest.ReportsInstance()),
		},
		{
			command: "cancel r1",
			claim:   "r1 has ended",
			proof:   answerProof,
			group:   []verbtest.GroupEdit{restarting},
			end: onGroup(func(g *salesGroup) {
				g.Status.LastRequest = &v1alpha1.LastRequestStatus{ID: "r1", Result: v1alpha1.RequestCancelled}
			}),
		},
		{
			command: "rotate certificates sales",
			claim:   "certificates rotated",
			proof:   answerProof,
			end:     answering("certificates rotated"),
		},
		{
			command: "cutover sales --allow-data-loss --confirm=sales",
			claim:   "sales is open",
			proof:   "the databases are recovered and have joined, and the condition Available",
			group:   []verbtest.GroupEdit{standby},
			end: onGroup(func(g *salesGroup) {
				g.Status.Restore.Standby.Opened = g.Annotations[v1alpha1.AnnotationRequest] != ""
				g.Status.Restore.Phase = v1alpha1.ServerRestoreDone
				setCondition(g, v1alpha1.ConditionAvailable, metav1.ConditionTrue, "")
			}),
		},
	}
}

func claimsOfBackups() []verbClaim {
	const answerProof = "the instance manager's result, in the answer to this request"

	backedUp := []verbtest.GroupEdit{func(g *salesGroup) {
		g.Spec.Backup = verbtest.StandbySource().Spec.Backup
		g.Status.Backup = verbtest.StandbySource().Status.Backup
	}}
	encrypted := func(g *salesGroup) {
		g.Spec.Encryption = &v1alpha1.EncryptionSpec{Databases: []string{"orders"}}
		g.Status.Encryption = &v1alpha1.EncryptionStatus{Certificate: "AA"}
		setCondition(g, v1alpha1.ConditionEncrypted, metav1.ConditionTrue, "all uses 0xAA")
	}

	return []verbClaim{
		{
			command: "backup configure sales --backup-mode DiscardLog",
			claim:   "the operator has accepted the policy",
			proof:   "the operator has observed the generation, and has not refused it",
		},
		{
			command: "backup create sales",
			claim:   "the backup has ended",
			proof:   answerProof + ". It names only the databases that the answer lists",
			group:   backedUp,
		},
		{
			command: "backup release sales --name before --confirm=before",
			claim:   "before is released",
			proof:   answerProof,
			group:   backedUp,
			end:     answering("before is released"),
		},
		{
			command: "backup test sales",
			claim:   "proven in",
			proof:   "the result of the restore test that has this request's ID",
			group:   backedUp,
			end: onGroup(func(g *salesGroup) {
				g.Status.RestoreTest = &v1alpha1.RestoreTestStatus{
					Request: g.Annotations[v1alpha1.AnnotationRestoreTest],
					Last:    &v1alpha1.RestoreTestResult{Result: v1alpha1.RestoreTestSucceeded},
				}
			}),
		},
		{
			command: "rotate encryption sales",
			claim:   "all uses 0xBB",
			proof:   "the servers report another certificate, and the condition Encrypted",
			group:   []verbtest.GroupEdit{encrypted},
			end: onGroup(func(g *salesGroup) {
				if g.Annotations[v1alpha1.AnnotationReplaceCertificate] != "" {
					g.Status.Encryption.Certificate = "BB"
					setCondition(g, v1alpha1.ConditionEncrypted, metav1.ConditionTrue, "all uses 0xBB")
				}
			}),
		},
	}
}

func claimsOfObjects() []verbClaim {
	const readyProof = "the condition Ready of this generation, which the operator reads from the server"
	const erp, web = "sqlserverdatabases/erp", "sqlserverlogins/web"

	login := &v1alpha1.SQLServerLogin{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "web"}}
	login.Spec.ServerRef.Name = "sales"

	scripted := verbtest.BusyDatabase("sales", v1alpha1.ReasonInitFailed)
	scripted.Status.Restore = nil
	scripted.Status.Init = &v1alpha1.DatabaseInitStatus{Phase: v1alpha1.InitFailed}

	following := verbtest.BusyDatabase("sales", v1alpha1.ReasonImporting)
	following.Spec.ImportFrom.Follow = true
	following.Status.Restore.Import.Request = following.Spec.ImportFrom
	following.Status.Restore.Import.LastBackup = &v1alpha1.ImportedBackup{}

	return []verbClaim{
		{command: "database add sales erp", claim: "it is ready", proof: readyProof, object: erp, creates: true},
		{command: "login add sales web", claim: "it is ready", proof: readyProof, object: web, creates: true},
		{
			command: "login add sales web --database erp --role db_owner",
			claim:   "it is ready",
			proof:   readyProof,
			object:  web,
			prepare: adding(login),
		},
		{
			command: "rotate password sales web",
			claim:   "has a new password",
			proof:   "the operator's answer to this request",
			object:  web,
			prepare: adding(login),
		},
		{
			command: "database init sales erp --again",
			claim:   "it is ready",
			proof:   "the answer to this request, and " + readyProof,
			object:  erp,
			prepare: adding(scripted),
		},
		{
			command: "database cutover sales erp",
			claim:   "it is ready",
			proof:   "the import has ended, and " + readyProof,
			object:  erp,
			prepare: adding(following),
			end: on(func(d *v1alpha1.SQLServerDatabase) {
				if answer := d.Status.LastRequest; answer != nil && answer.Result == v1alpha1.RequestDone {
					d.Status.Restore.Phase = v1alpha1.RestoreDone
				}
			}),
		},
		{
			command:   "database cancel sales erp",
			claim:     "is canceled",
			proof:     "the object is gone, which the operator allows after it has cleaned up",
			object:    erp,
			prepare:   adding(verbtest.BusyDatabase("sales", v1alpha1.ReasonImporting)),
			readsOnce: true,
		},
		{
			command:   "cancel w1",
			claim:     "w1 canceled",
			proof:     "the object is gone, which the operator allows after it has cleaned up",
			object:    erp,
			prepare:   adding(verbtest.BusyDatabase("sales", v1alpha1.ReasonRestoring)),
			readsOnce: true,
		},
	}
}

func adding(object runtime.Object) func(*testing.T, *clitest.API) {
	return func(t *testing.T, a *clitest.API) { a.Add(t, object.DeepCopyObject()) }
}

// answering gives the answer to a group's request this message, once the request is done.
func answering(message string) operatorStep {
	return onGroup(func(g *salesGroup) {
		if answer := g.Status.LastRequest; answer != nil && answer.Result == v1alpha1.RequestDone {
			answer.Message = message
		}
	})
}

func setCondition(g *salesGroup, kind string, status metav1.ConditionStatus, message string) {
	meta.SetStatusCondition(&g.Status.Conditions, metav1.Condition{
		Type:               kind,
		Status:             status,
		Message:            message,
		ObservedGeneration: g.Generation,
	})
}

// replaceDeletedVolumes creates the PVC and the pod of sales-2 again once the verb has deleted both.
func replaceDeletedVolumes(t *testing.T, a *clitest.API) {
	if a.Get("persistentvolumeclaims", "prod", "data-sales-2") == nil && a.Get("pods", "prod", "sales-2") == nil {
		verbtest.AddVolumesAndPod(t, a, verbtest.Sales(), "sales-2", "new")
	}
}
