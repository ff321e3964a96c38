// Package account holds the account of a run as plain data: what was tried, what stopped and for how long, what was
// stale, and what nobody observed.
//
//	history ──► measure ──► account ──► table, objectives, plots, story, comparison
//
// Only package measure derives it, and everything that people read is a view of it. So one event has one time
// everywhere. An [Account] covers the whole run, and a [Table] its worst period.
package account
