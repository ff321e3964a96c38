// Package foreign holds what both stages need to run scenarios on a third-party registry: which scenarios and faults
// fit it, and how its state is written as the events of package model/run.
//
// muster's own commands fit scenarios through package internal/system/fit. This package must not import a stage.
package foreign
