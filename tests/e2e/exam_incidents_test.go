package e2e

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
)

// incident is one question of the exam. Its server has its name, which must be short enough to stay the prefix of a
// group's pods. Its commands have the placeholders of [player.fill].
type incident struct {
	// server is the kind that is created, with its flags.
	server string
	// hasBackups gives the server a store, whose keys are in the Secret {name}-keys.
	hasBackups bool
	// neverStarts is true if the creation itself is the incident.
	neverStarts bool
	// disturbsOthers is true if no other incident may run meanwhile.
	disturbsOthers bool
	stage          []string
	// causes are the reasons of the root causes, in the order of the screen.
	causes []string
	// hidesWrites is true if status cannot confirm the writes that work.
	hidesWrites bool
	// mend removes the causes whose first step has no command that does so.
	mend []string
}

const (
	groupOfThree = "ag --replicas 3"
	// absentImage names a registry on loopback, where nothing listens.
	absentImage = "127.0.0.1:1/mssql/server:2022-latest"

	deleteSecondaries = "kubectl delete pod {name}-1 {name}-2"
	wrongStoreKey     = `kubectl patch secret {name}-keys -p '{"stringData":{"AWS_SECRET_ACCESS_KEY":"wrong"}}'`
	rightStoreKey     = `kubectl patch secret {name}-keys -p "{\"data\":$(kubectl get secret ` + storeSecret +
		` -n ` + namespace + ` -o jsonpath={.data})}" -n ` + namespace
	awaitLogBackup = "until kubectl mssql status {name} -n " + namespace +
		" | grep -q 'restorable from'; do sleep 1; done"
	controllers = "kubectl scale deployment kubectl-mssql-controller -n mssql-system --replicas "
)

func injectFault(replica, arguments string) string {
	return `kubectl mssql sql {name} --replica ` + replica + ` -Q "EXEC mssqlsim.fault ` + arguments + `"`
}

// onVolume runs a script in the folder of a replica's data.
func onVolume(replica, script string) string {
	return "kubectl exec -n " + namespace + " " + replica + " -c " + v1alpha1.ContainerName +
		" -- /bin/sh -c 'cd " + v1alpha1.DirData + " && " + script + "'"
}

// failAtNextStart makes SQL Server exit at its start, as with a damaged master, until the file is removed.
func failAtNextStart(replica string) string {
	return onVolume(replica,
		`echo "MSSQLSIM_FATAL=Error: 823, Severity: 24. Input/output error during a read of master.mdf" > mssqlsim.env`)
}

// repairVolume undoes [failAtNextStart]. The fence keeps the next container running meanwhile.
func repairVolume(replica string) []string {
	return []string{
		"kubectl mssql fence on {name} " + replica + " --yes",
		"kubectl delete pod " + replica,
		"until " + onVolume(replica, "rm mssqlsim.env") + "; do sleep 1; done",
		"kubectl mssql fence off {name} " + replica + " --yes --wait=false",
	}
}

