package create

import (
	"context"
	"slices"
	"strings"

	storagev1 "k8s.io/api/storage/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// warnOfImmovableVolumes names the StorageClasses on which --move-on-node-loss can never work. The operator warns too,
// but only when the class can no longer change. Users who may not list classes get only that warning.
func (o *options) warnOfImmovableVolumes(ctx context.Context, kube client.Reader) {
	if !o.group.Moves {
		return
	}

	var classes storagev1.StorageClassList
	if err := kube.List(ctx, &classes); err != nil {
		return
	}

	used := []string{o.group.StorageClass}
	if o.group.StorageClass == "" {
		used = []string{defaultClass(classes.Items)}
	}

	for _, volume := range o.group.Volumes {
		used = append(used, volume.Class)
	}

	for _, class := range classes.Items {
		// The name of a CSI driver cannot have a slash. That of an in-tree provisioner always has one.
		if slices.Contains(used, class.Name) && strings.Contains(class.Provisioner, "/") {
			o.printWarning("%s cannot move if its node is lost: the provisioner of StorageClass %s, %s, "+
				"is not a CSI driver. "+
				"The class cannot change later: before you store data, create the instance on a class of a CSI driver",
				o.group.Name, class.Name, class.Provisioner)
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
