//go:build linux

package instance

import (
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore/cutover"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
)

// assembleCloser creates the part that keeps clients out of the server during a cutover. The request for that is an
// annotation, of which the state file has a copy. A server that was closed before a restart therefore starts closed.
func (m *manager) assembleCloser() {
	m.closer = cutover.New(m.Server, cutover.Deps{
		CheckLastBackups: m.backups.CheckLastBackups,
		BackUpLast:       m.backups.BackUpLast,
		Save:             m.saveServerObjects,
	})

	storedAnnotations := map[string]string{v1alpha1.AnnotationClosed: m.stateFile.Get().Closed}
	m.closer.Set(v1alpha1.Closed(storedAnnotations))
}

// applyClosedAnnotation tells the closer whether the resource's annotation closes the server for a cutover. It also
// stores the annotation on the volume, so that it applies to a start while the API server does not respond.
func (m *manager) applyClosedAnnotation(annotations map[string]string) {
	m.closer.Set(v1alpha1.Closed(annotations))

	if text := annotations[v1alpha1.AnnotationClosed]; text != m.stateFile.Get().Closed {
		_, err := m.stateFile.Update(func(state *volume.State) { state.Closed = text })
		m.LogOnce("store the closure", err)
	}
}

// saveServerObjects writes the logins and jobs to this server's backup store now. A cutover needs that, so that the
// standby gets the newest ones.
func (m *manager) saveServerObjects(ctx context.Context) error {
	ownStore, err := m.site.OpenOwnStore()
	if err != nil {
		return err
	}

	return m.saver.Save(ctx, ownStore)
}
