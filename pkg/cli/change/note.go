package change

import (
	"context"
	"fmt"
	"maps"

	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/journal"
)

// addNote writes into a changed object who changes it and why, for the history. original is nil for a new object.
func (c *Call) addNote(ctx context.Context, original, changed client.Object) {
	if equality.Semantic.DeepEqual(original, changed) {
		return
	}

	var settings []string
	if _, isDeclared := changed.(Object); !isDeclared {
		settings = journal.ChangedSettings(server.Of(original), server.Of(changed))
	}

	annotations := map[string]string{}
	maps.Copy(annotations, changed.GetAnnotations())
	annotations[v1alpha1.AnnotationChangeNote] = c.note(ctx, settings)
	changed.SetAnnotations(annotations)
}

// NoteReason records --reason for a change that patches no object, such as a deletion. Such a change needs no right to
// patch, so a failure is only a warning.
func (c *Call) NoteReason(ctx context.Context, object client.Object) {
	if c.Reason == "" || c.Dry() {
		return
	}

	// The response must not replace the UID, on which a deletion depends.
	if err := c.AnnotateObject(ctx, copyObject(object), v1alpha1.AnnotationChangeNote, c.note(ctx, nil)); err != nil {
		fmt.Fprintf(c.Streams.ErrOut, "Warning: the reason is not recorded: %v\n", err)
	}
}

func (c *Call) note(ctx context.Context, settings []string) string {
	return journal.FormatNote(v1alpha1.ChangeNote{
		Command:  c.Verb,
		By:       c.WhoAmI(ctx),
		Reason:   c.Reason,
		At:       *c.Now(),
		Settings: settings,
	})
}
