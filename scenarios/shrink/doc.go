// Package shrink reduces a failing scenario while it fails in the same way: fewer, shorter and milder faults, fewer
// clients, operations and nodes, and a shorter run.
//
// Like delta debugging, it tries one simplification after another, the largest first, and continues from each that
// still fails. Runs get about ten times cheaper on the way, so nothing is forked. The caller runs and judges them.
package shrink
