package scenarios

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"muster/model/run"
)

// FailCall fails a machine's next disk call that matches call with EIO. See Parameters.Call.
func FailCall(role Role, call string) Fault { return atCall(run.KindFailCall, role, call, 0) }

// FailSend fails a machine's next send that matches call with ENOBUFS.
func FailSend(role Role, call string) Fault { return atCall(run.KindFailSend, role, call, 0) }

// LoseAnswer delivers the messages of machines that match call, and loses their answers. Set Share in the result to
// spare some of them.
func LoseAnswer(role Role, call string) Fault { return atCall(run.KindLoseAnswer, role, call, 0) }

// HoldMessage delivers the messages of machines that match call after d. Set Share in the result to spare some of them.
func HoldMessage(role Role, call string, d time.Duration) Fault {
	return atCall(run.KindHoldMessage, role, call, d)
}

// StallCall makes a machine's next matching system call wait for d.
func StallCall(role Role, call string, d time.Duration) Fault {
	return atCall(run.KindStallCall, role, call, d)
}

// CrashBeforeCall cuts a machine's power just before its next matching system call. Set Delay in the result to wait
// longer than 2 s for one.
func CrashBeforeCall(role Role, call string) Fault {
	return atCall(run.KindCrashBeforeCall, role, call, 0)
}

// CrashAfterCall is like CrashBeforeCall, but lets the call take effect.
func CrashAfterCall(role Role, call string) Fault {
	return atCall(run.KindCrashAfterCall, role, call, 0)
}

func atCall(kind run.Kind, role Role, call string, delay time.Duration) Fault {
	return Fault{Kind: kind, On: Side(role), Parameters: Parameters{Call: call, Delay: delay}}
}

// SendCall is the only kind of call that does not go to the disk.
const SendCall = "send"

// messagePattern matches a kind of message, such as "send to port 8848 (POST nacos)".
const messagePattern = SendCall + ` (?:(?:to|from) port [0-9]+|over UDP)(?: \([A-Za-z]+(?: [A-Za-z]+)*\))?`

var (
	calls       = []string{"create", "write", "sync", "rename", "remove", "truncate", SendCall}
	callPattern = regexp.MustCompile(`^([a-z]+|` + messagePattern + `)(?: in ([^@\s]+))?(?:@([0-9a-f]{8}))?$`)
)

// CallSite splits Call into its parts, without the kind of a message. All are empty if it is malformed.
func (m Parameters) CallSite() (call, function, stack string) {
	if parts := callPattern.FindStringSubmatch(m.Call); parts != nil {
		call, _, _ = strings.Cut(parts[1], " ")
		return call, parts[2], parts[3]
	}
	return "", "", ""
}

// Message returns the kind of message that Call names, such as "send to port 8848 (POST nacos)", or "".
func (m Parameters) Message() string {
	if parts := callPattern.FindStringSubmatch(m.Call); parts != nil && !slices.Contains(calls, parts[1]) {
		return parts[1]
	}
	return ""
}

// checkCall validates Call.
func (f Fault) checkCall() error {
	switch call, _, _ := f.CallSite(); {
	case !slices.Contains(calls, call):
		return fmt.Errorf("invalid call %q: must be one of %s, alone or as in \"sync in storage.(*Log).Append\" or "+
			"\"send to port 8848 (POST)\"", f.Call, strings.Join(calls, ", "))
	case f.Kind == run.KindFailCall && call == SendCall:
		return fmt.Errorf("call must go to the disk, got %q; use %s", f.Call, run.KindFailSend)
	case f.Kind.Family() == run.NetworkFamily && call != SendCall:
		return fmt.Errorf("call must be a send, got %q; for the disk, use %s", f.Call, run.KindFailCall)
	}
	return nil
}
