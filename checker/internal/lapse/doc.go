// Package lapse finds the lapses of a run, first of calls and then of lists, and gives each its standing. Package
// checker has the model.
//
// Start with calls.go and lists.go, which follow the tracks, and then standing.go.
package lapse
