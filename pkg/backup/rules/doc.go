// Package rules decides which backups an instance manager takes, and what it reports about them. It is pure: the time
// is a parameter. docs/internals/backups.md defines the rules B1 to B10.
package rules
