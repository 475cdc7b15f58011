package lostvolumes

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

func TestABackupVolumeOnAGoneNodeGoesOnlyWithConsent(t *testing.T) {
	t.Parallel()

	released.CheckSince(t, "0.3.0", "backup volumes", func(_ *testing.T, r *released.Release) {
		r.Broken("one is deleted 30 minutes after its node", "it needs automaticReseed")
	})

	for _, consent := range []bool{false, true} {
		w := newGroupWithLocalVolumes(t)
		w.group.Spec.AutomaticReseed = consent
		w.group.Spec.Storage.Volumes.Backup = w.group.Spec.Storage.Volumes.Log

		claim := w.claim("tempdb-shop-2")
		claim.ObjectMeta = w.meta("backup-shop-2")
		claim.Spec.VolumeName = claim.Name
		w.must(w.Create(t.Context(), claim))
		w.must(w.Create(t.Context(), newLocalVolume(claim.Name, corev1.LabelHostname, "gone")))

		if w.pass(); w.claim(claim.Name) == nil {
			t.Fatal("the node gets no time to come back")
		}

		w.clock.SetTime(statustest.Now.Add(NodeGracePeriod))
		problems := fmt.Sprint(w.pass().Problems)

		if isGone := w.claim(claim.Name) == nil; isGone != consent {
			t.Errorf("consent: %t, deleted: %t", consent, isGone)
		}

		if !consent && !strings.Contains(problems, "kubectl delete pvc backup-shop-2") {
			t.Errorf("no command leads on: %s", problems)
		}
	}
}
