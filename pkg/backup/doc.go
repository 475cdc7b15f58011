// Package backup has the types that describe backups: where they are stored, the policy by which instance
// managers take them, and what managers report about them. The operator, the instance managers and the
// plugin exchange these types as JSON.
// Begin reading at [Policy] and [Summary]. The package uses only the standard library.
//
// The subpackages do the work: rules decides which backups to take, archive keeps them in a store, and chain chooses
// those that a restore needs.
package backup
