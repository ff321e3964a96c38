package execution

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/model"
	"muster/model/applaunch"
	"muster/model/run"
	"muster/model/seeded"
	"muster/scenarios"
)

// Deployment is what a stage is to start.
type Deployment struct {
	// Scenario is the scenario's name.
	Scenario string
	Seed     uint64
	Cluster  scenarios.Cluster
	Load     model.Load
	// Applications run besides the workload; see ApplicationMachines. Their secrets are not hidden.
	Applications model.Applications
	// Faults are the kinds that the stage must prepare for.
	Faults []run.Kind
	// Lasts is the planned length of the run.
	Lasts time.Duration
	// Folder is the run folder. The stage may put files of its own there, such as a trace; the execution writes the
	// rest.
	Folder run.Folder
	// Past is the original folder of a restored run. The stage copies its earlier records from there, unless Past is
	// empty.
	Past run.Folder
	// Trial, if not 0, makes the clients try each call once, and exit. They wait this long for a write's effect.
	Trial time.Duration
}

// deploy returns what a stage is to start. It is decoded from the details, so the stage has a copy of its own, and gets
// what a replay would. Only this copy has the secrets of the applications.
func deploy(r run.Run, folder run.Folder) (Deployment, error) {
	var own scenarios.Scenario
	if err := json.Unmarshal(r.Details, &own); err != nil {
		return Deployment{}, fmt.Errorf("scenario %s: %w", r.Scenario, err)
	}
	revealed, err := applaunch.Reveal(own.Applications)
	if err != nil {
		return Deployment{}, fmt.Errorf("scenario %s: %w", own.Name, err)
	}
	return Deployment{
		Scenario: own.Name, Seed: r.Seed, Cluster: own.Cluster, Load: own.LoadWithZones(),
		Faults: own.Plan.Kinds(), Lasts: own.Lasts, Folder: folder, Applications: revealed,
	}, nil
}

// Workloads returns the machines that the clients run on, without addresses.
func (d Deployment) Workloads() []run.Machine { return d.Cluster.Workloads(d.Load, d.Faults) }

// Needs reports whether the cluster or any of the faults requires need.
func (d Deployment) Needs(need run.Need) bool {
	isOfCluster := need == run.NeedsZones && len(d.Cluster.Zones) > 0
	return isOfCluster || slices.ContainsFunc(d.Faults, func(kind run.Kind) bool { return kind.Needs(need) })
}

// WorkloadArguments returns the command line of the workload on one of the machines that Workloads names, without the
// program. Each node is given as NAME=URL.
func (d Deployment) WorkloadArguments(clients run.Machine, nodes []string) ([]string, error) {
	load, err := json.Marshal(d.Load)
	if err != nil {
		return nil, fmt.Errorf("load as JSON: %w", err)
	}
	arguments := []string{
		"--nodes", strings.Join(nodes, ","), "--load", string(load),
		"--seed", strconv.FormatUint(seeded.Salted(d.Seed), 10),
	}
	if clients.Beside != "" {
		arguments = append(arguments, "--beside", clients.Beside)
	}
	if clients.Part != "" {
		arguments = append(arguments, "--part", clients.Part)
	}
	if d.Cluster.Spares > 0 && len(nodes) > d.Cluster.Nodes {
		arguments = append(arguments, "--spares", strconv.Itoa(len(nodes)-d.Cluster.Nodes))
	}
	if d.Needs(run.NeedsBalancer) {
		arguments = append(arguments, "--balanced")
	}
	if d.Trial > 0 {
		arguments = append(arguments, "--trial", d.Trial.String())
	}
	return arguments, nil
}

// ApplicationMachines returns the machines of the providers and the consumers, without addresses. A stage starts none
// of their programs in Boot; the execution does that with a restart. The last provider starts only at the end.
func (d Deployment) ApplicationMachines() (machines []run.Machine) {
	a := d.Applications.WithDefaults()
	for number := 1; a.Any() && number <= a.Providers+1; number++ {
		machines = append(machines, run.Machine{Name: run.RoleProvider + strconv.Itoa(number), Role: run.RoleProvider})
	}
	for number := 1; number <= a.Consumers; number++ {
		machines = append(machines, run.Machine{Name: run.RoleConsumer + strconv.Itoa(number), Role: run.RoleConsumer})
	}
	return machines
}

// CommandOf returns the command of an application's machine. It is empty if muster's own client stands in.
func (d Deployment) CommandOf(m run.Machine) string {
	if m.Role == run.RoleProvider {
		return d.Applications.Provider
	}
	return d.Applications.Consumer
}

