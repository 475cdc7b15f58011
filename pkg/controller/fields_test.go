package controller

import (
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// shownElsewhere are the fields that change what the operator does later, or to volumes, or that
// admission refuses there:
// package and test that show it. A name of one kind alone follows that kind.
func shownElsewhere() map[string][2]string {
	refused := [2]string{".", "TestResourcesThatCannotWorkAreRefusedAtAdmissionWithACause"}
	readers := [2]string{"policy/readers", "TestReadersAreLedToSecondariesThatFollow"}
	further := [2]string{".", "TestFurtherVolumesGrowAndStayMountedUntilTheyAreReleased"}
	grows := [2]string{".", "TestAVolumeThatFillsGrowsUpToItsLimitAndWaitsForAQuota"}
	newClaims := [2]string{".", "TestAnotherClassAndASmallerSizeApplyOnlyToNewClaims"}
	immutable := [2]string{".", "TestWhatCannotBeChangedLaterIsRefusedAtAdmission"}
	decide := func(scenario string) [2]string { return [2]string{"../sql/decide", "TestScenarios/" + scenario} }

	return map[string][2]string{
		"SQLServerAvailabilityGroup backup.ifArchiveExists": {
			".", "TestAFirstStartOpensAndGetsAKeyOnlyOnceTheStoreHasNoArchive",
		},
		"backup.recoveryKeySecretRef.name": {".", "TestANamedRecoveryKeyOpensTheOldBackupsAndSealsTheNewOnes"},
		"backup.ignoreSourceEncryption": {
			".", "TestAServerThatIsRecoveredFromEncryptedBackupsGoesOnEncrypting",
		},

		"storage.dataVolumeSize": {
			".", "TestVolumesGrowOnlyWhereTheirClassAllowsIt",
		},

		"SQLServerAvailabilityGroup storage.storageClassName":                newClaims,
		"SQLServerAvailabilityGroup storage.volumes.log.storageClassName":    newClaims,
		"SQLServerAvailabilityGroup storage.volumes.tempdb.storageClassName": newClaims,
		"SQLServerAvailabilityGroup storage.volumes.backup.storageClassName": newClaims,
		"SQLServerInstance storage.storageClassName":                         immutable,
		"SQLServerInstance storage.volumes.log.storageClassName":             immutable,
		"SQLServerInstance storage.volumes.tempdb.storageClassName":          immutable,
		"SQLServerInstance storage.volumes.backup.storageClassName":          immutable,

		"storage.growth.maxSize": {
			".", "TestAVolumeThatFillsGrowsUpToItsLimitAndWaitsForAQuota",
		},
		"storage.volumes.log.size":               further,
		"storage.volumes.log.maxSize":            grows,
		"storage.volumes.tempdb.size":            further,
		"storage.volumes.tempdb.maxSize":         grows,
		"storage.volumes.backup.size":            further,
		"storage.volumes.backup.maxSize":         grows,
		"storage.reclaimPolicy":                  {".", "TestVolumesGrowOnlyWhereTheirClassAllowsIt"},
		"nodeLoss.afterSeconds":                  {".", "TestNodeLoss_MovesWhenAllVolumesAreDetached"},
		"monitoringLogin.name":                   {"login", "TestMonitoring_FollowsTheSpecAndTheSecret"},
		"monitoringLogin.passwordSecretRef.name": {"login", "TestMonitoring_FollowsTheSpecAndTheSecret"},
		"monitoringLogin.passwordSecretRef.key":  {"login", "TestMonitoring_FollowsTheSpecAndTheSecret"},
		"encryption.certificateSecretRef.name":   {".", "TestEncryption_WithTheUsersCertificate"},
		"encryption.databases": {
			".", "TestEncryption_BeginsOnlyWhenTheCertificateOutlivesTheCluster",
		},
		"activeDirectory.realm": {".", "TestDirectory_OnlyAUsableKeytabReachesThePods"},
		"activeDirectory.shortName": {
			".", "TestDirectory_TheShortNameReachesThePodsWithoutARestart",
		},
		"activeDirectory.account":              {".", "TestDirectory_OnlyAUsableKeytabReachesThePods"},
		"activeDirectory.keytabSecretRef.name": {".", "TestDirectory_OnlyAUsableKeytabReachesThePods"},
		"activeDirectory.keytabSecretRef.key":  {".", "TestDirectory_OnlyAUsableKeytabReachesThePods"},
		"activeDirectory.domainControllers":    {".", "TestDirectory_OnlyAUsableKeytabReachesThePods"},
		"deletionProtection":                   {".", "TestDeletionProtection"},
		"restartWindow.schedule":               {".", "TestWindow_AChangeWaitsUntilItOpens"},
		"restartWindow.durationSeconds":        {".", "TestWindow_WhatDoesNotWait"},
		"replicas.1.failoverMode": {
			"../sql/decide", "TestTheSuccessorIsWhoTakesOverWhenThePodOfThePrimaryIsDeleted",
		},
		"automaticFailover.failoverThresholdSeconds":        decide("failover/returning_primary_gets_the_lease_back"),
		"automaticFailover.failsafeHoldOffSeconds":          decide("failover/hold_off_is_over"),
		"automaticFailover.allowDataLoss":                   decide("failover/allow_data_loss"),
		"automaticFailover.forceFailoverGracePeriodSeconds": decide("failover/allow_data_loss"),
		"automaticFailover.maxReplicationLagSeconds":        decide("failover/max_replication_lag"),
		"automaticFailover.minTimeBetweenFailoversSeconds":  decide("failover/silent_soon_after_a_failover"),
		"automaticFailover.primaryStabilityWindowSeconds":   decide("switchover/failback_to_the_preferred"),
		"automaticFailover.crashLoopDelaySeconds":           decide("failover/crash_loop"),
		"automaticReseed": decide("recover/copy_is_seeded_anew"),
		"scaleDown": {
			"../../api/v1alpha1", "TestReplicas_AreThoseThatTheGroupHas",
		},
		"preferredPrimary":                            decide("switchover/failback_to_the_preferred"),
		"preferredPrimaries":                          decide("switchover/preferred_in_order"),
		"rollout.majorVersion":                        {"policy/images", "TestUpgrade_WhichPodIsNext"},
		"maxSwitchoverDelaySeconds":                   decide("switchover/deadline"),
		"listener.enabled":                            refused,
		"listener.fallback":                           refused,
		"listener.maxLagSeconds":                      refused,
		"service.enabled":                             refused,
		"service.fallback":                            refused,
		"service.maxLagSeconds":                       refused,
		"SQLServerInstance additionalServices.0.role": refused,
		"readOnlyListener.fallback":                   readers,
		"readOnlyListener.maxLagSeconds":              readers,
		"backup.restoreTest.schedule":                 {"restoretest", "TestPass_RunsOnScheduleAndCleansUp"},
		"backup.restoreTest.maxSize":                  {"restoretest", "TestPass_SkipsWhatCannotRun"},
		"backup.restoreTest.storageClassName": {
			"restoretest", "TestInstance_HasWhatARestoreNeedsAndNothingThatLeadsClientsToIt",
		},
		"backup.restoreTest.serviceAccountName": {"restoretest", "TestInstance_HasTheChosenServiceAccount"},
		"backup.restoreTest.physicalOnly": {
			"restoretest", "TestPass_MeasuresTheRestore_AndPassesPhysicalOnlyOn",
		},
		"backup.restoreTest.timeoutSeconds": {"restoretest", "TestPass_FailsWithTheDatabaseAndTheStep"},
		"tls.dnsNames": {
			".", "TestFurtherNamesComeIntoTheCertificateWithARollout",
		},
		"tls.secretName": {".", "TestAUsersCertificateReachesServersAndClients"},
		"tls.authoritySecretName": {
			".", "TestAUsersAuthoritySignsTheCertificatesOfServersOnly",
		},
		"secondaryConnections": {"../sql/agops", "TestSecondaryConnections_FollowTheSpec"},
	}
}

// made is what the operator makes of a spec, by name, in a resource whose servers run with the spec before.
type made func(t *testing.T, spec, before map[string]any, live bool) map[string]string

// TestEveryFieldHasAnEffect changes each field of a full spec, when the resource is created and while it runs. An
// object, a setting of the instance managers, a statement or the status must be another one, unless another test
// shows what the field does.
func TestEveryFieldHasAnEffect(t *testing.T) {
	t.Parallel()

	for kind, of := range map[string]made{
		"SQLServerAvailabilityGroup": madeOfGroup,
		"SQLServerInstance":          madeOfInstance,
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			everyFieldHasAnEffect(t, kind, of)
		})
	}
}

