// Package openports starts the processes of our pods on loopback, and calls each route that the code registers on each
// port that they open.
package openports
