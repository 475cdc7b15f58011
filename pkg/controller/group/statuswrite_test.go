package group

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestReportStatus_AWriteThatHangsHoldsUpOnePassBriefly(t *testing.T) {
	t.Parallel()

	synctest.Test(t, func(t *testing.T) {
		release := make(chan struct{})
		defer close(release)

		hang := func(
			context.Context, client.Client, string, client.Object, client.Patch, ...client.SubResourcePatchOption,
		) error {
			<-release
			return nil
		}

		w := newDeferringWorld(t)
		api, _ := w.Client.Client.(client.WithWatch)
		w.Client.Client = interceptor.NewClient(api, interceptor.Funcs{SubResourcePatch: hang})
		began := time.Now()

		for range 5 {
			if wasCurrent, _ := w.reportStatus(t.Context(), w.factsAfter(0, ag.RoleResolving)); wasCurrent {
				t.Error("the status counts as up to date")
			}
		}

		if took := time.Since(began); took != statusWait {
			t.Errorf("five passes have waited for %s, want %s", took, statusWait)
		}
	})
}

// A controller that was frozen finds its pass canceled, because another one has become the leader.
func TestReportStatus_ACanceledPassWritesNothing_AndOneThatRanOutOfTimeDoes(t *testing.T) {
	t.Parallel()

	for ending, wantsWrite := range map[error]bool{context.Canceled: false, context.DeadlineExceeded: true} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()

			if errors.Is(ending, context.Canceled) {
				cancel()
			}

			<-ctx.Done()

			w := newDeferringWorld(t)
			before := w.storedStatus(t).Phase

			_, _ = w.reportStatus(ctx, w.factsAfter(0, ag.RoleResolving))
			synctest.Wait()

			if isWritten := w.storedStatus(t).Phase != before; isWritten != wantsWrite {
				t.Errorf("after %q, the status is written: %t, want %t", ending, isWritten, wantsWrite)
			}
		})
	}
}
