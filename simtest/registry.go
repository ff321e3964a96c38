package simtest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"muster/checker/applications"
	"muster/model/run"
	"muster/registries/entries"
	"muster/sim"
	"muster/sim/disk"
	"muster/simtest/dependency"
)

// Registry is a cluster of a service registry that the programs under test depend on. [World.Chaos] takes it as a
// target, like any cluster, but neither fills its disks nor makes them fail: a registry need not survive that.
type Registry struct {
	*Cluster
	kind dependency.Registry
}

// Etcd starts n members of etcd, named etcd1, etcd2 and so on, and waits until they serve clients. A service's entries
// are the keys that have its name between slashes, such as /services/NAME/ID.
//
// [World.Chaos] also draws the fault "compact" for it, which calls [Registry.Compact].
//
// The server is fetched and built on first use, which takes a few minutes. The test's go.mod does not change.
// Its version is fixed, its disks are in mode disk.Ext4, and its output is only in the logs of a failure's run folder.
func (w *World) Etcd(n int) *Registry {
	w.Helper()
	r := w.registry(dependency.Etcd(), n)
	r.AddFault(compaction, r.Compact)
	return r
}

const compaction run.Kind = "compact"

// Nacos is like [World.Etcd] for muster's own node, which speaks the HTTP and gRPC protocols of Nacos 2. The machines
// are named nacos1, nacos2 and so on. A service is named [NAMESPACE##][GROUP@@]NAME, and its entries are its healthy
// instances.
func (w *World) Nacos(n int) *Registry {
	w.Helper()
	return w.registry(dependency.Nacos(), n)
}

// NATS is like [World.Etcd] for nats-server with JetStream, which syncs every write. The machines are named nats1,
// nats2 and so on. A service's entries are the keys of key-value buckets that have its name between dots in BUCKET.KEY.
func (w *World) NATS(n int) *Registry {
	w.Helper()
	return w.registry(dependency.NATS(), n)
}

// Consul is like [World.Etcd] for Consul servers, which are also the agents that services register with. The machines
// are named consul1, consul2 and so on. A service's entries are its instances whose checks all pass.
//
// No agent runs on a service's machine. Register at one of the Endpoints, with the service's own address.
//
// The servers are built without cloud auto-join, Kubernetes logins and the extensions of Envoy. The test's log says so.
func (w *World) Consul(n int) *Registry {
	w.Helper()
	w.note("consul", "is built without cloud auto-join, Kubernetes logins and the extensions of Envoy")
	return w.registry(dependency.Consul(), n)
}

const (
	// startLimit is how long a registry may take to become ready.
	startLimit = time.Minute
	// askLimit is the timeout of a request to a node.
	askLimit = 2 * time.Second
)

func (w *World) registry(kind dependency.Registry, n int) *Registry {
	w.Helper()
	if n < 1 {
		w.Fatalf("a cluster must have at least 1 machine, got %d", n)
	}
	program := w.loadServer(kind)
	var nodes []run.Machine
	for i, name := range w.freeNames(kind.Name, n) {
		address := netip.AddrPortFrom(w.nextAddress(i), uint16(kind.Server.Port))
		nodes = append(nodes, run.Machine{Name: name, Address: address.String()})
	}
	var machines []*Machine
	for i, node := range nodes {
		arguments, files, err := kind.Server.Command(i, nodes)
		if err != nil {
			w.Fatal(err)
		}
		w.record.Dependencies = append(w.record.Dependencies, node.Name)
		m := w.boot(node.Name, program, arguments)
		m.machine.Disk().SetMode(disk.Ext4) // whether a registry survives a worse disk is not this test's question
		for _, path := range slices.Sorted(maps.Keys(files)) {
			m.WriteFile(path, []byte(files[path]))
		}
		machines = append(machines, m)
	}
	r := &Registry{w.Group(machines...), kind}
	r.isDependency = true
	end := w.Now() + startLimit
	for _, m := range machines {
		for !r.serves(m) {
			if w.Now() >= end {
				w.Fatalf("%s does not serve clients %v after its start", m.Name(), startLimit)
			}
			w.Run(250 * time.Millisecond)
		}
	}
	w.note(kind.Name, "is ready at", r.Endpoints(), "(its output is only in the run folder of a failure)")
	return r
}

