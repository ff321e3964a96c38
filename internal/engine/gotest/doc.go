// Package gotest is the engine of package simtest. It knows a test only as a function from a [Case] to a [Result], and
// shrinks, searches, saves and describes those.
package gotest
