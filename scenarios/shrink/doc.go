// Package shrink reduces a failing scenario while it fails in the same way: fewer, shorter and milder faults, fewer
// clients, operations and nodes, and a shorter run.
//
// Like delta debugging, it tries one simplification after another, the largest first, and continues from each that
// still fails. The caller runs and judges them; Forks avoids repeating the beginnings that they share.
package shrink
