package kube

import (
	"context"
	"slices"
	"testing"
	"time"

	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	recording "k8s.io/client-go/tools/events"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/events"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
)

// eventSink takes what the broadcaster sends to the API server.
type eventSink struct{ created chan string }

func (s eventSink) Create(_ context.Context, e *eventsv1.Event) (*eventsv1.Event, error) {
	s.created <- e.Note
	return e, nil
}

func (s eventSink) Update(_ context.Context, e *eventsv1.Event) (*eventsv1.Event, error) {
	return e, nil
}

func (s eventSink) Patch(_ context.Context, e *eventsv1.Event, _ []byte) (*eventsv1.Event, error) {
	return e, nil
}

// The broadcaster counts events with the same type, reason, action and object as one, whatever
// their texts are.
func TestEventsOfOnePassKeepTheirTexts(t *testing.T) {
	t.Parallel()
	g, _, _ := statustest.HealthyGroup()
	sink := eventSink{make(chan string, 20)}
	broadcaster := recording.NewBroadcaster(sink)
	defer broadcaster.Shutdown()

	if err := broadcaster.StartRecordingToSinkWithContext(t.Context()); err != nil {
		t.Fatal(err)
	}

	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}

	s := &Client{Recorder: broadcaster.NewRecorder(scheme, "test")}

	condition := func(status metav1.ConditionStatus) (out []metav1.Condition) {
		for _, c := range []string{v1alpha1.ConditionAvailable, v1alpha1.ConditionFailoverReady} {
			out = append(out, metav1.Condition{Type: c, Status: status, Reason: v1alpha1.ReasonAsExpected})
		}

		return out
	}
	s.RecordEvents(g, events.Transitions(condition(metav1.ConditionFalse), condition(metav1.ConditionTrue), "", "", ""))

	want := []string{"Available is True: ", "FailoverReady is True: "}
	for _, replica := range g.ReplicaNames() {
		s.RecordEvent(g, "Normal", v1alpha1.EventPodCreated, "Create", "created pod %s", replica)
		want = append(want, "created pod "+replica)
	}

	deadline := time.After(10 * time.Second)
	for len(want) > 0 {
		select {
		case note := <-sink.created:
			want = slices.DeleteFunc(want, func(w string) bool { return w == note })
		case <-deadline:
			t.Fatalf("lost: %q", want)
		}
	}
}
