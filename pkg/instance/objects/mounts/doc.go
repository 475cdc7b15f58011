// Package mounts lets the volumes for tempdb and backups come and go. It moves the files of tempdb,
// directs new backups away from a volume that was removed from the spec, and tells the operator when the
// server no longer needs that volume.
package mounts
