package decide

import "testing"

func TestAFenceThatNoWaitEndsIsTheLongestInAnyOrder(t *testing.T) {
	t.Parallel()

	endless := fence{why: "no wait helps"}
	short := fence{why: "short", remainingWait: second}
	long := fence{why: "long", remainingWait: 9 * second}

	for _, fences := range [][]fence{{endless, short, long}, {short, endless, long}, {long, short, endless}} {
		if got, _ := longestOpenFence(fences); got.why != endless.why {
			t.Errorf("%+v: got %q", fences, got.why)
		}
	}
}
