// Package measure derives the account of a run from its history, and nothing else does. It also derives the figures
// from the account, and compares them with a user's objectives. No fault or tolerance is subtracted from a figure.
//
// Start with calls.go for the calls that count, outage_spans.go for what an outage is, lapses.go for wrong lists, and
// harms.go for what people read.
package measure
