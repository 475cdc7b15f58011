//go:build linux

package instance

import (
	"context"
	"os"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/sqlservr"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// takeoverRetryDelay is the pause after a takeover has failed.
const takeoverRetryDelay = 30 * time.Second

// checkVolumeOwner finds out whether the data volume holds another replica than this pod's, and otherwise records this
// pod as its owner. It must run before sqlservr starts, which connects to the addresses that are stored in master.
//
// The volume of a standalone instance has no such addresses, so any server may use it.
func (m *manager) checkVolumeOwner() error {
	ownership, found, err := volume.ReadOwnership(m.Options)
	if err != nil {
		return exit.Errorf(exit.Volume, "read whose volume this is: %w", volume.ExplainAccess(m.Options.DataDir, err))
	}

	if !found {
		ownership.Owner, found = sqlservr.FindLastReplica(m.Options)
	}

	switch {
	case !found || (ownership.Owner.IsStandalone && ownership.Owner != m.asVolumeOwner()):
		ownership = volume.Ownership{Owner: m.asVolumeOwner()}
	case ownership.Owner != m.asVolumeOwner():
		m.foreignVolume.Store(&ag.ForeignVolume{Owner: ownership.Owner})
		m.markForeign()
	default:
		m.takeover = ag.Takeover{From: ownership.TakenFrom, Term: ownership.TakenInTerm}
	}

	// A full volume must not prevent a start.
	m.LogOnce("record whose volume this is", volume.WriteOwnership(m.Options, ownership))
	m.ownership = ownership

	return nil
}

func (m *manager) asVolumeOwner() ag.VolumeOwner {
	return ag.VolumeOwner{
		Namespace:    m.Config.Namespace,
		Name:         m.Config.Name,
		Replica:      m.Identity.Pod,
		IsStandalone: m.Config.Kind == config.KindInstance,
	}
}

// markForeign records in the view that sqlservr is kept stopped because of its volume.
func (m *manager) markForeign() {
	problem := "the data volume belongs to " + m.foreignVolume.Load().Owner.String()

	m.View.Update(func(v *local.View) {
		v.Phase = local.PhaseForeignVolume
		v.Alive = false
		v.LoginProblem = problem
		v.LocalProblem = problem
	})
}

// holdForeignVolume keeps sqlservr stopped until the container is told to stop, or until a person has named the volume
// and it is taken over. The container then exits, and the next one starts as on any volume of its own.
//
// No background loop runs meanwhile, so nothing on the volume reaches the Lease or the backup store.
func (m *manager) holdForeignVolume(ctx context.Context, signals <-chan os.Signal) {
	owner := m.ownership.Owner
	m.Log.Warn("SQL Server is not started: the data volume belongs to another replica", "owner", owner.String())

	ctx, stop := m.untilStopSignal(ctx, signals)
	defer stop()

	for pause := time.Duration(0); local.Sleep(ctx, pause); {
		pause = fenceInterval

		if !m.mayTakeOverVolume(ctx) {
			m.foreignVolume.Store(&ag.ForeignVolume{Owner: owner})
			continue
		}

		lastError := m.foreignVolume.Load().Error
		m.foreignVolume.Store(&ag.ForeignVolume{Owner: owner, IsBeingTakenOver: true, Error: lastError})

		err := m.takeOverVolume(ctx)
		if err == nil {
			m.Log.Info("Volume was taken over: the container restarts", "from", owner.String())
			return
		}

		m.Log.Error("Volume was not taken over", "err", err.Error())
		m.foreignVolume.Store(&ag.ForeignVolume{Owner: owner, IsBeingTakenOver: true, Error: err.Error()})
		pause = takeoverRetryDelay
	}
}

// untilStopSignal returns a context that ends when the container is told to stop.
func (m *manager) untilStopSignal(ctx context.Context, signals <-chan os.Signal) (context.Context, func()) {
	ctx, cancel := context.WithCancel(ctx)

	go func() {
		for {
			select {
			case <-ctx.Done():
				return
			case sig := <-signals:
				if isStopSignal(sig) {
					m.Log.Info("Stop was requested", "signal", sig.String())
					cancel()
				}
			}
		}
	}()

	return ctx, cancel
}

// mayTakeOverVolume reports whether the resource's annotation names this volume, and this pod may run a server with
// databases now. A witness may not, and a fenced replica keeps its server stopped. Nor may a replica of
// a group that exists already: it would join as a secondary, and its databases would be in the way.
func (m *manager) mayTakeOverVolume(ctx context.Context) bool {
	if m.api == nil {
		return false
	}

	for _, replica := range m.Config.Replicas {
		if replica.Name == m.Identity.Pod && replica.Mode == ag.ModeConfigurationOnly {
			return false
		}
	}

	ctx, cancel := context.WithTimeout(ctx, fenceTimeout)
	defer cancel()

	annotations, err := m.api.Annotations(ctx)
	m.LogOnce("annotations", err)

	if err != nil || annotations[v1alpha1.AnnotationTakeOverVolume] != m.ownership.Owner.String() {
		return false
	}

	fence, err := m.findFence(annotations)
	m.LogOnce("fenced", err)

	if err != nil || fence != nil {
		return false
	}

	isGroupCreated, err := m.api.IsGroupCreated(ctx)
	m.LogOnce("whether the group exists", err)

	return err == nil && !isGroupCreated
}
