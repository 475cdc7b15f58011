// Package kubestore keeps the state of an availability group in the Kubernetes API. It converts between API objects
// and the types of pkg/sql/ag:
//
//   - The authority (also called the record) says which replica may write. It is stored in the group's Lease.
//   - The policy is what the user wants. It comes from the spec and the annotations of the group's resource.
//   - The memory is what one pass of the operator leaves for the next. It is stored in the resource's status.
//
// Begin with [Store] in store.go. The compare-and-swap of the Lease is [Leases.Swap].
package kubestore
