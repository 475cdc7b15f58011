// Package masterkey creates the master key of a declared database, proves its password, and stores that on the local server. It never
// changes or drops a key or a stored password.
package masterkey
