package journal_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/journal"
)

var night = time.Date(2027, 1, 10, 3, 0, 0, 0, time.UTC)

// recorded is an instance whose journal follows each change.
type recorded struct {
	t *testing.T
	*v1alpha1.SQLServerInstance
}

func newRecorded(t *testing.T) recorded {
	t.Helper()

	r := recorded{t, &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Name: "shop", UID: "u"}}}
	r.change("spec: {image: old}")

	return r
}

// change merges YAML into the instance, and returns the new entries as texts.
func (r recorded) change(text string) []string {
	r.t.Helper()

	if err := yaml.UnmarshalStrict([]byte(text), r.SQLServerInstance); err != nil {
		r.t.Fatal(err)
	}

	if strings.Contains(text, "spec:") {
		r.Generation++
	}

	return r.look()
}

func (r recorded) look(seen ...v1alpha1.JournalEntry) (added []string) {
	known := 0
	if r.Status.Journal != nil {
		known = len(r.Status.Journal.Entries)
	}

	r.Status.Journal = journal.Next(server.Of(r.SQLServerInstance), seen, night)

	return texts(r.Status.Journal.Entries[known:])
}

func (r recorded) note(reason string, settings ...string) {
	metav1.SetMetaDataAnnotation(&r.ObjectMeta, v1alpha1.AnnotationChangeNote, journal.FormatNote(
		v1alpha1.ChangeNote{Command: "verb", By: "dba", Reason: reason, Settings: settings}))
}

func texts(entries []v1alpha1.JournalEntry) (all []string) {
	for _, e := range entries {
		all = append(all, fmt.Sprintf("%s|%s|%s|%s|%s|%s", e.Kind, e.Subject, e.Old, e.New, e.By, e.Reason))
	}

	return all
}

func want(t *testing.T, got []string, wanted ...string) {
	t.Helper()

	if !slices.Equal(got, wanted) {
		t.Errorf("got %q, want %q", got, wanted)
	}
}

func imageManagedBy(manager string) string {
	return "\nmetadata: {managedFields: [{manager: creator, fieldsV1: {'f:spec': {}}}, " +
		"{manager: " + manager + ", fieldsV1: {'f:spec': {'f:image': {}}}}]}"
}

func TestAChange_NamesThePluginsUserOnlyForThePluginsOwnChange(t *testing.T) {
	t.Parallel()

	r := newRecorded(t)
	want(t, texts(r.Status.Journal.Entries))

	r.note("CHG-1", "spec.image")
	want(t, r.change("spec: {image: a}"+imageManagedBy(journal.PluginManager)), "spec|spec.image|old|a|dba|CHG-1")
	want(t, r.change("spec: {image: ''}\nmetadata: {managedFields: []}"), "spec|spec.image|a|||")

	// Git has overwritten the plugin's change before the operator saw it.
	r.note("CHG-2", "spec.image")
	want(t, r.change("spec: {image: b}"+imageManagedBy("flux")),
		"spec|spec.image||b|flux|", "request|verb||requested|dba|CHG-2")

	// The note of the first of two commands was replaced before the operator saw it.
	r.note("CHG-3", "pause")
	r.Annotations[v1alpha1.AnnotationPaused] = "true"
	want(t, r.change("spec: {image: c}"+imageManagedBy(journal.PluginManager)),
		"control|pause||on|dba|CHG-3", "spec|spec.image|b|c|mssql-plugin|")
	want(t, r.look())
}

func TestANewDefault_IsNoChange(t *testing.T) {
	t.Parallel()

	r := newRecorded(t)
	r.Spec.Image = "default"
	want(t, r.look())
}

func TestRequestsAndFences_AreRecordedWithTheirResult(t *testing.T) {
	t.Parallel()

	r := newRecorded(t)
	for _, id := range []string{"r1", "r2"} {
		r.note(id, "request")
		r.Annotations[v1alpha1.AnnotationRequest] = v1alpha1.Request{ID: id, Kind: v1alpha1.RequestRestart}.String()
		want(t, r.look(), "request|restart||requested|dba|"+id)
	}

	want(t, r.change("status: {lastRequest: {id: r2, kind: restart, result: Refused, reason: Paused, "+
		"completedAt: '2027-01-10T03:00:00Z'}}"), "request|restart||refused: Paused||")

	want(t, r.change("status: {restore: {phase: Skipped, completedAt: '2027-01-10T03:00:00Z'}}"))

	r.Annotations = map[string]string{v1alpha1.AnnotationFenced: `[{"replica":"shop-0"}]`}
	want(t, r.look(), "control|fence of shop-0||on||")

	r.Annotations = nil
	want(t, r.look(), "control|fence of shop-0|on|||")
}

