// Package scheduler chooses when each group gets its next pass, and with which priority in the work queue.
//
// A healthy group is idle (pkg/sql/adapters/idle) unless the operator has work of its own for it, such as a rollout.
// Change polls, overdue Leases and Kubernetes events start a pass. Groups that are not urgent take turns, so that an
// overload does not cause more load.
//
// Begin reading at [Scheduler.Admit] and [Scheduler.ScheduleNextPass], which surround each pass.
package scheduler
