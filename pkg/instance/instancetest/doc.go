// Package instancetest provides fixtures for the tests of the instance manager's packages.
package instancetest
