// Package compared puts side by side what clients of different registries go through in the same scenarios.
//
// It reads what runs left, live or simulated, and knows neither stages nor registries.
package compared
