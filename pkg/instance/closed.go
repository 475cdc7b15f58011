//go:build linux

package instance

import (
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/backups/serverbackup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore/cutover"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
)

// assembleClosing connects the part that closes the server for a cutover. A server that was closed starts closed.
func (m *manager) assembleClosing(saver *serverbackup.Saver) {
	m.saver, m.closer = saver, cutover.New(m.Server, cutover.Deps{BackUpLast: m.backups.BackUpLast, Save: m.saveServerObjects})
	saver.Closing = m.closer.Closing
	m.closer.Set(v1alpha1.Closed(map[string]string{v1alpha1.AnnotationClosed: m.stateFile.Get().Closed}))
}

// applyClosedAnnotation passes on the resource's annotation, and stores it for a start while the API server does not respond.
func (m *manager) applyClosedAnnotation(annotations map[string]string) {
	m.closer.Set(v1alpha1.Closed(annotations))

	if text := annotations[v1alpha1.AnnotationClosed]; text != m.stateFile.Get().Closed {
		_, err := m.stateFile.Update(func(p *volume.State) { p.Closed = text })
		m.LogOnce("store the closure", err)
	}
}

// saveServerObjects writes the logins and jobs to the store now.
func (m *manager) saveServerObjects(ctx context.Context) error {
	own, err := m.site.Own()
	if err != nil {
		return err
	}

	return m.saver.Save(ctx, own)
}
