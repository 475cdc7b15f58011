package journal

import (
	"cmp"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/podstate"
)

// seen collects the entries that the current state of an object proves.
type seen []v1alpha1.JournalEntry

// add adds an entry, unless its time is not set.
func (s *seen) add(at *metav1.Time, kind v1alpha1.JournalKind, subject, what string) {
	if !at.IsZero() {
		*s = append(*s, v1alpha1.JournalEntry{At: *at, Kind: kind, Subject: shorten(subject), New: shorten(what)})
	}
}

// OfPod returns the starts and crashes of SQL Server's container that a pod shows.
func OfPod(pod *corev1.Pod) []v1alpha1.JournalEntry {
	var entries seen

	container := podstate.ServerContainer(pod)
	for _, exit := range []*corev1.ContainerStateTerminated{
		container.LastTerminationState.Terminated, container.State.Terminated,
	} {
		// The kubelet kills a container that takes too long to stop.
		if exit != nil && exit.ExitCode != 0 && pod.DeletionTimestamp == nil {
			entries.add(&exit.FinishedAt, v1alpha1.JournalCrash, pod.Name, podstate.ExitText(exit))
		}
	}

	if running := container.State.Running; running != nil {
		entries.add(&running.StartedAt, v1alpha1.JournalStart, pod.Name, "started on node "+pod.Spec.NodeName)
	}

	return entries
}

// Declared is a database or a login.
type Declared interface {
	metav1.Object
	Declaration() v1alpha1.Declaration
}

// OfObject returns what a database or a login shows of its past: the plugin's latest command, the result of the latest
// request and restore, and its deletion.
func OfObject(object Declared) []v1alpha1.JournalEntry {
	declaration := object.Declaration()
	subject := declaration.What + " " + declaration.Name
	note := noteOf(object)

	var entries seen
	if entries.add(&note.At, v1alpha1.JournalObject, subject, note.Command); len(entries) > 0 {
		entries[0].By, entries[0].Reason = cmp.Or(note.By, PluginManager), note.Reason
	}

	if result := *declaration.LastRequest; result != nil {
		entries.add(result.CompletedAt, v1alpha1.JournalRequest, result.Kind+" of "+subject, resultText(result))
	}

	if database, isDatabase := object.(*v1alpha1.SQLServerDatabase); isDatabase && database.Status.Restore != nil {
		restore := database.Status.Restore
		entries.add(restore.CompletedAt, v1alpha1.JournalRestore, subject,
			restoreText(string(restore.Phase), restore.RestoredTo))
	}

	entries.add(object.GetDeletionTimestamp(), v1alpha1.JournalObject, subject, "its object was deleted")

	return entries
}

// ofServer returns the results of a server's latest request and of its restore.
func ofServer(view server.View) []v1alpha1.JournalEntry {
	var entries seen

	if result := view.Status().LastRequest; result != nil {
		entries.add(result.CompletedAt, v1alpha1.JournalRequest, requestName(result.Kind, result.Target),
			resultText(result))
	}

	if restore := view.Status().Restore; restore != nil && restore.Phase != v1alpha1.ServerRestoreSkipped {
		entries.add(restore.CompletedAt, v1alpha1.JournalRestore, "all databases",
			restoreText(string(restore.Phase), restore.RestoredTo))
	}

	return entries
}

func requestName(kind, target string) string { return strings.TrimSpace(kind + " " + target) }

func resultText(result *v1alpha1.LastRequestStatus) string {
	if result.Result == v1alpha1.RequestDone || result.Reason == "" {
		return strings.ToLower(result.Result)
	}

	return strings.ToLower(result.Result) + ": " + result.Reason
}

func restoreText(phase, restoredTo string) string {
	if phase != string(v1alpha1.RestoreDone) || restoredTo == "" {
		return strings.ToLower(phase)
	}

	return "restored to " + restoredTo
}
