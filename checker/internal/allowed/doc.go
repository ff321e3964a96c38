// Package allowed is the model of a registry. From the writes of a history, it derives the states in which a list may
// show an instance. Verdicts and figures both use it. Start with allowed.go.
package allowed
