package create

import (
	"context"
	"slices"
	"strings"

	storagev1 "k8s.io/api/storage/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// warnOfImmovableVolumes warns if --move-on-node-loss cannot work, because a volume's StorageClass has no CSI driver.
// The operator warns too, but only once the volumes exist. If the classes cannot be listed, it does nothing.
func (o *options) warnOfImmovableVolumes(ctx context.Context, kube client.Reader) {
	if !o.settings.Moves {
		return
	}

	var classes storagev1.StorageClassList
	if err := kube.List(ctx, &classes); err != nil {
		return
	}

	usedClasses := []string{o.settings.StorageClass}
	if o.settings.StorageClass == "" {
		usedClasses = []string{defaultClass(classes.Items)}
	}

	for _, volume := range o.settings.Volumes {
		usedClasses = append(usedClasses, volume.Class)
	}

	for _, class := range classes.Items {
		// The name of a CSI driver cannot have a slash. That of an in-tree provisioner always has one.
		if slices.Contains(usedClasses, class.Name) && strings.Contains(class.Provisioner, "/") {
			o.printWarning("%s cannot move if its node is lost: the provisioner of StorageClass %s, %s, "+
				"is not a CSI driver. "+
				"The class cannot change later: before you store data, create the instance on a class of a CSI driver",
				o.settings.Name, class.Name, class.Provisioner)
		}
	}
}

// defaultClass returns the class of a PVC that names none, or "". Among several defaults, Kubernetes takes the newest.
func defaultClass(classes []storagev1.StorageClass) string {
	var newest storagev1.StorageClass

	for _, class := range classes {
		isDefault := class.Annotations["storageclass.kubernetes.io/is-default-class"] == "true"

		if isDefault && !class.CreationTimestamp.Before(&newest.CreationTimestamp) {
			newest = class
		}
	}

	return newest.Name
}
