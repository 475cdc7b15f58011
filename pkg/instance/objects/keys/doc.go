// Package keys reports which certificates and master keys protect the databases and backups of the local server, and exports a
// certificate for another replica. It writes no key to a file, and drops nothing.
package keys
