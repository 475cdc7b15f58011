// Package exit defines the exit codes of the instance manager, and the error that carries one.
package exit
