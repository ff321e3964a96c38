// Package measure selects from the lapses of a run: the harms, the table, the impacts that objectives limit, and the
// figures that comparisons use. No fault or tolerance is subtracted from a figure. Package checker has the model.
package measure
