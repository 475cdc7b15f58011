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
	// GroupsWait reports whether any group waits for its turn.
	GroupsWait func() bool

	mu sync.Mutex
	// began is the time of the first pass, which follows the election. seen has the objects that have had
	// a pass in its minute.
	began time.Time
	seen  map[types.UID]bool
}

// Delay must be called in each pass. It returns by how long the object's check is postponed, or 0. Only the first pass
// over an object is postponed, so any event ends the delay. A nil Start postpones nothing.
func (t *Start) Delay(object Object, target Server) time.Duration {
	if t == nil {
		return 0
	}

	t.mu.Lock()
	defer t.mu.Unlock()

	if t.seen == nil {
		t.began = t.Clock.Now()
		t.seen = map[types.UID]bool{}
	}

	left := maxFirstCheckDelay - stableFraction(maxFirstCheckDelay/2, object.GetUID()) - t.Clock.Since(t.began)
	if left <= 0 || t.seen[object.GetUID()] {
		return 0
	}

	t.seen[object.GetUID()] = true
	if !isSettled(object, target) || !t.GroupsWait() {
		return 0
	}

	return left
}

// isSettled reports whether an object was ready when it was last checked, and neither it nor its server shows a change.
func isSettled(object Object, server Server) bool {
	ready := StoredReady(object, metav1.Condition{})
	request, err := PendingRequest(object)

	wasReady := ready.Status == metav1.ConditionTrue && ready.ObservedGeneration == object.GetGeneration()
	hasWork := request != nil || err != nil || object.Declaration().Unfinished
	canSendTasks := server.Why == "" && server.Older == ""
	isHealthyGroup := server.Group != nil && server.Group.Status.Phase == v1alpha1.PhaseHealthy

	isServerSettled := canSendTasks && isHealthyGroup

	return wasReady && !hasWork && isServerSettled
}
