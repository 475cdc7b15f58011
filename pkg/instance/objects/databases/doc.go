// Package databases joins databases to the group, keeps the record of those that were ever in it, and restores their
// settings after a failover. It also reports their backups, the size of their transaction logs, and users without a
// login. Begin reading at [Maintainer.Join] and [Maintainer.RecordLoop].
package databases
