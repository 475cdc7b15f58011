// Package store is what backups need of an object store, and the errors that a user can act on. It imports no client of
// any store: package cloud has those for S3 and Azure, and package storetest has one in memory.
package store
