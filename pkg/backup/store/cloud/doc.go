// Package cloud opens a [store.Store] on Amazon S3, a compatible store, or Azure Blob Storage. It is the
// only package that imports their clients, which sign and retry requests and obtain cloud identities. It
// adds what is the same for both:
// prefixes, deadlines, transfers that resume and need constant memory, and errors with a remedy.
//
// Begin reading at [Open] and at the type remote, which implements the store on a backend (s3 or azure).
package cloud
