// Package restores tests restoring against a simulated server and a store, and lends that rig to benchmarks.
package restores
