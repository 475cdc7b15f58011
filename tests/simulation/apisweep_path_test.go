//go:build linux

package simulation

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	serverview "github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/podstate"
)

// This file has the path of the sweep of API requests, and what is true of the servers. mu is held throughout.

const (
	sweptInstance = `
metadata: {namespace: ` + namespace + `, name: ` + groupName + `}
spec:
  acceptEula: "Y"
  edition: Developer
  backup: {store: {s3: {bucket: sql, credentialsSecretRef: {name: s3-keys}}}}
`
	sweptGroup = sweptInstance + `
  replicas: [{}, {}, {}]
  databases: [{name: ` + database + `}]
`
)

const (
	stepCreation   = "creation"
	stepCrash      = "crash"
	stepDeletedPod = "deleted pod"
	stepSwitchover = "switchover"
)

func (c apiCase) isGroup() bool { return c.kind == config.KindAvailabilityGroup }

// pathSteps returns the path. Each step is done only when the server is whole again too.
func (s *apiSweep) pathSteps() []sweepStep {
	if s.afterCreation != nil {
		return append([]sweepStep{s.creationStep()}, s.afterCreation(s)...)
	}

	steps := []sweepStep{s.creationStep(), s.crashStep(), s.deletedPodStep()}
	if s.isGroup() {
		steps = append(steps, s.switchoverStep())
	}

	return append(steps, s.rolloutStep(), s.backupStep())
}

func lacksUnless(isDone bool, lack string) string {
	if isDone {
		return ""
	}

	return lack
}

func (s *apiSweep) creationStep() sweepStep {
	manifest := sweptInstance
	if s.isGroup() {
		manifest = sweptGroup
	}

	return sweepStep{
		name: stepCreation,
		begin: func() {
			s.store.putObject(&corev1.Secret{
				ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "s3-keys"},
				Data:       map[string][]byte{"AWS_ACCESS_KEY_ID": []byte("a"), "AWS_SECRET_ACCESS_KEY": []byte("b")},
			})
			s.store.putObject(parseResource(s.kind, manifest))
		},
		lacks: func() string {
			isUnprotected := func(volume *corev1.PersistentVolume) bool {
				return volume.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimRetain
			}
			volumes := allObjects[*corev1.PersistentVolume](s.store)

			return lacksUnless(!slices.ContainsFunc(volumes, isUnprotected), "a volume is not retained")
		},
	}
}

// outdateAppliedObjects makes the operator apply each of its objects again, as a new release can.
func (s *apiSweep) outdateAppliedObjects() {
	for _, table := range s.store.tables {
		for _, stored := range table.byName {
			if stored.GetAnnotations()[v1alpha1.AnnotationApplied] != "" {
				outdated, _ := stored.DeepCopyObject().(client.Object)
				outdated.GetAnnotations()[v1alpha1.AnnotationApplied] = "earlier"
				s.store.putObject(outdated)
			}
		}
	}
}

func (s *apiSweep) crashStep() sweepStep {
	var crashedAt time.Duration

	return sweepStep{
		name: stepCrash,
		begin: func() {
			crashedAt = s.world.now()
			cmp.Or(s.currentPrimary(), s.nodes[0]).killContainer("crashed", 1)
		},
		lacks: func() string { return lacksUnless(s.checker.lastAck > crashedAt+time.Second, "no new commit") },
	}
}

// someSecondary returns the only replica of an instance.
func (s *apiSweep) someSecondary() *node {
	return s.nodes[max(0, slices.IndexFunc(s.nodes, func(n *node) bool { return n != s.currentPrimary() }))]
}

func (s *apiSweep) podOf(n *node) *corev1.Pod { return findObject[*corev1.Pod](s.store, n.name) }

func (s *apiSweep) deletedPodStep() sweepStep {
	step := instantStep(func() { s.deleteGracefully(s.podOf(s.someSecondary())) })
	step.name = stepDeletedPod

	return step
}

