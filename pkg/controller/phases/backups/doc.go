// Package backups is the operator's side of taking backups. The instance managers keep the schedule and do the work.
// This package gives them the policy, the archive, the store's credentials and the public half of the recovery key; it
// turns their reports into conditions; and it passes on the request backup.
//
// Nothing here blocks the creation of pods or waits for a server. The choices (archive.go, policy.go, health.go,
// progress.go) make no calls. Begin reading at Ensure in reconciler.go, and at Observe in observe.go.
package backups