func incidentsOfGroups() map[string]incident {
	const suspectOrders = "@kind=N'suspect', @database=N'orders'"

	return map[string]incident{
		"no-node": {
			server: groupOfThree,
			stage:  []string{memoryPatch("900Gi")},
			causes: []string{v1alpha1.ReasonUnschedulable},
			mend:   []string{memoryPatch("2Gi")},
		},
		"quota": {
			server:         groupOfThree + " --durability Required",
			disturbsOthers: true,
			stage:          []string{"kubectl create quota {name} --hard pods=1", deleteSecondaries},
			causes:         []string{v1alpha1.ReasonInvalidSpec},
			mend:           []string{"kubectl delete quota {name}"},
		},
		"storage-quota": {
			server:         groupOfThree + " --storage 1Gi",
			disturbsOthers: true,
			stage: []string{
				"kubectl create quota {name} --hard requests.storage=3Gi",
				"until kubectl get quota {name} -n " + namespace + " -o yaml | grep -q used:; do sleep 1; done",
				mergePatch(`{"storage":{"dataVolumeSize":"2Gi"}}`),
			},
			causes: []string{v1alpha1.ReasonExpansionUnsupported},
			mend:   []string{"kubectl delete quota {name}"},
		},
		"damaged-page": {
			server:     groupOfThree,
			hasBackups: true,
			stage: []string{
				"kubectl mssql backup create {name}",
				injectFault("{name}-0", "@kind=N'damage', @database=N'orders'"),
				"! kubectl mssql backup create {name}",
			},
			causes: []string{v1alpha1.ReasonBackupsFailing},
			mend:   []string{"kubectl mssql failover {name} --yes", "kubectl mssql reinit {name} {name}-0 --yes"},
		},
		"no-endpoint": {
			server: "ag --replicas 2", // With three, whether a failover stays possible depends on a race.
			stage: []string{
				injectFault("{name}-1", "@kind=N'droplinks'"),
				// The first line changes once more when the repair takes the replica offline.
				"kubectl wait sqlag {name} --for jsonpath={.status.replicaStatuses[1].role}=RESOLVING --timeout 3m",
			},
			causes: []string{v1alpha1.ReasonReplicasBehind},
		},
		"bad-conf": {
			server: groupOfThree,
			stage:  []string{mergePatch(`{"mssqlConf":{"memory.memorylimitmb":"4GB"}}`)},
			causes: []string{v1alpha1.ReasonServerDoesNotStart},
			mend:   []string{mergePatch(`{"mssqlConf":null}`)},
		},
		"two-crash": {
			server: groupOfThree,
			stage: []string{
				failAtNextStart(
					"{name}-0",
				),
				failAtNextStart("{name}-1"),
				"kubectl delete pod {name}-0 {name}-1 --force",
			},
			causes: []string{v1alpha1.ReasonServerDoesNotStart},
			mend:   slices.Concat(repairVolume("{name}-0"), repairVolume("{name}-1")),
		},
		"store-key": {
			server:     groupOfThree,
			hasBackups: true,
			stage:      []string{wrongStoreKey},
			causes:     []string{v1alpha1.ReasonBackupsFailing},
			mend:       []string{rightStoreKey},
		},
		"refused-step": {
			server: "ag --replicas 2",
			stage: []string{
				injectFault("{name}-0", "@kind=N'refuse', @text=N'ADD REPLICA'"),
				"kubectl mssql scale {name} --replicas 3 --yes --wait=false",
			},
			causes: []string{v1alpha1.ReasonStatementRefused},
			mend:   []string{injectFault("{name}-0", "@kind=N'refuse', @on=0")},
		},
		"seeding": {
			server: "ag --replicas 2",
			stage: []string{
				injectFault("{name}-0", "@kind=N'seedfail', @code=2"),
				"kubectl mssql scale {name} --replicas 3 --yes --wait=false",
			},
			causes: []string{v1alpha1.ReasonAttemptsUsedUp},
			mend: []string{
				injectFault("{name}-0", "@kind=N'seedfail', @code=0"),
				// The screen's own command has run before the cause was removed, so this one needs the next ID.
				advice.RetrySetup(advice.For(namespace, "{name}"), "again-1"),
			},
		},
		"no-tls": {
			server: "ag --replicas 2",
			stage:  []string{mergePatch(`{"tls":{"secretName":"{name}-cert"}}`)},
			causes: []string{v1alpha1.ReasonSecretMissing},
			mend:   []string{mergePatch(`{"tls":null}`)},
		},
		"no-image": {
			server: groupOfThree,
			stage:  []string{mergePatch(`{"image":"` + absentImage + `"}`)},
			causes: []string{v1alpha1.ReasonImagePullFailed},
		},
		"no-secret": {
			server: groupOfThree,
			stage:  []string{mergePatch(`{"envFrom":[{"secretRef":{"name":"{name}-env"}}]}`)},
			causes: []string{v1alpha1.ReasonSecretMissing},
			mend:   []string{"kubectl create secret generic {name}-env"},
		},
		"sidecar": {
			server: groupOfThree,
			stage: []string{mergePatch(`{"sidecars":[{"name":"shipper","image":"` + serverImage +
				`","command":["/bin/sh","-c","exit 3"]}]}`)},
			causes: []string{v1alpha1.ReasonSidecarStopsRollout},
			mend:   []string{mergePatch(`{"sidecars":null}`)},
		},
		"witness": {
			server: "ag --replicas 2 --witness --durability Required",
			stage:  []string{selectNoNode.line},
			causes: []string{v1alpha1.ReasonUnschedulable},
			mend:   []string{selectNoNode.undo},
		},
		"no-operator": {
			server:         "ag --replicas 2",
			disturbsOthers: true,
			stage:          []string{controllers + "0"},
			causes:         []string{diagnosis.ReasonOperatorSilent},
			hidesWrites:    true,
		},
		"fence-and-key": {
			server:     groupOfThree,
			hasBackups: true,
			stage:      []string{"kubectl mssql fence on {name} {name}-2 --yes", wrongStoreKey},
			causes:     []string{v1alpha1.ReasonReplicaFenced, v1alpha1.ReasonBackupsFailing},
			mend:       []string{rightStoreKey},
		},
		"two-faults": {
			server: groupOfThree,
			stage:  []string{injectFault("{name}-2", suspectOrders), mergePatch(`{"image":"` + absentImage + `"}`)},
			causes: []string{v1alpha1.ReasonVolumeDamaged, v1alpha1.ReasonImagePullFailed},
		},
	}
}

