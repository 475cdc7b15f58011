// Package sqlcmd reads scripts as Microsoft's sqlcmd does: batches between GO lines, variables, included files. It
// holds one batch at a time, so that a script of any size can be checked in one pass and sent in another. Begin with
// [Reader] in script.go. lex.go tells code from strings and comments.
//
// Its subfolder initscript checks the init scripts of a database. Of pkg/sql, both import only ag.
package sqlcmd
