// Package scope holds what one pass over one availability group or instance has found: its pods and volumes, the
// problems that a person must solve, the pending restart request, and when to reconcile again.
//
// Start at the type Scope. The phases fill a Scope, and package status reads it. This package does not
// call the API server.
package scope
