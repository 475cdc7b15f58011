// Package volume holds what the instance manager keeps on the data volume: the lock that allows one run at a time,
// the state file, the record of the group's objects, and the password of its own login. A write is durable when it
// returns, and preserves the members that only a later release knows.
// Begin with [Check], [Lock] and [Open], which each run calls in this order.
//
// The subfolder spool is the directory through which backup files pass. Of the instance manager, both import only
// config and exit.
package volume
