package golden

// This file keeps the released names that have a plainer one.

// Meant is the former name of Intended.
func Meant() map[string]string { return Intended() }
