// Package peers is how an instance manager calls those of the other replicas.
package peers