func everyFieldHasAnEffect(t *testing.T, kind string, of made) {
	t.Helper()
	schema := schemaOf(t, kind)
	properties, _, _ := unstructured.NestedMap(schema, "properties")
	known := func(name string, _ any) bool { return properties[name] == nil }
	one := fieldSample(t, "one")
	two := fieldSample(t, "two")
	maps.DeleteFunc(one, known) // the samples are for both kinds
	maps.DeleteFunc(two, known)

	elsewhere := shownElsewhere()
	for _, f := range fieldsOf(schema, nil, false) {
		name := strings.Join(f.path, ".")
		before := runtime.DeepCopyJSON(one)
		if name == "durability" { // a fixed number of secondaries decides instead
			unstructured.RemoveNestedField(before, "requiredSynchronizedSecondariesToCommit")
		}

		if strings.HasPrefix(name, "backup.store.azure.") { // a store has only one member
			unstructured.RemoveNestedField(before, "backup", "store", "s3")
		}

		if f.path[0] == "sources" { // TestImport_ReadsOnlyADeclaredSource_AndActsOnce in package database shows these
			continue
		}

		if f.path[0] == "restoreFrom" { // TestEveryFieldOfRestoreFromReachesTheInstanceManager shows these
			continue
		}

		old, has := valueAt(before, f.path)
		value, other := valueAt(two, f.path)
		if !has || !other || fmt.Sprint(old) == fmt.Sprint(value) {
			t.Errorf("%s: give it a value in testdata/fields-one.yaml, and another one in fields-two.yaml", name)
			continue
		}

		after := runtime.DeepCopyJSON(before)
		setAt(after, f.path, value)
		created := !maps.Equal(of(t, before, before, false), of(t, after, before, false))
		live := f.immutable || !maps.Equal(of(t, before, before, true), of(t, after, before, true))

		key := name
		if _, own := elsewhere[kind+" "+name]; own {
			key = kind + " " + name
		}

		test, listed := elsewhere[key]
		switch {
		case listed && created && live:
			t.Errorf("%s has an effect here: take it out of shownElsewhere", name)
		case listed && !testExists(t, test):
			t.Errorf("%s: there is no test %s in %s", name, test[1], test[0])
		case !listed && !created:
			t.Errorf("%s has no effect when the resource is created", name)
		case !listed && !live:
			t.Errorf("%s has no effect when it is changed later, and no condition says so", name)
		}

		delete(elsewhere, key)
	}

	for name := range elsewhere {
		if of, rest, ok := strings.Cut(name, " "); ok {
			if of != kind {
				continue
			}

			name = rest
		}

		if properties[strings.Split(name, ".")[0]] != nil {
			t.Errorf("there is no field %s", name)
		}
	}
}

