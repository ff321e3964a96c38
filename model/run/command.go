package run

import (
	"regexp"
	"strings"
)

// bareWord matches a word that needs no quoting.
var bareWord = regexp.MustCompile(`^[a-zA-Z0-9_@%+=:,./-]+$`)

// CommandLine joins words into a command for a POSIX shell (XCU 2.2), quoting the words that the shell would split or
// expand.
func CommandLine(words ...string) string {
	written := make([]string, len(words))
	for i, word := range words {
		written[i] = word
		if !bareWord.MatchString(word) {
			written[i] = "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
		}
	}
	return strings.Join(written, " ")
}
