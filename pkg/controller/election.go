package controller

import (
	"fmt"
	"os"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/uuid"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"k8s.io/utils/clock"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/leader"
)

// leaderLock is the name of the leader election's Lease.
const leaderLock = "kubectl-mssql-controller"

// newManagerWithElection returns a manager whose reconcilers start when it has got the leader Lease, unless o
// turns the election off.
func newManagerWithElection(cfg *rest.Config, o Options, options ctrl.Options) (ctrl.Manager, error) {
	if !o.LeaderElect {
		return ctrl.NewManager(cfg, options)
	}

	host, err := os.Hostname()
	if err != nil {
		return nil, fmt.Errorf("read the host name for the leader Lease: %w", err)
	}

	leases, err := coordination.NewForConfig(rest.AddUserAgent(rest.CopyConfig(cfg), "leader-election"))
	if err != nil {
		return nil, err
	}

	stored := &resourcelock.LeaseLock{
		LeaseMeta:  metav1.ObjectMeta{Namespace: o.LeaderNamespace, Name: leaderLock},
		Client:     leases,
		LockConfig: resourcelock.ResourceLockConfig{Identity: host + "_" + string(uuid.NewUUID())},
	}
	lock := leader.NewLock(stored, clock.RealClock{}, ctrl.Log.WithName("leaderelection"))
	options.LeaderElection = true
	options.LeaderElectionID = leaderLock
	options.LeaderElectionReleaseOnCancel = true
	options.LeaderElectionResourceLockInterface = lock
	options.BaseContext = lock.Context
	options.RetryPeriod, options.RenewDeadline = ptr.To(leader.RetryPeriod), ptr.To(leader.GiveUpAfter)
	options.LeaseDuration = ptr.To(leader.GiveUpAfter + leader.Duration) // the lock stores leader.Duration in its place

	mgr, err := ctrl.NewManager(cfg, options)
	if err != nil {
		return nil, err
	}

	//nolint:staticcheck // the lock takes no other recorder
	stored.LockConfig.EventRecorder = mgr.GetEventRecorderFor(stored.Identity())

	return mgr, mgr.Add(lock)
}
