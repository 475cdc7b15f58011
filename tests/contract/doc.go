// Package contract tests claims about SQL Server, on the simulator and on real servers alike.
// docs/contributing/contract.md explains how to run them.
//
// A [Claim] is a fact or a question, with its source and an experiment. [Topics] lists all of them; they are in the
// files claims_*.go. The experiment gets a [Bench], which has up to three servers, numbered from 0. The first argument
// of most methods is such a number:
//
//   - Try and its variants send statements, and return the server's [Reply] for the claim to judge.
//   - Do, Get, Must and WaitUntil are steps that must succeed. Otherwise the claim ends as [Undecided].
//   - NewGroup creates an availability group ([AG]), whose primary is server 0.
//
// A [Runner] takes the servers from a [Lab]: the simulator's processes, containers, or pods (lab_*.go). Claims reach
// them only as clients and administrators can.
package contract
