// Package initscripts creates a database and runs its init scripts, as a temporary login that owns only this database.
//
// The login creates the database, so a new database never looks like one that existed before: at first its owner
// identifies it, and later its record does. The login is dropped last, so a login without a running task means that
// there is something to clean up. Begin reading at [Runner.Do].
package initscripts
