// Package stoplimit is process 1 of a sidecar's container: it runs the sidecar's command, and limits the time that it
// takes to stop. It is no part of the instance manager, and cannot reach the processes of SQL Server's container.
package stoplimit
