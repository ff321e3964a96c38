//go:build !enable_antithesis_sdk || no_antithesis_sdk

// Package checks says whether the node was built with the assertions of the Antithesis SDK, as it is for simulated
// machines. The compiler removes the work that only they need from all other builds.
package checks

// On reports whether assertions have an effect.
const On = false
