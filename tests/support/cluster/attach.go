package cluster

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func attacherTools() toolset {
	const module = "github.com/kubernetes-csi/external-attacher/v4"

	return toolset{
		name:     "external-attacher",
		version:  attacherVersion,
		module:   module,
		binaries: map[string]string{"csi-attacher": module + "/cmd/csi-attacher"},
	}
}

// AttachVolumes makes the controller manager and the real attacher attach each volume to its node before it is mounted.
// Call it before any pod has a volume.
func (l *Local) AttachVolumes(ctx context.Context) error {
	if err := l.binaries().buildMissing(ctx, attacherTools(), "csi-attacher"); err != nil {
		return err
	}

	return l.withLockedSession(ctx, func(s *session) error {
		client, err := s.client()
		if err != nil {
			return err
		}

		drivers := client.StorageV1().CSIDrivers()

		driver := s.plan.objects().driver
		driver.Spec.AttachRequired = new(true) // the field is immutable
		if err := drivers.Delete(ctx, driver.Name, metav1.DeleteOptions{}); err != nil {
			return err
		}

		if _, err := drivers.Create(ctx, driver, metav1.CreateOptions{}); err != nil {
			return err
		}

		return s.startControlPlaneComponent("csi-attacher", []string{
			s.plan.bins.path(attacherTools(), "csi-attacher"),
			"--csi-address=" + s.layout.csiSocket(),
			"--kubeconfig=" + s.layout.userKubeconfig("csi"),
			"--v=2",
		})
	})
}
