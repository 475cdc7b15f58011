package journal

import (
	"encoding/json"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// PluginManager is the field manager of the plugin's changes. Its name must not begin with kubectl, because Flux
// reverts the changes of such managers unless Git has them too.
const PluginManager = "mssql-plugin"

// ChangedSettings returns what a note lists for a change of a server.
func ChangedSettings(before, after server.View) []string {
	return changedKeys(settingsOf(before).values(), settingsOf(after).values())
}

// FormatNote returns the value of [v1alpha1.AnnotationChangeNote].
func FormatNote(note v1alpha1.ChangeNote) string {
	text, _ := json.Marshal(note) // It has only texts and a time.
	return string(text)
}

// noteOf returns an object's note with texts that fit a journal. It is empty if there is no readable one.
func noteOf(object metav1.Object) v1alpha1.ChangeNote {
	var note v1alpha1.ChangeNote
	if json.Unmarshal([]byte(object.GetAnnotations()[v1alpha1.AnnotationChangeNote]), &note) != nil {
		return v1alpha1.ChangeNote{}
	}

	note.Command, note.By, note.Reason = shorten(note.Command), shorten(note.By), shorten(note.Reason)

	return note
}