// servers caches the loaded programs by the name of the registry.
var servers once[sim.Program]

// loadServer is like load for a registry. Its program does not get the world's environment.
func (w *World) loadServer(kind dependency.Registry) sim.Program {
	w.Helper()
	var program sim.Program
	w.build(func(ctx context.Context) (err error) {
		program, err = servers.get(kind.Name, func() (sim.Program, error) {
			built, err := kind.Build(ctx)
			if err != nil {
				return sim.Program{}, fmt.Errorf("building %s: %w", kind.Name, err)
			}
			return sim.Load(ctx, built)
		})
		if err == nil {
			program, err = w.execution.withPrints(ctx, program)
		}
		return err
	})
	program.Env = kind.Server.Env
	return program
}

// serves reports whether a node is ready, and answers reads.
func (r *Registry) serves(node *Machine) bool {
	ctx, cancel := context.WithTimeout(context.Background(), askLimit)
	defer cancel()
	if !r.kind.Serves(ctx, r.world.DialContext, node.ip()) {
		return false
	}
	_, err := r.entries(node, "muster")
	return err == nil
}

// Endpoints returns the addresses for clients, as in 10.0.0.1:2379,10.0.0.2:2379.
func (r *Registry) Endpoints() string {
	var addresses []string
	for _, m := range r.machines {
		addresses = append(addresses, r.addressOf(m))
	}
	return strings.Join(addresses, ",")
}

// Lists reports whether the registry lists a machine as a provider of a service: one of the service's entries contains
// its IP address or its name, in any format. It asks one node after the other, and returns false if none answers.
//
// If a machine is named like the service, its entry must include a port, as in shop:80.
func (r *Registry) Lists(service string, provider *Machine) bool {
	for _, node := range r.world.running(r.machines) {
		if entries, err := r.entries(node, service); err == nil {
			return provider.isIn(strings.Join(entries, "\n"), service)
		}
	}
	return false
}

func (r *Registry) entries(node *Machine, service string) ([]string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), askLimit)
	defer cancel()
	return r.kind.Entries(ctx, r.world.DialContext, r.addressOf(node), service)
}

// addressOf returns a node's address for clients.
func (r *Registry) addressOf(node *Machine) string {
	return fmt.Sprintf("%s:%d", node.ip(), r.kind.Server.Port)
}

// Compact discards the history of etcd, after a change of an unrelated key. A watch that has to reconnect then fails,
// unless it has had an event since. It returns an error if no member could do that, or if the registry is not etcd.
func (r *Registry) Compact() error {
	if r.ownFault(compaction) == nil {
		return fmt.Errorf("only etcd can be compacted, and this is %s", r.kind.Name)
	}
	err := errors.New("no member is running")
	for _, node := range r.world.running(r.machines) {
		ctx, cancel := context.WithTimeout(context.Background(), askLimit)
		err = entries.CompactEtcd(ctx, r.world.DialContext, r.addressOf(node))
		cancel()
		if err == nil {
			break
		}
	}
	return err
}

// running returns the machines whose program runs.
func (w *World) running(machines []*Machine) []*Machine {
	w.Sim()
	return slices.DeleteFunc(slices.Clone(machines), func(m *Machine) bool { return m.machine.Status() != sim.Running })
}

func (m *Machine) ip() string { return m.machine.Address().String() }

// isIn reports whether a text about a service mentions the machine.
func (m *Machine) isIn(text, service string) bool {
	return applications.Mentions(text, service, run.Machine{Name: m.Name(), Address: m.ip()})
}
