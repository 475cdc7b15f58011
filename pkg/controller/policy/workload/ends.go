package workload

import (
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// Ends remembers, for deleted pods, what their last status proves. That status proves a stop only if the kubelet
// terminated the pod, not if the pod was force-deleted. It is safe for concurrent use.
type Ends struct {
	mu          sync.Mutex
	byPod       map[types.UID]End
	oldestFirst []types.UID
}

// maxEnds is the number of pods that Ends remembers. The oldest entry is dropped first.
const maxEnds = 4096

// NewEnds returns an empty Ends.
func NewEnds() *Ends { return &Ends{byPod: map[types.UID]End{}} }

// NoteDeleted remembers what the last status of a deleted pod proves about whether its containers have stopped. A
// status that proves nothing is not stored. Beyond maxEnds pods, the oldest is forgotten.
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

	if e.byPod[pod.UID] != endUnproven {
		return // already recorded
	}

	e.byPod[pod.UID] = end
	e.oldestFirst = append(e.oldestFirst, pod.UID)
	if len(e.oldestFirst) > maxEnds {
		delete(e.byPod, e.oldestFirst[0])
		e.oldestFirst = e.oldestFirst[1:]
	}
}

// Of returns what the last status of a deleted pod proves about whether its containers have stopped. For an unknown pod
// it returns the zero End, which proves nothing.
func (e *Ends) Of(uid types.UID) End {
	e.mu.Lock()
	defer e.mu.Unlock()

	return e.byPod[uid]
}
