package phases

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases/encryption"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases/lostvolumes"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases/nodeloss"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases/secrets"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/disks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

// phase is one part of a pass. Its failure does not stop the later phases.
type phase struct {
	name string
	run  func(context.Context, *scope.Scope) error
	// runsWhilePaused makes the phase run even while the resource is paused.
	runsWhilePaused bool
	failureBlocks   blockedWork
	// hasNoTimeout lets the phase use all the time that the pass has left.
	hasNoTimeout bool
}

// blockedWork is what must wait in a pass in which a phase has failed.
type blockedWork int

const (
	// newPodsAndRestarts is the default. It is for a phase without whose result no pod can be built safely.
	newPodsAndRestarts blockedWork = iota
	restarts
	nothing
)

// phaseTimeout keeps writes that hang from using up the pass before the pods have their turn. It is longer than the
// timeout of one write, so that a phase advances in every pass while the API server is only slow.
const phaseTimeout = 20 * time.Second

// orderedPhases returns the phases of a pass, in the order in which they run.
func (r *Runner) orderedPhases() []phase {
	return []phase{
		{name: "inputs", run: r.phaseInputs, runsWhilePaused: true},
		{name: "wiped volume", run: r.LostVolumes.FindWipe, runsWhilePaused: true},
		{name: "retained volumes", run: r.LostVolumes.FindRetained},
		{name: "secrets", run: r.Secrets.EnsurePasswords},
		{name: "machine key", run: r.Secrets.EnsureMachineKey},
		{name: "keytab", run: r.Secrets.EnsureKeytab, runsWhilePaused: true},
		// A restarted server might present a certificate whose authority is not published to its clients yet.
		{name: "certificates", run: r.Secrets.EnsureCertificates, failureBlocks: restarts},
		{name: "kept authority", run: r.Secrets.KeepAuthority, runsWhilePaused: true, failureBlocks: nothing},
		{name: "backups", run: r.Backups.Ensure, runsWhilePaused: true},
		{name: "configuration", run: r.phaseConfiguration, failureBlocks: nothing},
		{name: "new pods", run: r.phaseStoredObjects},
		{name: "pause", run: r.phasePause, runsWhilePaused: true},
		{name: "network", run: r.phaseNetwork, failureBlocks: nothing},
		{name: "lost volumes", run: r.LostVolumes.Find, runsWhilePaused: true},
		{name: "storage", run: r.phaseStorage, runsWhilePaused: true, failureBlocks: nothing},
		{name: "client encryption", run: phaseClientEncryption, runsWhilePaused: true},
		{name: "image", run: r.phaseImage, runsWhilePaused: true, failureBlocks: restarts},
		{name: "template", run: r.phaseTemplate, failureBlocks: restarts},
		{name: "workload", run: r.phaseWorkload, runsWhilePaused: true, hasNoTimeout: true},
		{name: "drift", run: r.phaseDrift, runsWhilePaused: true, failureBlocks: nothing},
		{name: "references", run: r.phaseReferences},
		{name: "placement", run: r.phasePlacement, runsWhilePaused: true, failureBlocks: restarts},
		{name: "deletion protection", run: r.phaseDeletionProtection, runsWhilePaused: true, failureBlocks: nothing},
		{name: "backup delivery", run: r.Backups.Deliver, failureBlocks: nothing},
		{name: "unused keytab", run: r.Secrets.DeleteUnusedKeytab, failureBlocks: nothing},
	}
}

func (p phase) runWithTimeout(ctx context.Context, sc *scope.Scope) error {
	if p.hasNoTimeout {
		return p.run(ctx, sc)
	}

	ctx, cancel := context.WithTimeout(ctx, phaseTimeout)
	defer cancel()

	return p.run(ctx, sc)
}

// Run runs the phases in order and returns all their errors. Load the configuration into the scope first. For a paused
// resource, it runs only the phases that read the state or announce the pause.
func (r *Runner) Run(ctx context.Context, sc *scope.Scope) error {
	// No phase runs on the volumes of another resource, because several of them would change its PVCs.
	if refused, err := r.refuseForeignClaims(ctx, sc); refused || err != nil {
		sc.BlocksPodCreation = true
		return err
	}

	var errs []error
	for _, phase := range r.orderedPhases() {
		if sc.Paused && !phase.runsWhilePaused {
			continue
		}

		if err := phase.runWithTimeout(ctx, sc); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", phase.name, err))
			sc.HasFailedPhase = true
			sc.BlocksPodCreation = sc.BlocksPodCreation || phase.failureBlocks == newPodsAndRestarts

			if phase.failureBlocks == restarts {
				sc.BlockRestarts("the operator has failed to reconcile the " + phase.name)
			}
		}
	}

	return errors.Join(errs...)
}

// Settings are the settings of the operator process that pods and certificates depend on.
type Settings struct {
	OperatorImage      string
	OperatorPullPolicy corev1.PullPolicy
	// ClusterDomain is the cluster's DNS domain, for the names in certificates.
	ClusterDomain string
}

// Runner runs the phases. It is safe for concurrent use on different resources.
type Runner struct {
	*kube.Client
	Settings Settings
	Secrets  *secrets.Reconciler
	Backups  *backups.Reconciler
	Password *secrets.PasswordRotator

	LostVolumes *lostvolumes.Reconciler
	NodeLoss    *nodeloss.Mover
	Encryption  *encryption.Reconciler

	// StrayFiles is asked before a pod is replaced. It can be nil.
	StrayFiles StrayFilesFunc

	// expansionRefusals holds the automatic expansions of PVCs that the API server has recently rejected.
	expansionRefusals disks.Refusals
	// appliedReclaimPolicies maps the name of a volume to the reclaim policy that this process has applied to it.
	appliedReclaimPolicies sync.Map
	podVolumes             podVolumes
	// runs maps a resourceKey to its replicaRuns.
	runs sync.Map
	// addressWaits maps a resourceKey to its addressWaits.
	addressWaits sync.Map
}

// New returns a Runner that works through the client.
func New(c *kube.Client, settings Settings) *Runner {
	return &Runner{
		Client:      c,
		Settings:    settings,
		Password:    &secrets.PasswordRotator{Client: c},
		Secrets:     &secrets.Reconciler{Client: c, ClusterDomain: settings.ClusterDomain},
		Backups:     &backups.Reconciler{Client: c},
		LostVolumes: &lostvolumes.Reconciler{Client: c},
		Encryption:  &encryption.Reconciler{Client: c},
		NodeLoss: &nodeloss.Mover{
			Client:             c,
			OperatorImage:      settings.OperatorImage,
			OperatorPullPolicy: settings.OperatorPullPolicy,
		},
	}
}
