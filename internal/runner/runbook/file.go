// Package runbook injects faults into a running cluster through commands that its operator has written.
//
// A [File] maps kinds of faults to a command and its undo. An [Injector] runs them, and first writes each undo command
// to a [Journal], which outlives a killed muster.
//
// No shell is involved: a command is a list of arguments. A command may still start a shell, as ssh does. So a
// placeholder is refused wherever it would be part of a script, and its values have no character that a shell
// interprets.
package runbook

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/model/document"
	"muster/model/run"
	"muster/model/spelling"
	"muster/scenarios"
)

const (
	defaultTimeout     = time.Minute
	defaultReadyWithin = 2 * time.Minute
	// The range of both time limits.
	minTimeout, maxTimeout = 100 * time.Millisecond, time.Hour
)

// File is a commands file.
type File struct {
	// Nodes are in the order of the target's addresses, so the first is n1.
	Nodes []Node `json:"nodes"`
	// Timeout limits each command that has no limit of its own.
	Timeout time.Duration `json:"timeout"`
	// ReadyWithin is how long the nodes may take to serve again after an undo.
	ReadyWithin time.Duration      `json:"ready_within"`
	Faults      map[run.Kind]entry `json:"faults"`

	// path is the file as the user named it. Commands run in folder, which is absolute.
	path, folder string
}

// Node is a node of the cluster.
type Node struct {
	// Address is the node's host:port in --target.
	Address string `json:"address"`
	// Name is what the commands call it. The default is the host.
	Name string `json:"name"`
	// Monitor is the host:port that reports its status, if that is not Address.
	Monitor string `json:"monitor"`
}

// entry holds the commands of one kind of fault.
type entry struct {
	Run     template      `json:"run"`
	Undo    template      `json:"undo"`
	Timeout time.Duration `json:"timeout"`
}

// Read reads the commands file for the cluster with the given addresses, each as host:port. The file must list exactly
// these nodes, so that it is never used on the wrong cluster. Errors name the line and the column.
func Read(path string, addresses []string) (*File, error) {
	d, err := document.ReadFile(path)
	if err != nil {
		return nil, err
	}
	f := &File{path: path}
	if d.Decode(f) == nil {
		f.checkNodes(d, addresses)
		f.checkFaults(d)
	}
	if err := d.Err(); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	slices.SortFunc(f.Nodes, func(a, b Node) int {
		return slices.Index(addresses, a.Address) - slices.Index(addresses, b.Address)
	})
	f.Timeout, f.ReadyWithin = cmp.Or(f.Timeout, defaultTimeout), cmp.Or(f.ReadyWithin, defaultReadyWithin)
	f.folder, err = filepath.Abs(filepath.Dir(path))
	return f, err
}

// Path returns the file's path as it was given to Read.
func (f *File) Path() string { return f.path }

// inertName matches text that is one word in every shell, and is no option.
var inertName = regexp.MustCompile(`^[A-Za-z0-9_:][A-Za-z0-9_.:@/-]{0,252}$`)

// validAddress reports whether an address is a host:port that is safe in a command.
func validAddress(address string) bool {
	host, port, err := net.SplitHostPort(address)
	number, portErr := strconv.ParseUint(port, 10, 16)
	return err == nil && portErr == nil && number > 0 && inertName.MatchString(host)
}

// checkNodes validates the nodes against the target's addresses, and fills in their default names.
func (f *File) checkNodes(d *document.Document, addresses []string) {
	var listed, names []string
	for i := range f.Nodes {
		n, at := &f.Nodes[i], fmt.Sprintf("nodes[%d]", i)
		switch {
		case !validAddress(n.Address):
			d.Errorf(at+".address", "must be a host name or IP address with a port, such as 10.0.0.1:2379; got %q",
				n.Address)
			continue
		case slices.Contains(listed, n.Address):
			d.Errorf(at+".address", "%s is listed twice", n.Address)
			continue
		case !slices.Contains(addresses, n.Address):
			d.Errorf(at+".address", "%s is not in --target, which has %s; is this the file of another cluster?",
				n.Address, strings.Join(addresses, ", "))
		}
		host, _, _ := net.SplitHostPort(n.Address)
		switch n.Name = cmp.Or(n.Name, host); {
		case !inertName.MatchString(n.Name):
			d.Errorf(at+".name", "%q could be read as an option or as shell text; a name has up to 253 letters, "+
				"digits and _ . : @ / -, and starts with none of . @ / -", n.Name)
		case slices.Contains(names, n.Name):
			d.Errorf(at+".name", "two nodes are named %s; give each a name of its own", n.Name)
		}
		if n.Monitor != "" && !validAddress(n.Monitor) {
			d.Errorf(at+".monitor", "must be a host name or IP address with a port, such as 10.0.0.1:8222; got %q",
				n.Monitor)
		}
		listed, names = append(listed, n.Address), append(names, n.Name)
	}
	missing := slices.DeleteFunc(slices.Clone(addresses), func(a string) bool { return slices.Contains(listed, a) })
	if len(missing) > 0 && d.Err() == nil {
		d.Errorf("nodes", "must list every node of --target, but lacks %s", strings.Join(missing, ", "))
	}
}

