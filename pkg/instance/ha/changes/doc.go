// Package changes counts the changes of the local server and of the instance manager's status, so that the operator can
// let a healthy group rest and only ask for this number. The number wakes a group; no decision rests on it.
package changes
