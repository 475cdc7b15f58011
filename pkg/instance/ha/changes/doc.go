// Package changes counts the changes of the local server's state and of the instance manager's status. While a healthy
// group is idle, the operator does not check it in full, and only polls this count (a change poll). A higher count
// makes the operator check the group again; no decision is based on the count itself. Begin reading at [Watcher.Loop].
package changes