// StandInArguments is like WorkloadArguments for a workload in the place of the application on a machine, which must
// have its address.
func (d Deployment) StandInArguments(m run.Machine, nodes []string) ([]string, error) {
	d.Load = model.Load{
		EphemeralClients: 1, EphemeralServices: 1, Protocol: d.Load.Protocol, Timeout: d.Load.Timeout,
		BeatInterval: cmp.Or(d.Load.BeatInterval, scenarios.WitnessLoad().BeatInterval), Lease: d.Load.Lease,
		UnhealthyAfter: d.Load.UnhealthyAfter, Retry: d.Load.Retry, Etcd: d.Load.Etcd,
	}
	arguments, err := d.WorkloadArguments(run.Machine{}, nodes)
	if m.Role == run.RoleProvider {
		return slices.Concat(arguments, d.ObserverArguments(nil), []string{"--stand-in", m.Address}), err
	}
	return slices.Concat(arguments, d.ObserverArguments(nil), []string{"--stand-in", run.RoleConsumer}), err
}

// ObserverArguments returns the further arguments of a workload that observes the applications on some machines, which
// must have their addresses.
func (d Deployment) ObserverArguments(machines []run.Machine) []string {
	if !d.Applications.Any() {
		return nil
	}
	// The observers need to know only whether there is a provider. Its command would put paths into the trace.
	a := d.Applications
	observed := model.Applications{Service: a.Service}
	if a.Provider != "" {
		observed.Provider = run.RoleProvider
	}
	text, _ := json.Marshal(observed) // it cannot fail for strings
	arguments := []string{"--applications", string(text)}
	var consumers, providers []string
	for _, m := range machines {
		switch m.Role {
		case run.RoleConsumer:
			consumers = append(consumers, m.Name+"=http://"+m.Address)
		case run.RoleProvider:
			providers = append(providers, m.Name+"="+m.Address)
		}
	}
	if len(consumers) > 0 && d.callsConsumers() {
		arguments = append(arguments, "--consumers", strings.Join(consumers, ","))
	}
	if len(providers) > 0 && a.Request != nil {
		arguments = append(arguments, "--providers", strings.Join(providers, ","))
	}
	return arguments
}

func (d Deployment) callsConsumers() bool {
	return d.Applications.Request != nil || d.Applications.ListURL("") != ""
}

// ObserverEnvironment returns the variables that belong to ObserverArguments. They hold what may be secret.
func (d Deployment) ObserverEnvironment() []string {
	if !d.callsConsumers() {
		return nil
	}
	others := d.Applications
	others.Request = nil // the workload finds those secrets itself, and a variable's size is limited
	calls := model.Calls{Request: d.Applications.Request, List: others.List, Secrets: applaunch.Secrets(others)}
	text, _ := json.Marshal(calls) // Validate has refused a rate that is not a number
	return []string{model.EnvCalls + "=" + string(text)}
}

// StartDelays returns when each member first starts, as the seed chooses within Cluster.StartWithin. The earliest one
// starts at once.
func (d Deployment) StartDelays() []time.Duration {
	delays := make([]time.Duration, d.Cluster.Nodes)
	within := min(d.Cluster.StartWithin, d.Load.WarmUp-scenarios.Forming)
	if within <= 0 {
		return delays
	}
	random := seeding{seed: d.Seed}.stream("starts") // without the name, because scenarios share their start
	for i := range delays {
		delays[i] = time.Duration(random.Int64N(int64(within))).Truncate(time.Millisecond)
	}
	earliest := slices.Min(delays)
	for i := range delays {
		delays[i] -= earliest
	}
	return delays
}

// Distance is the delay of a link without any fault.
type Distance struct {
	Link
	Delay time.Duration
}

// Distances returns the links between machines that have a delay without any fault.
func (d Deployment) Distances(machines []run.Machine) (all []Distance) {
	c := d.Cluster
	uneven := d.unevenDelays()
	zones := make([]string, len(machines))
	for i, m := range machines {
		zones[i] = c.ZoneOf(m)
	}
	for i, from := range machines {
		for j, to := range machines {
			link := Link{from.Name, to.Name}
			if delay := c.Delay(zones[i], zones[j]) + uneven[link]; delay > 0 {
				all = append(all, Distance{link, delay})
			}
		}
	}
	return all
}

// unevenDelays returns the delay of each link between two nodes or spares, as the seed chooses for Cluster.UnevenLinks.
// The pairs are far, near and in between in equal numbers, so that no seed leaves the links even.
func (d Deployment) unevenDelays() map[Link]time.Duration {
	c := d.Cluster
	if c.UnevenLinks == 0 {
		return nil
	}
	var pairs []Link
	for one := 1; one <= c.Nodes+c.Spares; one++ {
		for other := 1; other < one; other++ {
			pairs = append(pairs, Link{scenarios.NodeName(one), scenarios.NodeName(other)})
		}
	}
	random := seeding{seed: d.Seed}.stream("links") // without the name, because scenarios share their start
	random.Shuffle(len(pairs), func(i, j int) { pairs[i], pairs[j] = pairs[j], pairs[i] })
	choices := []time.Duration{c.UnevenLinks, c.UnevenLinks / 10, c.UnevenLinks * 2 / 5}
	delays := map[Link]time.Duration{}
	for i, pair := range pairs {
		delays[pair] = choices[i%len(choices)]
		delays[Link{pair.To, pair.From}] = delays[pair]
	}
	return delays
}