func TestSecrets_AreNotRecordedButTheirChangeIs(t *testing.T) {
	t.Parallel()

	for _, spec := range []string{
		"additionalEnvVars: [{name: TOKEN, value: %s}]",
		"sidecars: [{name: agent, args: [%s]}]",
		"podAnnotations: {token: %s}",
		"image: 'https://user:%s@store'",
		"image: 'https://store?sig=%s'",
	} {
		r := newRecorded(t)
		for _, secret := range []string{"hunter1", "hunter2"} {
			added := r.change("spec: {" + fmt.Sprintf(spec, secret) + "}")

			stored, _ := json.Marshal(r.Status.Journal)
			if len(added) == 0 || strings.Contains(string(stored), "hunter") {
				t.Errorf("%s: added %q to %s", spec, added, stored)
			}
		}
	}
}

func TestACrashLoop_PushesOutNoChangeAndIsNotWrittenTwice(t *testing.T) {
	t.Parallel()

	r := newRecorded(t)
	r.change("spec: {image: " + strings.Repeat("x", 5000) + "}")

	var crashes []v1alpha1.JournalEntry
	for i := range 100 {
		at := metav1.NewTime(night.Add(time.Duration(i/7) * time.Second))
		crashes = append(crashes, v1alpha1.JournalEntry{At: at, Kind: v1alpha1.JournalCrash, Subject: fmt.Sprint(i)})
	}

	r.look(crashes...)
	first := r.Status.Journal.DeepCopy()
	slices.Reverse(crashes)
	r.look(crashes...)

	entries := first.Entries
	if len(entries) != journal.MaxPerKind+1 || entries[0].Kind != v1alpha1.JournalSpec || len(entries[0].New) > 300 ||
		entries[journal.MaxPerKind].Subject != "99" || !reflect.DeepEqual(first, r.Status.Journal) {
		t.Errorf("first %q, then %q", texts(entries), texts(r.Status.Journal.Entries))
	}

	if got := journal.CrashesSince(first, night.Add(14*time.Second)); len(got) != 2 {
		t.Errorf("the latest crashes are %q", texts(got))
	}
}

func TestAPod_ShowsACrashButNoOrderlyEnd(t *testing.T) {
	t.Parallel()

	at := metav1.NewTime(night)
	exit := &corev1.ContainerStateTerminated{ExitCode: 137, FinishedAt: at, Message: "last output"}
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "shop-0"}, Spec: corev1.PodSpec{NodeName: "n"}}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name:                 v1alpha1.ContainerName,
		State:                corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: at}},
		LastTerminationState: corev1.ContainerState{Terminated: exit},
	}}

	const start = "start|shop-0||started on node n||"
	want(t, texts(journal.OfPod(pod)), "crash|shop-0||exit code 137||", start)

	pod.DeletionTimestamp = &at
	want(t, texts(journal.OfPod(pod)), start)

	pod.DeletionTimestamp, exit.ExitCode = nil, 0
	want(t, texts(journal.OfPod(pod)), start)
}

func TestADatabase_ShowsItsCommandItsRestoreAndItsDeletion(t *testing.T) {
	t.Parallel()

	at := metav1.NewTime(night)
	database := &v1alpha1.SQLServerDatabase{ObjectMeta: metav1.ObjectMeta{Name: "sales", DeletionTimestamp: &at}}
	database.Annotations = map[string]string{v1alpha1.AnnotationChangeNote: journal.FormatNote(
		v1alpha1.ChangeNote{Command: "restore", By: "dba", Reason: "INC-1", At: at})}
	database.Status.Restore = &v1alpha1.DatabaseRestoreStatus{
		Phase: v1alpha1.RestoreDone, RestoredTo: "noon", CompletedAt: &at,
	}

	r := newRecorded(t)
	want(t, r.look(journal.OfObject(database)...), "object|database sales||restore|dba|INC-1",
		"restore|database sales||restored to noon||", "object|database sales||its object was deleted||")

	later := newRecorded(t)
	later.CreationTimestamp = metav1.NewTime(night.Add(time.Second))
	want(t, later.look(journal.OfObject(database)...))
}
