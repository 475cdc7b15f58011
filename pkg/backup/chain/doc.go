// Package chain chooses the backups that restore a database to a moment. It is pure and uses only the standard library.
//
// LSNs alone do not identify a history: after a failover or a restore, two histories have the same LSNs. A plan
// therefore takes its sets from one line, which two rules define. The fork rule follows SQL Server's recovery forks.
// The term rule excludes log that a dying primary has backed up and its successor never received, which SQL Server may
// not be able to detect.
// Where the evidence for either is missing, the line ends, and the result is a gap instead of a guess.
//
// All times count in milliseconds.
package chain
