// Package account holds the account of a run as plain data: its lapses, and the harms and the table that select from
// them. Everything that people read is a view of it, so one event has one time everywhere. Package checker has the
// model.
package account
