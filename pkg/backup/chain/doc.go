// Package chain chooses the backups that restore a database to a moment. It is pure: it reads no store and no clock.
// Begin reading at [Plan]. [Windows], [Next], [FindHoleBefore] and [Keep] ask other questions about the same [Archive].
//
// The package uses these words:
//   - A set is one backup: full, differential or log. Its reach is the latest moment to which it restores.
//   - A term is the period during which one replica was the primary, and its epoch is the number of that period. The
//     word is part of the stored format: each new primary writes a term document ([Term]), which says where each
//     database stood at the promotion, and each manifest ([Set]) repeats it.
//   - A fork is a recovery fork of SQL Server. A restore or a failover can begin one, which leaves its
//     parent at an LSN.
//   - A line is one history of a database: the sets that can follow each other in a restore.
//   - The head of a restore is the set that proves that the restore has every commit up to its moment.
//   - A return is a forced failover back to a copy that an earlier forced failover had left behind.
//
// LSNs alone do not identify a history: after a failover or a restore, two histories have the same LSNs. A plan
// therefore takes its sets from one line, which two rules define. The fork rule follows SQL Server's recovery forks.
// The term rule excludes log that a dying primary has backed up and its successor never received, which SQL Server may
// not be able to detect.
// Where the evidence for either is missing, the line ends, and the result is a gap instead of a guess.
//
// All times have a resolution of one millisecond. See docs/internals/backups.md for the rules B1 to B10.
package chain
