// Package kube is how the reconcilers of availability groups and instances use the API server: cached and live reads,
// server-side apply that writes nothing without a change, events, watches, and the check for outdated CRDs.
package kube
