// Package timing holds timings of a real cluster and of simulated ones, and compares them. Package
// internal/runner/timings produces the rows and package reports shows them. This package must import neither.
package timing