func incidentsOfInstances() map[string]incident {
	return map[string]incident{
		"alone-log-full": {
			server:     "instance",
			hasBackups: true,
			stage:      []string{awaitLogBackup, injectFault("{name}-0", "@kind=N'diskfull'")},
			causes:     []string{v1alpha1.ReasonBackupsFailing},
			mend:       []string{injectFault("{name}-0", "@kind=N'diskfull', @on=0")},
		},
		"alone-no-class": {
			server:      "instance --storage-class fast-ssd",
			neverStarts: true,
			causes:      []string{v1alpha1.ReasonVolumePending},
			mend: []string{`kubectl get storageclass -o jsonpath='{.items[0]}' -n ` + namespace +
				` | sed 's/"name":"[^"]*"/"name":"fast-ssd"/; s/is-default-class/is-copy/g' | kubectl create -f -`},
		},
		"alone-no-node": {
			server: "instance",
			stage:  []string{memoryPatch("900Gi")},
			causes: []string{v1alpha1.ReasonUnschedulable},
			mend:   []string{memoryPatch("2Gi")},
		},
		"alone-bad-conf": {
			server: "instance",
			stage:  []string{mergePatch(`{"mssqlConf":{"memory.memorylimitmb":"4GB"}}`)},
			causes: []string{v1alpha1.ReasonServerDoesNotStart},
			mend:   []string{mergePatch(`{"mssqlConf":null}`)},
		},
		"alone-suspect": {
			server:     "instance",
			hasBackups: true,
			stage:      []string{awaitLogBackup, injectFault("{name}-0", "@kind=N'suspect', @database=N'orders'")},
			causes:     []string{v1alpha1.ReasonDatabaseUnusable},
			mend:       []string{"kubectl mssql restore {name} --database orders --replace --yes"},
		},
		"alone-fence": {
			server: "instance",
			stage:  []string{"kubectl mssql fence on {name} {name}-0 --yes"},
			causes: []string{v1alpha1.ReasonReplicaFenced},
		},
		"alone-wiped": {
			server: "instance",
			stage:  []string{onVolume("{name}-0", "rm -rf ./* ./.[a-z]*"), "kubectl delete pod {name}-0"},
			causes: []string{v1alpha1.ReasonVolumeLost},
			mend:   []string{"kubectl annotate pvc data-{name}-0 kubectl-mssql.io/start-empty=true"},
		},
	}
}
