// Package sqlservr prepares the volume and the environment for the sqlservr process, and starts, signals and kills
// it. Only the supervisor in package instance imports it.
package sqlservr
