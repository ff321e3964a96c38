//go:build enable_antithesis_sdk && !no_antithesis_sdk

package checks

// On reports whether assertions have an effect.
const On = true
