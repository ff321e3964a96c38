// Package serverlog finds the part of a server's log that explains why it failed. It only selects text to show: no
// verdict depends on it.
package serverlog

import (
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
)

const (
	// tailBytes is how much of a log is searched. Java servers print many stack traces while they shut down.
	tailBytes = 1 << 20
	// maxCause is the length of a cause, in characters.
	maxCause = 1000
)

// Tail returns the end of a log file, but nothing before the offset from. It returns "" if the file cannot be read,
// since a server may fail before it creates its log.
func Tail(path string, from int64) string {
	file, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer file.Close()
	size, _ := file.Seek(0, io.SeekEnd)
	if from > size { // the log was replaced
		from = 0
	}
	text, _ := io.ReadAll(io.NewSectionReader(file, max(from, size-tailBytes), tailBytes))
	return strings.ToValidUTF8(string(text), "")
}

var (
	// failure matches the beginning of a report of a fatal error. The first group that is not empty is its message.
	failure = regexp.MustCompile(`(?m)` + strings.Join([]string{
		`^((?:panic|fatal error): .*)`,                                            // Go
		`^(thread .* panicked at .*\n.*)`,                                         // Rust
		`^Exception in thread "main" (.*)`,                                        // Java
		`^# ((?:There is insufficient memory|A fatal error has been detected).*)`, // its virtual machine
		`APPLICATION FAILED TO START\W+Description:\s+(.*)`,                       // Spring, if it recognizes the error
		`(?:Application run failed|exiting abnormally)\s+(.*)`,                    // Spring otherwise, and ZooKeeper
	}, "|"))
	// stackTrace matches the lines after a Java exception's first, up to the next entry of the log, which has a time.
	stackTrace = regexp.MustCompile(`\A(?:\n(?:[^\d\[\n].*)?)*`)
	causedBy   = regexp.MustCompile(`(?m)^Caused by: (.*)`)
)

// Cause returns the last fatal error in a log on one line, or "" if it finds none. Of a chain of Java exceptions it
// returns the two innermost, because the innermost often lacks its subject, as in "Address already in use".
func Cause(log string) string {
	all := failure.FindAllStringSubmatchIndex(log, -1)
	if len(all) == 0 {
		return ""
	}
	last := all[len(all)-1]
	message := slices.DeleteFunc(slices.Clone(last[2:]), func(index int) bool { return index < 0 })
	chain := []string{log[message[0]:message[1]]}
	for _, cause := range causedBy.FindAllStringSubmatch(stackTrace.FindString(log[last[1]:]), -1) {
		chain = append(chain, cause[1])
	}
	text := strings.Join(chain[max(len(chain)-2, 0):], ", caused by ")
	cause := []rune(strings.Join(strings.Fields(text), " "))
	if len(cause) > maxCause {
		return "…" + string(cause[len(cause)-maxCause:])
	}
	return string(cause)
}
