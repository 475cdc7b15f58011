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

// leaderLeaseName is the name of the leader election's Lease.
const leaderLeaseName = "kubectl-mssql-controller"

// newManagerWithElection returns a manager whose reconcilers start when it has acquired the leader Lease, unless
// options turns the election off.
func newManagerWithElection(cfg *rest.Config, options Options, managerOptions ctrl.Options) (ctrl.Manager, error) {
	if !options.LeaderElect {
		return ctrl.NewManager(cfg, managerOptions)
	}

	host, err := os.Hostname()
	if err != nil {
		return nil, fmt.Errorf("read the host name for the leader Lease: %w", err)
	}

	leases, err := coordination.NewForConfig(rest.AddUserAgent(rest.CopyConfig(cfg), "leader-election"))
	if err != nil {
		return nil, err
	}

	leaseLock := &resourcelock.LeaseLock{
		LeaseMeta:  metav1.ObjectMeta{Namespace: options.LeaderNamespace, Name: leaderLeaseName},
		Client:     leases,
		LockConfig: resourcelock.ResourceLockConfig{Identity: host + "_" + string(uuid.NewUUID())},
	}
	lock := leader.NewLock(leaseLock, clock.RealClock{}, ctrl.Log.WithName("leaderelection"))
	managerOptions.LeaderElection = true
	managerOptions.LeaderElectionID = leaderLeaseName
	managerOptions.LeaderElectionReleaseOnCancel = true
	managerOptions.LeaderElectionResourceLockInterface = lock
	managerOptions.BaseContext = lock.Context
	managerOptions.RetryPeriod = ptr.To(leader.RetryPeriod)
	managerOptions.RenewDeadline = ptr.To(leader.RenewDeadline)
	// client-go demands a duration above RenewDeadline. Our lock writes leader.Duration into the Lease instead.
	managerOptions.LeaseDuration = ptr.To(leader.RenewDeadline + leader.Duration)

	mgr, err := ctrl.NewManager(cfg, managerOptions)
	if err != nil {
		return nil, err
	}

	//nolint:staticcheck // the lock takes no other recorder
	leaseLock.LockConfig.EventRecorder = mgr.GetEventRecorderFor(leaseLock.Identity())

	return mgr, mgr.Add(lock)
}
