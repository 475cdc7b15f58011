// Package kubestore maps between the API objects and the vocabulary of pkg/sql/ag: the
// Lease is the authority, the custom resource's spec is the policy,
// its status holds the memory.
package kubestore
