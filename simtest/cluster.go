package simtest

import (
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"muster/model/run"
)

// Cluster is a group of machines that belong together.
type Cluster struct {
	world    *World
	machines []*Machine
	own      []ownFault
	// isDependency is set if the cluster is not under test itself.
	isDependency bool
}

// ownFault is a fault that was added with AddFault.
type ownFault struct {
	kind   run.Kind
	inject func() error
}

// placeholder matches {all} and {all:PORT}.
var placeholder = regexp.MustCompile(`\{all(:\d+)?\}`)

// Cluster boots a program on n machines, as [World.Boot] does. They get the first free names among n1, n2 and so on.
// These placeholders are replaced in the arguments:
//
//	{n}         the machine's number within the cluster, from 1
//	{name}      its name
//	{ip}        its IP address
//	{all}       all names, as in n1,n2,n3
//	{all:7000}  all names with a port, as in n1:7000,n2:7000,n3:7000
func (w *World) Cluster(n int, program string, arguments ...string) *Cluster {
	w.Helper()
	if n < 1 {
		w.Fatalf("a cluster must have at least 1 machine, got %d", n)
	}
	names := w.freeNames("n", n)
	withPort := func(all string) string {
		port := all[len("{all") : len(all)-1]
		return strings.Join(names, port+",") + port
	}
	var machines []*Machine
	for i, name := range names {
		own := strings.NewReplacer("{n}", strconv.Itoa(i+1), "{name}", name, "{ip}", w.nextAddress(0).String())
		var expanded []string
		for _, argument := range arguments {
			expanded = append(expanded, placeholder.ReplaceAllStringFunc(own.Replace(argument), withPort))
		}
		machines = append(machines, w.Boot(name, program, expanded...))
	}
	return w.Group(machines...)
}

// freeNames returns the first n unused names that consist of prefix and a number.
func (w *World) freeNames(prefix string, n int) (names []string) {
	world := w.Sim()
	for number := 1; len(names) < n; number++ {
		if name := fmt.Sprint(prefix, number); world.Machine(name) == nil {
			names = append(names, name)
		}
	}
	return names
}

// nextAddress returns the address that a new machine gets if some others are added first; see sim.World.Boot.
func (w *World) nextAddress(others int) netip.Addr {
	number := len(w.Sim().Machines()) + others + 1
	return netip.AddrFrom4([4]byte{10, 0, byte(number >> 8), byte(number)})
}

// Group makes a cluster of machines that were booted one by one.
func (w *World) Group(machines ...*Machine) *Cluster {
	w.Helper()
	if len(machines) == 0 {
		w.Fatal("a cluster must have at least 1 machine, got 0")
	}
	c := &Cluster{world: w, machines: slices.Clone(machines)}
	w.clusters = append(w.clusters, c)
	return c
}

// Machines returns the cluster's machines.
func (c *Cluster) Machines() []*Machine { return slices.Clone(c.machines) }

// Names returns the host names of the cluster's machines.
func (c *Cluster) Names() []string { return namesOf(c.machines) }

func namesOf(machines []*Machine) (names []string) {
	for _, m := range machines {
		names = append(names, m.Name())
	}
	return names
}

// AddFault adds a kind of fault that [World.Chaos] draws for this cluster, such as compacting its log. It is saved and
// shrunk like the others, and [Only] and [Except] know its name.
//
// inject runs in a goroutine of its own while other faults continue. It may block, but needs a timeout, because Chaos
// waits for it. If it returns an error, the fault counts as having had no effect.
func (c *Cluster) AddFault(kind run.Kind, inject func() error) {
	c.world.Helper()
	if kind == "" || kind.Known() || c.ownFault(kind) != nil {
		c.world.Fatalf("AddFault needs a name that no other kind of fault has, got %q", kind)
	}
	c.own = append(c.own, ownFault{kind, inject})
}

// ownFault returns the function of an added fault, or nil.
func (c *Cluster) ownFault(kind run.Kind) func() error {
	if i := slices.IndexFunc(c.own, func(f ownFault) bool { return f.kind == kind }); i >= 0 {
		return c.own[i].inject
	}
	return nil
}
