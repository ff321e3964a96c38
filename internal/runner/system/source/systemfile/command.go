package systemfile

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"text/template"

	"muster/registries"
)

// Command expands the file's templates for members[self]. program is the executable that was built from Server.
func (f *File) Command(program string, members []registries.Member, self int, data string) (registries.Command, error) {
	return f.TunedCommand(registries.Tuning{}, program, members, self, data)
}

// TunedCommand implements registries.Tunable. The templates read the settings, and the arguments come last.
func (f *File) TunedCommand(
	tuning registries.Tuning, program string, members []registries.Member, self int, data string,
) (registries.Command, error) {
	command, err := f.command(values{Data: data, settings: tuning.Settings, read: map[string]bool{}},
		program, members, self)
	command.Arguments = append(command.Arguments, tuning.Arguments...)
	return command, err
}

// command completes the values for members[self], and expands the templates with them.
func (f *File) command(v values, program string, members []registries.Member, self int) (registries.Command, error) {
	v.Folder, v.file = filepath.Dir(f.Path), f
	e := expansion{values: v}
	for i, m := range members {
		n := node{Name: m.Name, Number: i + 1, Host: m.Host, ports: m.Ports}
		e.Nodes = append(e.Nodes, n)
		if i == self {
			e.node = n
		} else {
			e.Peers = append(e.Peers, n)
		}
	}
	command := registries.Command{Arguments: []string{program}, Files: map[string]string{}}
	if !f.Builds() {
		command.Arguments = e.list("command", f.Executable)
		for i, word := range command.Arguments {
			if isRelative(word) {
				command.Arguments[i] = f.beside(word)
			}
		}
		if len(command.Arguments) == 0 {
			e.fail("command", errors.New("names no program"))
		}
	}
	command.Arguments = append(command.Arguments, e.list("arguments", f.arguments())...)
	for _, name := range slices.Sorted(maps.Keys(f.Environment)) {
		command.Environment = append(command.Environment,
			name+"="+e.located(e.expand("environment."+name, "", f.Environment[name])))
	}
	for _, onNode := range slices.Sorted(maps.Keys(f.Templates)) {
		command.Files[e.File(onNode)] = e.expand("files."+onNode, f.Files[onNode], f.Templates[onNode])
	}
	if f.Live {
		command.Folder = v.Data
	}
	return command, e.err
}

// startsAsNode reports whether the server gets the flags of a --node.
func (f *File) startsAsNode() bool { return f.Adapter == "" && f.Arguments == nil && f.Builds() }

func (f *File) arguments() []string {
	if !f.startsAsNode() {
		return f.Arguments
	}
	flags := []string{
		"--addr", "{{.Address}}", "--members", "{{.Nodes.Addresses}}", "--data", "{{.Data}}", "--insecure",
	}
	if f.Live && !f.Probes {
		flags = append(flags, "--health-checks=false")
	}
	return flags
}

// templateHint follows the error of a template.
const templateHint = "a template can use .Name, .Number, .Host, .Port, .Address, .Data, .Nodes, .Peers, .File, " +
	".Folder and .Setting"

// values is what a template sees.
type values struct {
	node
	// Data is the node's data folder, and Folder that of the system file.
	Data, Folder string
	// Peers are Nodes without this node.
	Nodes, Peers nodes

	file *File
	// settings are those of the scenario. read collects the names that templates ask for.
	settings map[string]string
	read     map[string]bool
}

// File returns where one of the system's files is. Real processes share a file system, so each has its files beside its
// data folder.
func (v values) File(onNode string) string {
	switch {
	case !path.IsAbs(onNode):
		return path.Join(v.Data, onNode)
	case v.file.Live:
		return v.Data + ".files" + onNode
	}
	return onNode
}

type node struct {
	Name, Host string
	// Number counts from 1.
	Number int
	ports  []int
}

// Port returns the first port, or the one with an index.
func (n node) Port(index ...int) (int, error) {
	if i := append(index, 0)[0]; len(index) < 2 && i >= 0 && i < len(n.ports) {
		return n.ports[i], nil
	}
	return 0, fmt.Errorf("takes one index into ports, from 0 to %d, got %v", len(n.ports)-1, index)
}

// Address returns "host:port" for Port.
func (n node) Address(index ...int) (string, error) {
	port, err := n.Port(index...)
	return net.JoinHostPort(n.Host, strconv.Itoa(port)), err
}

type nodes []node

// Addresses returns the Address of each node, separated by commas.
func (all nodes) Addresses(index ...int) (string, error) {
	var addresses []string
	for _, n := range all {
		address, err := n.Address(index...)
		if err != nil {
			return "", err
		}
		addresses = append(addresses, address)
	}
	return strings.Join(addresses, ","), nil
}

// expansion expands templates for one node, and keeps the first error.
type expansion struct {
	values
	err error
}

// templateError is the error of the template at a key of the file.
type templateError struct {
	key string
	err error
}

func (e *templateError) Error() string { return e.key + ": " + e.err.Error() }

func (e *expansion) fail(key string, err error) {
	if e.err == nil && err != nil {
		e.err = &templateError{key, err}
	}
}

// expand expands a template. name is its file, or empty.
func (e *expansion) expand(key, name, text string) string {
	var out limited
	parsed, err := template.New(cmp.Or(name, key)).Parse(text)
	if err == nil {
		err = parsed.Execute(&out, e.values)
	}
	e.fail(key, err)
	return string(out)
}

// list expands arguments. It drops those that a template leaves empty.
func (e *expansion) list(key string, templates []string) (words []string) {
	for i, text := range templates {
		if word := e.expand(fmt.Sprintf("%s[%d]", key, i), "", text); word != "" || text == "" {
			words = append(words, e.located(word))
		}
	}
	return words
}

// located applies File to a word that is the path of one of the system's files, alone or after an equals sign.
func (e *expansion) located(word string) string {
	at := strings.LastIndex(word, "=") + 1
	if _, ours := e.file.Templates[word[at:]]; ours {
		return word[:at] + e.File(word[at:])
	}
	return word
}

// limited is a buffer of at most maxText bytes.
type limited []byte

func (l *limited) Write(more []byte) (int, error) {
	if len(*l)+len(more) > maxText {
		return 0, fmt.Errorf("the result is longer than %d MiB", maxText>>20)
	}
	*l = append(*l, more...)
	return len(more), nil
}
