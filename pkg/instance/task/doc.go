// Package task is a queue for work that takes longer than one request. The operator repeats its request, and gets the
// progress or the final answer. The queue is in memory only, so each step of a task must be safe to repeat.
//
// A task without a database waits for all other tasks of its queue, and blocks them. Work that must not wait for
// databases therefore needs a Queue of its own, as logins have. Begin reading at [Queue.StartOrPoll].
package task
