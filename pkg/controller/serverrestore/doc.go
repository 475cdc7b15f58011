// Package serverrestore carries out spec.restoreFrom and spec.backup.ifArchiveExists of groups and instances. The
// instance manager of the first replica does the work. This package makes sure that no replica has data, passes on the
// store's credentials and the recovery key, and writes status.restore.
//
// That status is the gate: until it says that the data is back, other packages create no group, database or login, give
// out no backup policy, and route no client. The conditions are derived from it in package status.
//
// Begin reading at [Reconciler.Pass].
package serverrestore
