// Package local gives the instance manager's loops access to the SQL Server in this container. It has the sessions with
// that server, maintains the logins that they need, and holds the [View], in which the loops share what they have
// observed.
//
// Begin reading at [Server], which the other parts of the instance manager embed. This package cannot kill sqlservr.
package local
