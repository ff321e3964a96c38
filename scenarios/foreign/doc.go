// Package foreign holds what both stages need to play scenarios on a registry that is not muster's own node: which
// scenarios and faults fit it, and how its state is written in the events of package model/run.
//
// Its place in the house: between the catalog and the drivers of package registries. It knows no stage.
package foreign
