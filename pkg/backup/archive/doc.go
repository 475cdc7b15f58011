// Package archive reads and writes the backups of one server in an object store, in the format of
// docs/internals/backup-format.md.
//
// The manifest makes the set: it is written last, and no object is ever changed (B1). A manifest's name carries what
// pkg/backup/chain needs, so that a listing outlines a database's history and few manifests are read.
// Everything in the store is input. An object that is damaged becomes a [Problem] and is avoided, while a
// failure of the store ends the call.
package archive
