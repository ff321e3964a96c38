// Package shrink makes a scenario in which something goes wrong small: fewer faults, shorter and calmer ones, fewer
// clients, operations and nodes, and a shorter run, for as long as the same still goes wrong.
//
// It tries one simplification after the other, as delta debugging does, those that save most first, and goes on from
// each that still fails until none of them does. Runs get cheaper on the way: the first costs some seconds of processor
// time, the last a tenth of that, so that nothing needs to be forked. Whoever calls it runs and judges the scenarios.
package shrink
