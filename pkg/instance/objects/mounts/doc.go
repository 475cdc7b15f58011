// Package mounts adds and removes the volumes for tempdb and backups. It moves the files of tempdb,
// directs new backups away from a volume that was removed from the spec, and tells the operator when the
// server no longer needs that volume.
package mounts
