package declared

import (
	"strconv"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// starting is a new operator with a ready database on a healthy group, while other groups wait for their turn.
type starting struct {
	clock      *clocktesting.FakeClock
	start      *Start
	groupsWait bool
	db         *v1alpha1.SQLServerDatabase
	server     Server
}

func newStarting() *starting {
	s := &starting{
		clock:      clocktesting.NewFakeClock(time.Unix(1e9, 0)),
		groupsWait: true,
		db:         &v1alpha1.SQLServerDatabase{},
		server:     Server{View: server.Of(&v1alpha1.SQLServerAvailabilityGroup{})},
	}
	s.start = &Start{Clock: s.clock, AreGroupsWaiting: func() bool { return s.groupsWait }}
	s.server.Group.Status.Phase = v1alpha1.PhaseHealthy
	FillStatus(s.db, Ready("ready"), nil, s.clock.Now())

	return s
}

func (s *starting) delay() time.Duration { return s.start.Delay(s.db, s.server) }

func TestStart_PostponesOnceAndForAMinuteAtMost(t *testing.T) {
	t.Parallel()

	seconds := map[time.Duration]bool{}
	for i := range 100 {
		s := newStarting()

		s.db.UID = types.UID("uid-" + strconv.Itoa(i))
		delay := s.delay()
		if delay < 30*time.Second || delay > time.Minute {
			t.Fatalf("%s is postponed by %s", s.db.UID, delay)
		}

		seconds[delay/time.Second] = true
		if s.delay() != 0 {
			t.Fatalf("%s is postponed again", s.db.UID)
		}
	}

	if len(seconds) < 20 {
		t.Errorf("100 checks fall into %d seconds", len(seconds))
	}
}

func TestStart_DoesNotPostponeWhatMayNeedWork(t *testing.T) {
	t.Parallel()

	annotate := func(request string) func(*starting) {
		return func(s *starting) { metav1.SetMetaDataAnnotation(&s.db.ObjectMeta, v1alpha1.AnnotationRequest, request) }
	}
	for name, change := range map[string]func(*starting){
		"no group waits": func(s *starting) { s.groupsWait = false },
		"checked before": func(s *starting) { s.groupsWait = false; s.delay(); s.groupsWait = true },
		"after a minute": func(s *starting) { s.delay(); s.db.UID = "other"; s.clock.Step(time.Minute) },
		"a new object":   func(s *starting) { s.db.Status.Conditions = nil },
		"not ready": func(s *starting) {
			FillStatus(s.db, NotReady(v1alpha1.ReasonConflict, ""), nil, s.clock.Now())
		},
		"a changed spec":        func(s *starting) { s.db.Generation++ },
		"a request":             annotate(`{"id":"r1","kind":"join"}`),
		"an unreadable request": annotate("{"),
		"an older object":       func(s *starting) { s.server.OlderDuplicate = "other" },
		"no primary":            func(s *starting) { s.server.WhyUnavailable = "demo has no primary now" },
		"a degraded group":      func(s *starting) { s.server.Group.Status.Phase = v1alpha1.PhaseDegraded },
		"an instance": func(s *starting) {
			s.server = Server{View: server.Of(&v1alpha1.SQLServerInstance{})}
		},
	} {
		s := newStarting()
		if change(s); s.delay() != 0 {
			t.Errorf("%s: the check is postponed", name)
		}
	}
}
