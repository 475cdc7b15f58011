// Package tsql is the only place where T-SQL is written. Every function is pure: it takes names and numbers, and
// returns the text of one batch. A comment such as "FindLogin reads …" describes what that batch does when a caller
// sends it.
//
// Batches run in master (error 35208). They contain no GO and no parameters, because the DDL takes only literals
// (FG 1.3). Identifiers go through [Ident], text through [Literal], and bytes through [Binary]; nothing else may put a
// caller's text into a statement.
//
// Each batch has a name, under which purposes.go says whether it is essential.
//
// Begin with quote.go, which has the building blocks, and with guard.go, which makes a batch check its preconditions
// on the server. Each other file has the statements of one feature. A function whose name ends in Manually returns a
// statement that a message shows to the user.
package tsql
