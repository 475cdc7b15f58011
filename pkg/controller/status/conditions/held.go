package conditions

import (
	"cmp"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// holds says what keeps a group or an instance from becoming healthy until a person acts.
type holds struct {
	hasFencedReplica bool
	// hasBlockedSecondary is true if a secondary does not join or get its databases without a person.
	hasBlockedSecondary bool
	// fault is the first of these. It is not set during a rebuild, whose fence the plugin lifts.
	fault timedFault
}

func holdsOf(status *v1alpha1.SQLServerAvailabilityGroupStatus) holds {
	isFenced := func(replica v1alpha1.ReplicaStatus) bool { return replica.Fenced }
	blocksSecondary := func(block v1alpha1.CurrentBlock) bool {
		isAboutSecondary := block.Replica != "" && block.Replica != status.PrimaryReplica
		holdsUpAll := block.Reason == v1alpha1.ReasonAsynchronousPrimary

		return holdsUpAll || (isAboutSecondary && block.WaitsFor == v1alpha1.WaitsForUser)
	}

	fenced := slices.IndexFunc(status.ReplicaStatuses, isFenced)
	blocked := slices.IndexFunc(status.Blocks, blocksSecondary)
	result := holds{hasFencedReplica: fenced >= 0, hasBlockedSecondary: blocked >= 0}

	if result.hasFencedReplica {
		replica := status.ReplicaStatuses[fenced]
		if fence := cmp.Or(replica.Fence, &v1alpha1.FenceStatus{}); !fence.ForRebuild {
			result.fault = fenceFault(replica.Name, fence.Since)
		}
	} else if result.hasBlockedSecondary {
		block := status.Blocks[blocked]
		result.fault.cause = cause{reason: block.Reason, message: block.Sentence()}
		result.fault.gracePeriod = shortGracePeriod
	}

	return result
}

func holdsOfInstance(instance *v1alpha1.SQLServerInstance) holds {
	fences := server.Of(instance).Fences()
	if len(fences) == 0 {
		return holds{}
	}

	return holds{hasFencedReplica: true, fault: fenceFault(fences[0].Replica, fences[0].Since)}
}

// fenceFault returns the fault of a fenced replica. since may be nil.
func fenceFault(replica string, since *metav1.Time) timedFault {
	return timedFault{
		cause:       cause{reason: v1alpha1.ReasonReplicaFenced, message: replica + " is fenced"},
		since:       cmp.Or(since, &metav1.Time{}).Time,
		gracePeriod: shortGracePeriod,
	}
}

// keepFromEnding reports whether a change of a degraded group cannot end until a person acts.
func (h holds) keepFromEnding(change cause) bool {
	switch change.reason {
	case "", v1alpha1.ReasonResizeInProgress, v1alpha1.ReasonControllerError:
		return false // these need no healthy group
	case v1alpha1.ReasonScalingInProgress:
		return h.hasBlockedSecondary // a replica can be added beside a fenced one
	}

	return h.hasFencedReplica || h.hasBlockedSecondary
}
