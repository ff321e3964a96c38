package gocommand

import (
	"cmp"
	_ "embed"
	"fmt"
	"net/url"
	"os"
	"regexp"
	"strings"
)

// The go command compiles every package again for other flags. This file keeps builds on the flags that are cached.

// makeFlags has the flags with which make compiles muster, one on each line that is no comment.
//
//go:embed flags.txt
var makeFlags string

// escapedCheckout is set by the linker. Spaces and quotes are escaped as in a URL, for the sake of GOFLAGS.
var escapedCheckout string

// Checkout is the source tree in which make has built this program, or "" if make has not. The program cannot find it
// otherwise, because make trims all paths from the compiler's output.
var Checkout, _ = url.PathUnescape(escapedCheckout)

// OwnEnvironment returns the variables for a build of muster's sources that shares the build cache with this program.
// The variables CGO_ENABLED and GOFLAGS of the user take precedence, except for the linker's flags.
func OwnEnvironment() []string {
	if Checkout == "" {
		return nil
	}
	var flags []string
	for line := range strings.Lines(makeFlags) {
		if !strings.HasPrefix(line, "#") {
			flags = append(flags, strings.TrimSpace(line))
		}
	}
	link := fmt.Sprintf("'-ldflags=-w -X %s/model/gocommand.escapedCheckout=%s'", OwnModule(), escapedCheckout)
	return []string{
		"CGO_ENABLED=" + cmp.Or(os.Getenv("CGO_ENABLED"), "0"),
		"GOFLAGS=" + strings.Join(append(flags, os.Getenv("GOFLAGS"), link), " "),
	}
}

// Field matches a word of a list of arguments, such as GOFLAGS. As for the go command, quotes count only at the start
// of a word.
var Field = regexp.MustCompile(`'[^']*'|"[^"]*"|\S+`)

// CacheFlags is like NoFlags, but keeps those of the user's flags that select entries of the build cache.
func CacheFlags() string {
	flags := NoFlags
	for _, flag := range Field.FindAllString(os.Getenv("GOFLAGS"), -1) {
		if flag == "-trimpath" || strings.HasPrefix(strings.TrimLeft(flag, `'"`), "-gcflags=") {
			flags += " " + flag
		}
	}
	return flags
}
