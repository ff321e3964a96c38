package runbook

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/internal/runner/execution"
	"muster/model/document"
	"muster/model/run"
	"muster/model/secret"
	"muster/model/spelling"
)

// template is a program and its arguments, with placeholders such as {node}.
type template []string

// UnmarshalText refuses a command that is written as one string. Splitting it would take a shell's rules.
func (*template) UnmarshalText([]byte) error {
	return errors.New(`a command is a list of arguments, such as ["docker", "pause", "{node}"]; no shell splits it`)
}

// braced matches a word in braces. It is a placeholder unless it is a shell's ${word} or a Go template's {{word}}.
var braced = regexp.MustCompile(`\$\{\w+\}|\{\{\w+\}\}|\{[A-Za-z_][\w-]*\}`)

// placeholder returns the name in a match of braced, and whether the match is a placeholder.
func placeholder(match string) (name string, ok bool) {
	return strings.Trim(match, "${}"), match[0] == '{' && match[1] != '{'
}

// placeholders returns the names of the placeholders in an argument.
func placeholders(argument string) (names []string) {
	for _, match := range braced.FindAllString(argument, -1) {
		if name, ok := placeholder(match); ok {
			names = append(names, name)
		}
	}
	return names
}

// uses reports whether the template has a placeholder for one of the values.
func (t template) uses(values map[string]string) bool {
	return slices.ContainsFunc(placeholders(strings.Join(t, " ")), func(name string) bool {
		_, among := values[name]
		return among
	})
}

func (t template) usesNode() bool { return t.uses(nodeValues(Node{})) }
func (t template) usesPeer() bool { return t.uses(peerValues(Node{})) }

func nodeValues(n Node) map[string]string {
	host, port, _ := net.SplitHostPort(n.Address) // Read has checked it
	return map[string]string{"node": n.Name, "address": n.Address, "host": host, "port": port}
}

func peerValues(n Node) map[string]string {
	own := nodeValues(n)
	return map[string]string{
		"peer": own["node"], "peer_address": own["address"], "peer_host": own["host"], "peer_port": own["port"],
	}
}

// valuesOf returns the placeholders that a fault's commands may use, with their values for one node or link.
func valuesOf(injection execution.Injection, node, peer Node) map[string]string {
	values := nodeValues(node)
	if injection.Kind.Family() == run.NetworkFamily {
		maps.Copy(values, peerValues(peer))
	}
	if injection.Kind.Cuts() {
		values["action"] = map[bool]string{false: "DROP", true: "REJECT"}[injection.Rejects]
	}
	number := func(value float64) string { return strconv.FormatFloat(value, 'f', -1, 32) }
	milliseconds := func(d time.Duration) string { return number(float64(d) / float64(time.Millisecond)) }
	for _, measure := range injection.Kind.Fault().Required {
		switch measure {
		case run.ParameterDelay:
			values["delay_ms"] = milliseconds(injection.Delay)
		case run.ParameterPeriod:
			values["period_ms"] = milliseconds(injection.Period)
		case run.ParameterOffset:
			values["offset_seconds"] = number(injection.Offset.Seconds())
		case run.ParameterShare:
			values["percent"] = number(100 * injection.Share)
		case run.ParameterDrift:
			values[string(measure)] = number(injection.Drift)
		case run.ParameterRate:
			values[string(measure)] = strconv.FormatInt(injection.Rate, 10)
		case run.ParameterRoom:
			values[string(measure)] = strconv.FormatInt(injection.Room, 10)
		}
	}
	return values
}

// masked returns the template without the values that may be secret. Its placeholders stay.
func (t template) masked() template { return secret.Masked.Around(braced).Command(t) }

// expand returns the arguments with the placeholders replaced.
func (t template) expand(values map[string]string) (arguments []string) {
	for _, argument := range t {
		arguments = append(arguments, braced.ReplaceAllStringFunc(argument, func(match string) string {
			if name, ok := placeholder(match); ok {
				return values[name]
			}
			return match
		}))
	}
	return arguments
}

var (
	// plainWord matches what may surround a placeholder in its argument. Anything else suggests a script.
	plainWord = regexp.MustCompile(`^[\w.:@/=,+%\[\]-]*$`)
	// shell matches the programs that run the argument after -c as a script, and scriptFlag the forms of that flag.
	shell      = regexp.MustCompile(`^((a|ba|da|k|mk|z|c|tc|fi)?sh|su|runuser)$`)
	scriptFlag = regexp.MustCompile(`^(-[A-Za-z]*c[A-Za-z]*|--command)$`)
)

// scriptHint says how to get a value into a script.
const scriptHint = `pass it as an argument of its own, as in ["sh", "-c", "stop \"$1\"", "sh", "{node}"]`

// check validates the template at a path of a file, as a command of a kind.
func (t template) check(d *document.Document, path string, kind run.Kind) {
	known := slices.Sorted(maps.Keys(valuesOf(execution.Injection{Kind: kind}, Node{}, Node{})))
	for i, argument := range t {
		at, names := fmt.Sprintf("%s[%d]", path, i), placeholders(argument)
		unknown := slices.IndexFunc(names, func(name string) bool { return !slices.Contains(known, name) })
		doubled := slices.IndexFunc(known, func(name string) bool {
			return strings.Contains(argument, "{{"+name+"}}")
		})
		switch {
		case strings.ContainsRune(argument, 0):
			d.Errorf(at, "an argument cannot contain a NUL character")
		case i == 0 && secret.Masked.Command(t[:1])[0] != argument:
			d.Errorf(at, "the first argument must name only a program; to set a variable, write [env, NAME=value, …]")
		case i == 0 && (argument == "" || len(names) > 0):
			d.Errorf(at, "the first argument must name a program, without placeholders; got %q", argument)
		case doubled >= 0:
			d.Errorf(at, "a placeholder has single braces; write {%s}", known[doubled])
		case unknown >= 0:
			d.Errorf(at, "%s has no placeholder {%s}: %s", kind, names[unknown], spelling.Hint(names[unknown], known))
		case len(names) == 0:
		case t.isScript(i) || !plainWord.MatchString(braced.ReplaceAllString(argument, "")):
			d.Errorf(at, "{%s} would be spliced into shell text; %s", names[0], scriptHint)
		}
	}
}

// isScript reports whether the argument with an index is the script of a shell, anywhere in the command.
func (t template) isScript(index int) bool {
	inShell, flagged := false, false
	for _, argument := range t[:index] {
		switch {
		case flagged && !strings.HasPrefix(argument, "-"): // the script; the rest are its arguments
			inShell, flagged = false, false
		case shell.MatchString(filepath.Base(argument)):
			inShell = true
		case inShell && scriptFlag.MatchString(argument):
			flagged = true
		}
	}
	return flagged
}