// texts of what was made, to compare them.
type texts map[string]string

func (x texts) add(t *testing.T, name string, v any) {
	t.Helper()

	b, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}

	x[name] = string(b)
}

// startedWith gives the scope the pods that were made from an earlier one.
func startedWith(sc, before *scope.Scope) {
	for _, name := range sc.Server.Replicas {
		pod := before.Server.Pod(name, desired.PodOptions{ConfigDigest: before.ConfigDigest})

		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
		sc.Pods[name] = pod
		if pod.Annotations[v1alpha1.AnnotationDigest] != sc.PodDigest(name) {
			sc.Outdated = append(sc.Outdated, name)
		}
	}
}

// objects that the operator applies in each pass, and those that it creates once.
func (x texts) objects(t *testing.T, sc *scope.Scope, live bool) {
	t.Helper()
	s := sc.Server
	x.add(t, "services", s.Services())
	x.add(t, "rights", []any{s.Role(), s.RoleBinding(), s.ServiceAccount(), s.PodDisruptionBudget()})

	if err := sc.UseBackup(scope.Backup{Policy: s.Spec.Backup.Policy(s.Spec.Timezone)}); err != nil {
		t.Fatal(err)
	}

	keys, ca := s.Spec.Backup.Store.References()
	x.add(t, "what opens the store", []any{keys, ca})

	settings, err := config.Parse([]byte(sc.Config))
	if err != nil {
		t.Fatal(err)
	}

	x.add(
		t,
		"settings that managers read again",
		[]any{settings.ServerObjects, settings.Backup, settings.HealthCheckOff},
	)
	x.add(t, "options of sp_configure", settings.ServerSettings)

	if live {
		return
	}

	x.add(t, "settings", settings)

	for _, name := range s.Replicas {
		x.add(t, name, []any{s.Pod(name, desired.PodOptions{ConfigDigest: sc.ConfigDigest}), s.DataClaim(name)})

		for _, v := range s.Volumes(name)[1:] {
			x.add(t, v.Kind.ClaimName(name), s.Claim(name, v))
		}
	}
}

