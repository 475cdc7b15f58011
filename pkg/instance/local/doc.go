// Package local is the SQL Server in this container as the instance manager's loops see it: the sessions with it, the
// logins that those need, and the View, in which the loops share what they have observed. The other parts embed
// [Server]. This package cannot kill sqlservr.
package local
