package workload

import (
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// Ends remembers, for deleted pods, what their last status proves. That status proves a stop only if the kubelet
// terminated the pod, not if the pod was force-deleted. It is safe for concurrent use.
type Ends struct {
	mu    sync.Mutex
	seen  map[types.UID]End
	order []types.UID
}

// maxEnds is the number of pods that Ends remembers. The oldest entry is dropped first.
const maxEnds = 4096

// NewEnds returns an empty Ends.
func NewEnds() *Ends { return &Ends{seen: map[types.UID]End{}} }

// NoteDeleted records the last status of a pod from its deletion event.
func (e *Ends) NoteDeleted(pod *corev1.Pod) {
	if pod == nil {
		return
	}

	end := endFromStatus(pod)
	if end == endUnproven {
		return
	}

	e.mu.Lock()
	defer e.mu.Unlock()

	if e.seen[pod.UID] != endUnproven {
		return
	}

	e.seen[pod.UID] = end
	e.order = append(e.order, pod.UID)
	if len(e.order) > maxEnds {
		delete(e.seen, e.order[0])
		e.order = e.order[1:]
	}
}

// Of returns what is known about the deleted pod with this UID. The zero End proves nothing.
func (e *Ends) Of(uid types.UID) End {
	e.mu.Lock()
	defer e.mu.Unlock()

	return e.seen[uid]
}
