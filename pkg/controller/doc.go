// Package controller starts the operator process: it parses the options, waits for the API server, sets up the cache
// and leader election, and registers the reconcilers. Begin reading at Run in run.go.
//
// The reconcilers are in the packages group, standalone, database and login. A pass is one call of Reconcile. For
// groups and instances, package phases creates the Kubernetes objects and records its findings in a scope.Scope, from
// which package status computes the status. SQL Server is reached only through pkg/sql.
//
// All tests that need an API server are in this package, so that they share one.
package controller