func madeOfInstance(t *testing.T, spec, before map[string]any, live bool) map[string]string {
	t.Helper()
	scopeOf := func(spec map[string]any) (*v1alpha1.SQLServerInstance, *scope.Scope) {
		i := &v1alpha1.SQLServerInstance{}
		fill(t, i, spec)

		sc := scope.New(desired.For(i), i)
		if err := scope.LoadInstanceConfig(i, sc); err != nil || len(sc.Problems) > 0 {
			t.Fatalf("the samples are wrong: %v, %v", err, sc.Problems)
		}

		return i, sc
	}
	i, sc := scopeOf(spec)
	_, old := scopeOf(before)
	startedWith(sc, old)
	out := texts{}
	status.InstanceFacts{Instance: i, Scope: sc, Now: statustest.Now}.Fill(&i.Status)
	out.add(t, "status", i.Status)
	out.objects(t, sc, live)

	return out
}

func madeOfGroup(t *testing.T, spec, before map[string]any, live bool) map[string]string {
	t.Helper()
	scopeOf := func(spec map[string]any) (*v1alpha1.SQLServerAvailabilityGroup, *scope.Scope, ag.Policy) {
		g := &v1alpha1.SQLServerAvailabilityGroup{}
		fill(t, g, spec)

		g.Status.InitializationComplete = true
		sc := scope.New(desired.For(g), g)
		if err := scope.LoadGroupConfig(g, sc); err != nil || len(sc.Problems) > 0 {
			t.Fatalf("the samples are wrong: %v, %v", err, sc.Problems)
		}

		p, err := kubestore.PolicyFromGroup(g)
		if err != nil {
			t.Fatal(err)
		}

		return g, sc, p
	}
	f := threeInStep()
	f.Group, f.Scope, f.Report.Policy = scopeOf(spec)
	_, old, was := scopeOf(before)
	startedWith(f.Scope, old)

	for i, now := range f.Report.Policy.Replicas {
		r := &f.Report.Snapshot.Replicas[i]
		r.Mode = now.Mode
		r.AutoFailover = now.AutoFailover
		r.Readable = now.Readable
	}

	primary := &f.Report.Snapshot.Replicas[0]
	holder := f.Report.Authority.Holder
	primary.Pod = ag.Pod{Exists: true, UID: holder.PodUID}

	primary.Manager = ag.ManagerStatus{Reach: ag.ReachOK, Nonce: holder.Nonce, PodUID: holder.PodUID}
	primary.Local.UserDatabases = []ag.UserDatabase{
		{Name: "orders", State: ag.DatabaseOnline, InGroup: true},
		{Name: "extra", State: ag.DatabaseOnline, MultiUser: true, FullRecovery: true, AgeMinutes: 60},
	}
	for _, r := range was.Replicas {
		primary.Local.ConfiguredReplicas = append(primary.Local.ConfiguredReplicas, ag.ConfiguredReplica{
			Server:   r.Name,
			Mode:     r.Mode,
			Readable: r.Readable,
		})
	}

	out := texts{}
	out.add(t, "status", statusOf(f))
	out.add(t, "statements", (&agops.Setup{}).Plan(
		f.Report.Policy, f.Report.Memory, f.Report.Snapshot, f.Report.Authority, nil, f.Now,
	).Report)
	out.objects(t, f.Scope, live)

	return out
}
