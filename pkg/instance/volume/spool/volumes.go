//go:build linux

package spool

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

// Volumes is the space of the volumes that backups and restores use: the data volume, the log volume if there is one,
// and the backup volume while it takes new files.
type Volumes map[v1alpha1.VolumeKind]Space

// For returns the volume that holds the files of a kind: their own, or else the data volume.
func (v Volumes) For(kind v1alpha1.VolumeKind) v1alpha1.VolumeKind {
	if _, has := v[kind]; has {
		return kind
	}

	return v1alpha1.VolumeData
}

// Of returns the space for the files of a kind.
func (v Volumes) Of(kind v1alpha1.VolumeKind) Space { return v[v.For(kind)] }

// Need is what files are about to take, in bytes, by their kind. Those of the kind backup are in the spool.
type Need map[v1alpha1.VolumeKind]int64

// On returns the part of the need that falls on one volume.
func (n Need) On(v Volumes, volume v1alpha1.VolumeKind) (bytes int64) {
	for kind, b := range n {
		if v.For(kind) == volume {
			bytes += b
		}
	}

	return bytes
}

// Volumes measures the volumes.
func (s *Site) Volumes() (Volumes, error) {
	if s.Measure != nil {
		return s.Measure()
	}

	space, err := s.Disk.Space()

	return Volumes{v1alpha1.VolumeData: space}, err
}

// Measure returns the function that measures the volumes of a container. split is nil if it has no backup volume.
func Measure(o config.Options, split *Split) func() (Volumes, error) {
	return func() (v Volumes, err error) {
		v = Volumes{}
		for _, kind := range o.Mounted() {
			if kind == v1alpha1.VolumeTempDB || (kind == v1alpha1.VolumeBackup && split.leaving.Load()) {
				continue
			}

			if v[kind], err = Directory(o.VolumeDir(kind)).Space(); err != nil {
				return nil, err
			}
		}

		return v, nil
	}
}
