// Package servers judges the servers' programs: their exits, assertions, elections, leaks and deadlocks.
package servers
