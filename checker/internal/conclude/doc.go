// Package conclude gives a verdict its outcome, its reason, its evidence and its counts.
package conclude
