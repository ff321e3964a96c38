// Package simtestcore implements package simtest. It knows a test only as a function from a [Case] to a [Result], and
// gives the shrinker and the search what they need for such cases. It also saves and describes them.
package simtestcore
