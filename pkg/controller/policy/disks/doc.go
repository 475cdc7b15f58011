// Package disks judges the measurements of a server's volumes: which size their PVCs need, what the status shows, and
// whether a person must be warned. It makes no calls, and the time is a parameter.
package disks
