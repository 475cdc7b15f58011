package imagepull

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// GracePeriod is how long a refused login or connection must last before a command gives up. The kubelet tries again
// after 10 to 15 seconds. Its first try can lack a pull Secret that has just been created.
const GracePeriod = 18 * time.Second

// Watch follows the pods that a command waits for. The zero value is ready for use.
type Watch struct {
	failing map[types.UID]ongoingFailure
}

type ongoingFailure struct {
	Failure
	since time.Time
}

// Verdict is what a Watch concludes from the pods.
type Verdict int

const (
	// Fine means that no pull has failed.
	Fine Verdict = iota
	// Retrying means that a pull has failed, and that the next try may succeed.
	Retrying
	// Hopeless means that a pull fails until a person changes something.
	Hopeless
)

// See takes the present state of the pods, and returns the failure that matters most.
func (w *Watch) See(pods []corev1.Pod, now time.Time) (Failure, Verdict) {
	before := w.failing
	w.failing = map[types.UID]ongoingFailure{}

	worst := Failure{}
	verdict := Fine
	for i := range pods {
		f, ok := Of(&pods[i])
		if !ok || pods[i].DeletionTimestamp != nil {
			continue
		}

		s := ongoingFailure{Failure: f, since: now}
		if old, ok := before[pods[i].UID]; ok && old.Image == f.Image {
			s.since = old.since
			if f.Answer == "" { // while it backs off, an older kubelet no longer repeats the answer
				s.Failure = old.Failure
			}
		}

		w.failing[pods[i].UID] = s
		v := Hopeless
		if s.Cause == Unknown || ((s.Cause == Denied || s.Cause == Unreachable) && now.Sub(s.since) < GracePeriod) {
			v = Retrying
		}

		if v > verdict {
			worst = s.Failure
			verdict = v
		}
	}

	return worst, verdict
}
