package serverlog

import "regexp"

// Levels of log lines, as text or as JSON.
var (
	InfoLevel  = regexp.MustCompile(`\[INFO?\]|(?i:\blevel"?[:=]"?info\b)`)
	ErrorLevel = regexp.MustCompile(`\[(ERR|ERROR|FTL|FATAL)\]|(?i:\blevel"?[:=]"?(error|fatal)\b)`)
)

// CauseWords returns a pattern for the fixed words by which the cause of an exit is found in a log.
func CauseWords() string {
	return InfoLevel.String() + "|" + ErrorLevel.String() +
		`|"(?i:msg|message|err|error)":|^goroutine |^panic\(|^runtime[./]`
}
