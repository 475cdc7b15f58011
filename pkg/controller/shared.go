package controller

import (
	"sync"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/secrets"
)

// Settings of the controller that pods depend on.
type Settings struct {
	OperatorImage      string
	OperatorPullPolicy corev1.PullPolicy
	// ClusterDomain is the cluster's DNS domain, for the names in certificates.
	ClusterDomain string
}

// phaseRunner runs the phases. It is safe for concurrent use on different resources.
type phaseRunner struct {
	*kube.Client
	Settings Settings
	Secrets  *secrets.Keeper

	// reclaimed maps the name of a volume to the reclaim policy that this process has already applied to it.
	reclaimed sync.Map
}

// newPhaseRunner returns a Runner that works through the client.
func newPhaseRunner(c *kube.Client, settings Settings) *phaseRunner {
	return &phaseRunner{Client: c, Settings: settings, Secrets: &secrets.Keeper{Client: c, ClusterDomain: settings.ClusterDomain}}
}
