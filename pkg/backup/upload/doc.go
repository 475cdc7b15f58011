// Package upload is the protocol by which the plugin sends backup files to the spool of a pod, and its sending side.
// The receiving side is pkg/instance/restore/uploads. The reasons are in docs/adr/0056-uploading-backup-files.md.
package upload
