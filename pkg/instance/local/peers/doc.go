// Package peers provides the client interface and the dialer with which an instance manager calls those of the other replicas.
package peers
