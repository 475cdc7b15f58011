// Package restoretest proves the backups of groups and instances: it restores them on a temporary instance, has that
// instance check them, and deletes it.
//
// All state is in status.restoreTest, which only this package writes, so a new process continues a test.
// The source owns the temporary instance, and that owns its PVC and Secrets, so Kubernetes deletes all of
// them even while the operator is down.
//
// Only reconciler.go, pass.go and steps.go make calls. The other files are pure, and take the time as a parameter.
//
// Begin reading at [Reconciler.Pass].
package restoretest
