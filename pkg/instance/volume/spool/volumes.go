//go:build linux

package spool

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

// Volumes is the space of the volumes that backups and restores use: the data volume, the log volume if there is one,
// and the backup volume while it takes new files.
type Volumes map[v1alpha1.VolumeKind]Space

// VolumeFor returns the volume that holds the files of a kind. That is the volume of that kind if there is one, and
// otherwise the data volume.
func (v Volumes) VolumeFor(kind v1alpha1.VolumeKind) v1alpha1.VolumeKind {
	if _, has := v[kind]; has {
		return kind
	}

	return v1alpha1.VolumeData
}

// SpaceFor returns the space of the volume that holds the files of a kind.
func (v Volumes) SpaceFor(kind v1alpha1.VolumeKind) Space { return v[v.VolumeFor(kind)] }

// Need is the space that new files are about to take, in bytes for each kind of file. Files of the kind backup are in
// the spool.
type Need map[v1alpha1.VolumeKind]int64

// BytesOn returns how many of the needed bytes will be written to one volume. Several kinds of files can share a
// volume, such as logs and backups on the data volume.
func (n Need) BytesOn(volumes Volumes, volume v1alpha1.VolumeKind) (bytes int64) {
	for kind, needed := range n {
		if volumes.VolumeFor(kind) == volume {
			bytes += needed
		}
	}

	return bytes
}

// Volumes returns the total and the free space of each volume that backups and restores use. Without a Measure
// function, there is only the data volume.
func (s *Site) Volumes() (Volumes, error) {
	if s.Measure != nil {
		return s.Measure()
	}

	space, err := s.Disk.Space()

	return Volumes{v1alpha1.VolumeData: space}, err
}

// Measure returns a function that measures the volumes of a container that backups and restores use. split is nil if
// the container has no backup volume.
func Measure(options config.Options, split *Split) func() (Volumes, error) {
	return func() (Volumes, error) {
		volumes := Volumes{}
		for _, kind := range options.Mounted() {
			// A backup volume that is being removed takes no new files, and backups never use that of tempdb.
			isLeaving := kind == v1alpha1.VolumeBackup && split.leaving.Load()
			if kind == v1alpha1.VolumeTempDB || isLeaving {
				continue
			}

			space, err := Directory(options.VolumeDir(kind)).Space()
			if err != nil {
				return nil, err
			}

			volumes[kind] = space
		}

		return volumes, nil
	}
}
