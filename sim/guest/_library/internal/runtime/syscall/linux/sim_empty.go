//go:build wasip1

// Package linux is empty. Package syscall imports it only for functions that are replaced.
package linux
