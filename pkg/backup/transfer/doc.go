// Package transfer moves files between the spool and the store, and proves that they arrived whole. It also
// encrypts and decrypts the files that are sealed for the recovery key.
//
// [Direct] does so in the calling process. [Child] has a child process do it, so that no byte of a backup
// passes through the instance manager, which must keep its leases whatever a store or a disk does (B5).
// That process runs [Serve].
package transfer
