// Package port makes the go command build a package for one system from the files that it would select for another.
// The result is a set of changes for go build -overlay. Positions in stack traces and errors still refer to the
// original files.
package port

import "embed"

// Source holds this package's code. Caches of its results include it in their keys.
//
//go:embed select.go convert.go
var Source embed.FS
