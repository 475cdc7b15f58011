// Package serverplan plans how a whole server comes back from a store: which archive, which logins, which
// databases and to which moment. It only reads. The instance manager carries a plan out, and the plugin
// shows it before anything is created.
package serverplan
