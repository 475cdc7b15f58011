// Package serverplan plans how a whole server comes back from a store: which archive, which logins, which
// databases and to which moment. It only reads. The instance manager carries a plan out, and the plugin
// shows it before anything is created.
//
// Begin reading at [Make]. A "server set" is the archive's record of the logins, jobs, certificates and databases that
// the server had at one time (package serverset).
package serverplan
