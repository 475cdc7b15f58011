// Package mssql connects to one SQL Server over its protocol, TDS. It is the only package that imports the driver.
//
// Begin with [Dialer.Dial], which returns a [Conn]: one session. Every call returns by the deadline of its context,
// even if the server accepts the connection and then sends nothing, as a stopped process does (FG 6). Every failure is
// an *ag.Error.
//
// The subfolders hold procedures that need only a connection. They may import tsql, objectsync and ag.
package mssql
