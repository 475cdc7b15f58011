package declared

import (
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// maxFirstCheckDelay is how long a new operator may postpone the check of an object.
const maxFirstCheckDelay = time.Minute

// Start lets a new operator check all groups before the databases and logins that need nothing. It is
// safe for concurrent use.
type Start struct {
	Clock clock.PassiveClock
	// AreGroupsWaiting reports whether any group waits for its turn.
	AreGroupsWaiting func() bool

	mu sync.Mutex
	// firstPassAt is the time of the first pass, which follows the election. hadPass has the objects that have had
	// a pass in its minute.
	firstPassAt time.Time
	hadPass     map[types.UID]bool
}

// Delay returns how long to postpone the check of a database or login, or 0 to check it now. A newly started operator
// should check its groups first. So while groups are waiting, an object that needs nothing is postponed by up to a
// minute.
//
// Only an object's first pass is postponed, so any event ends the delay. A nil Start postpones nothing.
func (s *Start) Delay(object Object, target Server) time.Duration {
	if s == nil {
		return 0
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	if s.hadPass == nil { // this is the first pass of the process
		s.firstPassAt = s.Clock.Now()
		s.hadPass = map[types.UID]bool{}
	}

	// Each object has its own deadline, so that the postponed checks do not all come at once.
	remaining := maxFirstCheckDelay - stableFraction(
		maxFirstCheckDelay/2, object.GetUID(),
	) - s.Clock.Since(s.firstPassAt)
	if remaining <= 0 || s.hadPass[object.GetUID()] {
		return 0
	}

	s.hadPass[object.GetUID()] = true
	if target.check != nil || !isSettled(object, target) || !s.AreGroupsWaiting() {
		return 0
	}

	return remaining
}

// isSettled reports whether an object was ready when it was last checked, and neither it nor its server shows a change.
func isSettled(object Object, server Server) bool {
	canSendTasks := server.WhyUnavailable == "" && server.OlderDuplicate == ""
	isHealthyGroup := server.Group != nil && server.Group.Status.Phase == v1alpha1.PhaseHealthy

	return wasReadyAndIsUnchanged(object) && canSendTasks && isHealthyGroup
}

// wasReadyAndIsUnchanged reports whether an object was ready when it was last checked, and asks for nothing new.
func wasReadyAndIsUnchanged(object Object) bool {
	ready := StoredReady(object, metav1.Condition{})
	return ready.Status == metav1.ConditionTrue && IsUnchanged(object)
}

// IsUnchanged reports whether the status is of the object's present spec, and the object asks for nothing new.
func IsUnchanged(object Object) bool {
	request, err := PendingRequest(object)
	hasWork := request != nil || err != nil || object.Declaration().Unfinished

	return StoredReady(object, metav1.Condition{}).ObservedGeneration == object.GetGeneration() && !hasWork
}
