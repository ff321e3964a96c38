// Package account holds the account of a run as plain data: the table of both paths, and one list of harms.
//
//	history ──► measure ──► account ──► screen, page, index, objectives, comparisons
//
// Only package measure derives it, and everything that people read is a view of it. So one event has one time
// everywhere. The [Harm]s of an [Account] cover the whole run, and a [Table] its worst period.
package account
