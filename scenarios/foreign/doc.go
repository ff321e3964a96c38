// Package foreign holds what both stages need to run scenarios on a third-party registry: which scenarios and faults
// fit it, and how its state is written as the events of package model/run.
//
// It connects the catalog with the drivers of package registries, and must not import a stage.
package foreign
