// Package memlimit derives the memory limits of SQL Server from the limit of its container.
package memlimit