// checkFaults validates the commands and the time limits.
func (f *File) checkFaults(d *document.Document) {
	checkTimeout := func(at string, limit time.Duration) {
		if limit != 0 && (limit < minTimeout || limit > maxTimeout) {
			d.Errorf(at, "must be %v to 1h, got %v", minTimeout, limit)
		}
	}
	checkTimeout("timeout", f.Timeout)
	checkTimeout("ready_within", f.ReadyWithin)
	if len(f.Faults) == 0 {
		d.Errorf("faults", "must have the commands of at least one kind of fault, such as pause")
	}
	for _, kind := range slices.Sorted(maps.Keys(f.Faults)) {
		e, at := f.Faults[kind], "faults."+string(kind)
		switch {
		case !kind.Known():
			d.Errorf(at, "unknown kind of fault %q: %s", kind, spelling.Hint(kind, supportedKinds()))
			continue
		case onlyUndoes(kind):
			d.Errorf(at, "a step of the kind %s runs the undo command of the fault that it ends; remove this entry",
				kind)
			continue
		case unsupported(kind) != "":
			d.Errorf(at, "commands cannot inject %s: %s", kind, unsupported(kind))
			continue
		case len(e.Run) == 0:
			d.Errorf(at+".run", "the command that injects the fault is missing")
			continue
		case len(e.Undo) == 0 && kind.Lasts():
			d.Errorf(at+".undo", "the command that undoes the fault is missing")
		}
		checkTimeout(at+".timeout", e.Timeout)
		e.Run.check(d, at+".run", kind)
		e.Undo.check(d, at+".undo", kind)
		switch {
		case e.Undo.usesPeer() && !e.Run.usesPeer():
			d.Errorf(at+".undo", "names a peer, but the command that it undoes does not")
		case needsPeer(kind) && !e.Run.usesPeer():
			d.Errorf(at+".run", "a %s affects only some links, so the command must use {peer} or {peer_host}", kind)
		case !e.Run.usesNode() && len(f.Nodes) > 1:
			d.Errorf(at+".run", "must say which node it affects, with {node}, {host}, {port} or {address}")
		}
	}
}

// supportedKinds returns the kinds that a file may have commands for.
func supportedKinds() []run.Kind {
	return slices.DeleteFunc(run.Kinds(), func(kind run.Kind) bool {
		return onlyUndoes(kind) || unsupported(kind) != ""
	})
}

// onlyUndoes reports whether a step of the kind does nothing but run undo commands.
func onlyUndoes(kind run.Kind) bool { return kind.Ends() && len(kind.Fault().Needs) == 0 }

// needsPeer reports whether a kind affects some of a node's links and must leave others.
func needsPeer(kind run.Kind) bool {
	cutsSome := kind.Cuts() && kind != run.KindIsolate
	return cutsSome || kind.IsOneWay()
}

// unsupported returns why commands cannot inject a kind, or "".
func unsupported(kind run.Kind) string {
	switch fault := kind.Fault(); {
	case kind.Has(run.ChangesBuild | run.ResetsConnections):
		return ""
	case fault.Family == run.SchedulingFamily || fault.Family == run.DefectFamily || kind.Has(run.AtCall):
		return "it happens inside the program"
	case kind.IsOperation():
		return "muster performs operations only on a cluster that it has started"
	case fault.Family == run.MembershipFamily || kind.Has(run.ChangesAddress):
		return "the clients know only the addresses in --target"
	case fault.Stays() || !kind.Lasts() && !kind.Ends():
		return "it cannot be undone"
	case len(fault.Needs) > 0:
		return "it needs a cluster that muster has set up"
	}
	return ""
}

// Covers returns an error that names each step of a plan that the file cannot inject.
func (f *File) Covers(plan scenarios.Plan) error {
	isClientMachine := func(r scenarios.Role) bool { return strings.HasPrefix(string(r), string(scenarios.Clients)) }
	var reasons []string
	for _, step := range plan {
		fault, reason := step.Fault, ""
		_, listed := f.Faults[fault.Kind]
		switch {
		case slices.ContainsFunc(fault.Roles(), isClientMachine):
			reason = fmt.Sprintf("its %s affects the clients, but commands affect only nodes", fault.Kind)
		case onlyUndoes(fault.Kind):
		case fault.Port != 0:
			reason = fmt.Sprintf("commands cannot limit %s to a port; name the port in the commands", fault.Kind)
		case fault.HalfOpen:
			reason = fmt.Sprintf("commands cannot make %s half-open; use muster simulate, or muster live without "+
				"--target", fault.Kind)
		case fault.UDP:
			reason = fmt.Sprintf("commands cannot limit %s to UDP; name the protocol in the commands", fault.Kind)
		case unsupported(fault.Kind) != "":
			reason = fmt.Sprintf("commands cannot inject %s: %s", fault.Kind, unsupported(fault.Kind))
		case !listed:
			reason = fmt.Sprintf("%s has no commands for %s", f.path, fault.Kind)
		case fault.Rejects && !f.Faults[fault.Kind].Run.uses(map[string]string{"action": ""}):
			reason = fmt.Sprintf("its %s rejects packets, so the command in %s must use {action}", fault.Kind, f.path)
		}
		if reason != "" && !slices.Contains(reasons, reason) {
			reasons = append(reasons, reason)
		}
	}
	if len(reasons) > 0 {
		return errors.New(strings.Join(reasons, "; "))
	}
	return nil
}

// FindPrograms returns an error unless the programs of the given kinds' commands exist. An undo command that cannot
// start must not be discovered after its fault.
func (f *File) FindPrograms(kinds []run.Kind) error {
	for _, kind := range kinds {
		for _, command := range []template{f.Faults[kind].Run, f.Faults[kind].Undo} {
			if len(command) == 0 {
				continue
			}
			program := command[0]
			if strings.Contains(program, "/") && !filepath.IsAbs(program) {
				program = filepath.Join(f.folder, program)
			}
			if _, err := exec.LookPath(program); err != nil {
				return fmt.Errorf("%s: a command of %s cannot start: %w", f.path, kind, err)
			}
		}
	}
	return nil
}
