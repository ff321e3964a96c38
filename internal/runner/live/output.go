package live

import (
	"cmp"
	"fmt"
	"os"
	"strings"

	"muster/model/run"
	"muster/model/serverlog"
	"muster/model/words"
)

// firstLines is how many lines are searched for a rejected flag. A usage text may precede the complaint.
const firstLines = 1000

// panicCode is the exit status of a Go program after a panic or a fatal error.
const panicCode = 2

// output holds the lines of one boot of a program that may explain its exit.
type output struct {
	first []string
	// panicked is the first line of a panic. stdout and stderr are the last line of each stream that is not empty,
	// nor a frame of a stack.
	panicked, stdout, stderr string
	// traceback holds the first lines from panicked on.
	traceback []string
	// isShuttingDown is set if the program was asked to end before any line of a panic.
	isShuttingDown bool
}

// beginShutdown records that the program is asked to end.
func (o *output) beginShutdown() { o.isShuttingDown = o.isShuttingDown || o.panicked == "" }

func (o *output) add(line run.LogLine) {
	text := line.Text
	if len(text) > quotedMax {
		text = words.Elided(serverlog.CauseOfExit([]string{text}), quotedMax)
	}
	if len(o.first) < firstLines {
		o.first = append(o.first, text)
	}
	if line.Stream != 2 {
		o.stdout = cmp.Or(text, o.stdout)
		return
	}
	if isStackFrame := strings.HasPrefix(text, "\t") && o.stderr != ""; !isStackFrame {
		o.stderr = cmp.Or(text, o.stderr)
	}
	if o.panicked == "" && serverlog.IsPanic(text) {
		o.panicked = text
	}
	if o.panicked != "" && len(o.traceback) < firstLines {
		o.traceback = append(o.traceback, text)
	}
}

// quotedMax is the greatest length of a line in a message.
const quotedMax = 1000

// last returns the last line, preferably of standard error.
func (o *output) last() string { return cmp.Or(o.stderr, o.stdout) }

// reason describes an exit with its cause, so that exits of different causes have different signatures.
func (o *output) reason(arguments []string, exit *os.ProcessState) string {
	code, site := exit.ExitCode(), serverlog.PanicSite(o.traceback)
	// SIGTERM also ends a script that has started the server, and the status is then the script's.
	hidesPanic := o.isShuttingDown && site != "" && !exit.Success()
	hasPanicked := code == panicCode && o.panicked != ""
	switch panicked := fmt.Sprintf("exit status %d, %s", panicCode, o.panicked); {
	case hasPanicked && site == "":
		return panicked
	case hasPanicked || hidesPanic:
		return panicked + ", in " + site
	case code > 0 && o.last() != "":
		cause := serverlog.CauseOfExit([]string{o.last()})
		return exit.String() + ": " + cmp.Or(serverlog.BeforeUsage(arguments, o.first), cause)
	}
	return exit.String()
}
