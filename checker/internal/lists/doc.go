// Package lists judges the lists that nodes and subscribers showed. Each exported function is one guarantee. Seven of
// them share one pass over all lists (classes.go), which compares with the model, excuses and counts.
package lists
