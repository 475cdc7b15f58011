// Package keys reports which certificates and master keys protect the databases and backups of the local server, and
// exports a certificate for another replica. It writes no key to a file, and drops nothing.
//
// It also creates the master key of a declared database, verifies its password, and stores the password on the local
// server. It never changes or drops a master key or a stored password.
package keys
