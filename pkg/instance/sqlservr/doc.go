// Package sqlservr prepares the volume and the environment for the sqlservr process, and starts, signals and kills
// it. Only the supervisor in package instance imports it.
//
// Begin reading at [PlanStart], which decides the settings of the next start, and at [Reaper.Start].
package sqlservr
