//go:build !enable_antithesis_sdk || no_antithesis_sdk

// Package checks says whether the node was built with the assertions of the Antithesis SDK, as it is for simulated
// machines. The compiler removes the work that only they need from all other builds. The package also finds
// overdue work, for assertions about progress.
package checks

// On reports whether assertions have an effect.
const On = false
