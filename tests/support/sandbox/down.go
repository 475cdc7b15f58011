package sandbox

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// Down removes the sandbox, and on the user's cluster asks first.
func (s *Sandbox) Down(ctx context.Context) error {
	if s.Cluster == nil {
		found, err := s.takeInventory(ctx)
		if err != nil {
			return err
		}

		if len(found.own) == 0 {
			fmt.Fprintf(s.Streams.ErrOut, "The cluster of context %s has nothing that make %s has created.\n",
				s.Context, s.Name)

			return nil
		}

		fmt.Fprintf(s.Streams.ErrOut,
			"Delete from the cluster of context %s (%s), with all servers and data: namespace %s\n",
			s.Context, s.Config.Host, strings.Join(slices.Sorted(maps.Keys(found.own)), " and "))

		if err := s.confirm(); err != nil {
			return err
		}
	}

	if err := s.Remove(ctx); err != nil {
		return err
	}

	s.showRemains(ctx)

	return nil
}

// Remove deletes what the sandbox has created. It can be repeated after an interruption.
func (s *Sandbox) Remove(ctx context.Context) (err error) {
	if s.Cluster != nil {
		return s.Cluster.Down(ctx)
	}

	defer s.progress.Stop()

	if s.found, err = s.takeInventory(ctx); err != nil || len(s.found.own) == 0 {
		return err
	}

	// The operator goes last, because it removes the finalizers in the namespace.
	if err := s.deleteNamespace(ctx, s.Namespace); err != nil {
		return err
	}

	if err := s.uninstall(ctx); err != nil {
		return err
	}

	if err := s.deleteNamespace(ctx, s.OperatorNamespace); err != nil {
		return err
	}

	s.warnOfVolumes(ctx)
	s.found, err = s.takeInventory(ctx)

	return err
}

// warnOfVolumes names the volumes that their StorageClass keeps, and that can cost money.
func (s *Sandbox) warnOfVolumes(ctx context.Context) {
	var volumes corev1.PersistentVolumeList
	if err := s.Client.List(ctx, &volumes); err != nil {
		s.progress.Warn("cannot tell whether volumes are left: %v", err)
	}

	for _, v := range volumes.Items {
		if c := v.Spec.ClaimRef; c != nil &&
			c.Namespace == s.Namespace &&
			v.Spec.PersistentVolumeReclaimPolicy == corev1.PersistentVolumeReclaimRetain {
			s.progress.Warn("PersistentVolume %s has the reclaim policy Retain; delete it and its disk yourself",
				v.Name)
		}
	}
}
