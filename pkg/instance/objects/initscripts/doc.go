// Package initscripts creates a database and runs its init scripts, as a temporary login that owns only this database.
//
// The login creates the database, so there is no moment in which the database looks like one that existed before: first
// its owner tells, then its record. The login is dropped last, so a login without a running task means that there is
// something to clean up.
package initscripts
