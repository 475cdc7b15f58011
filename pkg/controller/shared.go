package controller

import (
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/kube"
)

// Settings of the controller that pods depend on.
type Settings struct {
	OperatorImage      string
	OperatorPullPolicy corev1.PullPolicy
	// ClusterDomain is the cluster's DNS domain, for the names in certificates.
	ClusterDomain string
}

// resourceKey names a group or an instance.
type resourceKey struct {
	kind string
	name types.NamespacedName
}

// secretKeeper creates and renews the Secrets of groups and instances. It is safe for concurrent use on different resources.
type secretKeeper struct {
	*kube.Client
	// ClusterDomain is the cluster's DNS domain, for the names in certificates.
	ClusterDomain string

	// operatorPasswords maps a resourceKey to its seenPassword.
	operatorPasswords sync.Map
}

// forget drops the remembered operator password of a resource that was deleted.
func (s *secretKeeper) forget(kind string, name types.NamespacedName) {
	s.operatorPasswords.Delete(resourceKey{kind, name})
}

// phaseRunner runs the phases. It is safe for concurrent use on different resources.
type phaseRunner struct {
	*kube.Client
	Settings Settings
	Secrets  *secretKeeper

	// reclaimed maps the name of a volume to the reclaim policy that this process has already applied to it.
	reclaimed sync.Map
}

// newPhaseRunner returns a Runner that works through the client.
func newPhaseRunner(c *kube.Client, settings Settings) *phaseRunner {
	return &phaseRunner{Client: c, Settings: settings, Secrets: &secretKeeper{Client: c, ClusterDomain: settings.ClusterDomain}}
}
