// Package benchbackup measures backups against SeaweedFS: `make bench-backup`. It fails when a figure misses its limit.
package benchbackup