func (s *apiSweep) switchoverStep() sweepStep {
	var target *node

	return sweepStep{
		name: stepSwitchover,
		begin: func() {
			target = s.someSecondary()
			s.sendUserRequest(v1alpha1.Request{Kind: v1alpha1.RequestFailover, Target: target.name})
		},
		lacks: func() string { return lacksUnless(s.currentPrimary() == target, "the primary has not changed") },
	}
}

func (s *apiSweep) rolloutStep() sweepStep {
	var changedAt time.Time

	return sweepStep{
		name: "rollout",
		begin: func() {
			changedAt = time.Now().Truncate(time.Second)

			changed := s.sweptResource().Copy().Object()
			panicOn(json.Unmarshal([]byte(`{"spec": {"resources": {"requests": {"cpu": "3"}}}}`), changed))
			changed.SetGeneration(changed.GetGeneration() + 1)
			s.store.putObject(changed)
		},
		lacks: func() string {
			isOld := func(pod *corev1.Pod) bool { return pod.CreationTimestamp.Time.Before(changedAt) }
			return lacksUnless(!slices.ContainsFunc(allObjects[*corev1.Pod](s.store), isOld), "a pod is outdated")
		},
	}
}

func (s *apiSweep) backupStep() sweepStep {
	return sweepStep{
		name:  "backup",
		begin: func() { s.sendUserRequest(v1alpha1.Request{Kind: v1alpha1.RequestBackup}) },
		lacks: func() string { return lacksUnless(s.requestState() == v1alpha1.RequestDone, "it is not done") },
	}
}

func (s *apiSweep) sweptResource() serverview.View {
	var kind client.Object = (*v1alpha1.SQLServerInstance)(nil)
	if s.isGroup() {
		kind = (*v1alpha1.SQLServerAvailabilityGroup)(nil)
	}

	return serverview.Of(s.store.tableOf(kind).byName[groupName].Object)
}

func (s *apiSweep) sendUserRequest(request v1alpha1.Request) {
	s.requestID = time.Now().Format("r150405")
	request.ID = s.requestID

	changed := s.sweptResource().Copy().Object()
	changed.SetAnnotations(map[string]string{v1alpha1.AnnotationRequest: string(orPanic(json.Marshal(request)))})
	s.store.putObject(changed)
}

// requestState returns the operator's answer to the request of the present step, or "".
func (s *apiSweep) requestState() string {
	if answer := s.sweptResource().Status().LastRequest; answer != nil && answer.ID == s.requestID {
		return answer.Result
	}

	return ""
}

// openInstanceToWriter lets the writer, which knows only groups, take an instance for a primary.
func (s *apiSweep) openInstanceToWriter() {
	if n := s.nodes[0]; !s.isGroup() && n.runsAs("") && n.kubelet.ready {
		n.server.role = "PRIMARY"

		if !s.checker.tables[database] {
			s.faults.runSQLAsPerson(n, "CREATE DATABASE "+database)
		}
	}
}

// whyNoWrites returns why the clients of the write Service cannot commit, or "".
func (s *apiSweep) whyNoWrites() string {
	primary := s.currentPrimary()
	if primary == nil || !s.checker.acceptsWrites() {
		return "no server accepts writes"
	}

	var service string
	if resource := s.sweptResource(); s.isGroup() {
		service = resource.Group.ListenerName()
	} else {
		service = resource.Instance.ServiceName()
	}

	return lacksUnless(s.routesOnlyTo(service, primary), "the Service does not route to "+primary.name)
}

// whyNotHealthy returns why the plugin must not call the server healthy, or "".
func (s *apiSweep) whyNotHealthy() string {
	for _, n := range s.nodes {
		if pod := s.podOf(n); pod == nil || pod.DeletionTimestamp != nil || !podstate.Ready(pod) {
			return n.name + " has no ready pod"
		}
	}

	if why := s.whyNoWrites(); why != "" || !s.isGroup() {
		return why
	}

	record := s.checker.healing.record
	canFailOver := record.Operation == nil && record.CommitRule.RequiredSecondaries == 1

	return cmp.Or(s.checker.whyUnhealthy(), lacksUnless(canFailOver, "the Lease is not ready for a failover"))
}
