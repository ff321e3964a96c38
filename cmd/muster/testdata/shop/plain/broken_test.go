//go:build broken

package plain

var _ int = "text"
