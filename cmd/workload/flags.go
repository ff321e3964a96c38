package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"muster/cmd/workload/internal/cleanup"
	"muster/cmd/workload/internal/clients"
	"muster/cmd/workload/internal/protocol"
	"muster/cmd/workload/internal/trial"
	"muster/model"
	"muster/model/run"
	"muster/model/secret"
	"muster/registries/access"
)

// options is the parsed command line.
type options struct {
	process clients.Process
	// length is how long to run; 0 means until a signal arrives.
	length time.Duration
	// clean is a namespace to empty instead of running the load.
	clean string
	// written holds the writes that the clean-up reverts. alsoIn is a second namespace in which it may do so.
	written []model.Record
	alsoIn  string
	// patience, if not 0, selects a trial, which waits this long for the effect of a write.
	patience time.Duration
	// check is a protocol with which to try each node instead of running the load.
	check model.Protocol
	// checking says what else that check tries.
	checking trial.CheckOptions
	// roles selects answering questions about the nodes' roles instead of running the load.
	roles bool
}

// parse parses and validates the command line and the login variables.
func parse(arguments []string, usage io.Writer) (options, error) {
	flags := flag.NewFlagSet("workload", flag.ContinueOnError)
	flags.SetOutput(usage)
	var given options
	p := &given.process
	nodes := flags.String("nodes", "",
		"the cluster: `NAME=URL,…`, such as n1=http://10.0.0.1:8848,n2=http://10.0.0.2:8848")
	load := flags.String("load", "", "what the clients do: `JSON` of model.Load")
	flags.Uint64Var(&p.Seed, "seed", 1, "the seed of the clients' choices")
	flags.DurationVar(&given.length, "for", 0, "exit after this time (default: on SIGINT or SIGTERM)")
	flags.StringVar(&p.Beside, "beside", "", "run only the clients that prefer the node with this `NAME`")
	flags.Var(&p.Part, "part", "run only the part `NUMBER/COUNT` of the clients, such as 2/5")
	unstarted := flags.Int("spares", 0, "the last `N` nodes have not started; call each once it accepts connections")
	flags.BoolVar(&p.Balanced, "balanced", false, "send requests as a load balancer would, to any node that is up")
	flags.StringVar(&p.Operations, "operations", "", "on SIGUSR2, perform the new run.Operations in this `FILE`")
	driver := flags.String("registry", "", "`NAME` of the driver, such as etcd (default: the Nacos protocols)")
	api := flags.String("api", "",
		"the `API` that a Nacos cluster offers: v1, v3, v3-client or grpc; with it, all clients share one login")
	flags.StringVar(&given.clean, "clean", "", "remove all instances and services of this `NAMESPACE`, and exit")
	written := flags.Bool("written", false, "with --clean, also revert the invocations on standard input (JSON lines)")
	alsoIn := flags.String("also-in", "", "with --written, also revert instances in this `NAMESPACE` (servers_also_in)")
	check := flags.String("check", "", "try each node over this `PROTOCOL`, print the failures, and exit")
	checking := &given.checking
	flags.BoolVar(&checking.Persistent, "persistent", false, "with --check and --registry, try a persistent instance")
	flags.BoolVar(&checking.Confined, "confined", false, "with --check and --registry, first try two namespaces")
	flags.StringVar((*string)(&checking.ConfirmOver), "confirm", "",
		"with --check grpc, first look at each gRPC port for a write over this HTTP `API`")
	flags.BoolVar(&given.roles, "roles", false,
		"with --registry, ask each node that standard input names whether it leads")
	flags.BoolVar(&p.Withdraws, "withdraw", false, "with --registry, deregister all ephemeral instances before exiting")
	flags.DurationVar(&given.patience, "trial", 0, "make each call once, wait this long for its effect, and exit")
	observed := flags.String("applications", "", "also observe these providers: `JSON` of model.Applications")
	consumers := flags.String("consumers", "",
		"with --applications, make the calls of "+model.EnvCalls+" to: `NAME=URL,…`")
	providers := flags.String("providers", "", "with --applications, try the listed ports at: `NAME=IP,…`")
	flags.StringVar(&p.StandIn, "stand-in", "", "with --applications, only be a provider at this `IP`, or a consumer")
	if err := flags.Parse(arguments); err != nil {
		return options{}, err
	}
	if flags.NArg() > 0 {
		return options{}, fmt.Errorf("unexpected argument %q; only flags are accepted", flags.Arg(0))
	}
	if given.length < 0 {
		return options{}, fmt.Errorf("--for %v: must not be negative", given.length)
	}
	cluster, err := parseCluster(*nodes, *unstarted, *driver, access.API(*api))
	if err != nil {
		return options{}, err
	}
	if p.Beside != "" && !slices.ContainsFunc(cluster.Nodes, func(n protocol.Node) bool { return n.Name == p.Beside }) {
		return options{}, fmt.Errorf("--beside %s: must be the name of a node, such as %s",
			p.Beside, cluster.Nodes[0].Name)
	}
	p.Cluster = cluster
	given.check = model.Protocol(*check)
	if err := parseApplications(p, *observed, *consumers); err != nil {
		return options{}, err
	}
	if p.Providers, err = parseProviders(*providers); err != nil {
		return options{}, fmt.Errorf("--providers: %w", err)
	}
	needsDriver := given.roles || checking.Confined
	if needsDriver && cluster.Driver == nil {
		return options{}, errors.New("--roles and --confined need --registry")
	}
	if *check != "" || given.roles {
		return given, nil
	}
	if *written {
		given.alsoIn = *alsoIn
		if given.written, err = cleanup.ReadWrites(os.Stdin); err != nil {
			return options{}, fmt.Errorf("--written: %w", err)
		}
	}
	listsServices := cluster.Driver == nil && cluster.Access.API.Administers()
	if given.clean != "" && *load == "" && listsServices {
		return given, nil
	}
	if p.Load, err = parseLoad(*load); err != nil {
		return options{}, fmt.Errorf("--load: %w", err)
	}
	return given, nil
}

// parseCluster reads the values of --nodes, --spares, --registry and --api, and the login variables.
func parseCluster(nodes string, spares int, driver string, api access.API) (c protocol.Cluster, err error) {
	c.Pushes = new(protocol.PushPorts)
	if driver != "" {
		if c.Driver, err = driverOf(driver); err != nil {
			return c, fmt.Errorf("--registry: %w", err)
		}
	}
	if c.Nodes, err = parseNodes(nodes); err != nil {
		return c, fmt.Errorf("--nodes: %w", err)
	}
	if spares < 0 || spares >= len(c.Nodes) {
		return c, fmt.Errorf("--spares %d: must be 0 to %d, fewer than the nodes", spares, len(c.Nodes)-1)
	}
	c.Spares = protocol.NewSpares(len(c.Nodes)-spares, spares)
	if err := c.ReadAccess(driver); err != nil {
		return c, err
	}
	if !slices.Contains([]access.API{"", access.V1, access.V3, access.V3Client, access.GRPCOnly}, api) {
		return c, fmt.Errorf("--api must be v1, v3, v3-client or grpc, got %q", api)
	}
	c.Access.API = api
	return c, nil
}

// parseApplications reads the values of --applications and --consumers, which may be empty.
func parseApplications(p *clients.Process, observed, consumers string) error {
	if observed != "" {
		if err := json.Unmarshal([]byte(observed), &p.Applications); err != nil {
			return fmt.Errorf("--applications: %w", err)
		}
	}
	if consumers == "" {
		return nil
	}
	hosts, err := parseNodes(consumers)
	if err != nil {
		return fmt.Errorf("--consumers: %w", err)
	}
	var calls model.Calls
	if err := json.Unmarshal([]byte(os.Getenv(model.EnvCalls)), &calls); err != nil {
		return fmt.Errorf("%s: %w", model.EnvCalls, err)
	}
	p.Applications.Request = calls.Request
	p.Applications.List = calls.List
	p.Secrets = secret.NewSet(append(calls.Secrets, calls.Request.Secrets()...)...)
	for _, host := range hosts {
		if p.Applications.ListURL("") != "" {
			p.Consumers = append(p.Consumers, protocol.Node{Name: host.Name, URL: host.URL + calls.List})
		}
		if calls.Request != nil {
			p.Requested = append(p.Requested, protocol.Node{Name: host.Name, URL: host.URL + calls.Request.URL})
		}
	}
	return nil
}

func parseNodes(text string) ([]protocol.Node, error) {
	if text == "" {
		return nil, errors.New("at least one NAME=URL is required, such as n1=http://10.0.0.1:8848")
	}
	var nodes []protocol.Node
	seen := map[string]bool{}
	for _, part := range strings.Split(text, ",") {
		name, url, found := strings.Cut(part, "=")
		switch {
		case !found || name == "" || url == "":
			return nil, fmt.Errorf("%q: must be NAME=URL, such as n1=http://10.0.0.1:8848", part)
		case seen[name]:
			return nil, fmt.Errorf("the name %s is given twice", name)
		}
		seen[name] = true
		nodes = append(nodes, protocol.Node{Name: name, URL: url})
	}
	return nodes, nil
}

// parseProviders reads the value of --providers, which may be empty.
func parseProviders(text string) (machines []run.Machine, _ error) {
	if text == "" {
		return nil, nil
	}
	hosts, err := parseNodes(text)
	for _, host := range hosts {
		machines = append(machines, run.Machine{Name: host.Name, Role: run.RoleProvider, Address: host.URL})
	}
	return machines, err
}

func parseLoad(text string) (model.Load, error) {
	var load model.Load
	if text == "" {
		return load, errors.New(
			"a load in JSON is required, such as {\"persistent_clients\":3,\"persistent_services\":1,…}")
	}
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&load); err != nil {
		return load, fmt.Errorf("invalid JSON for a load: %w", err)
	}
	if _, err := decoder.Token(); !errors.Is(err, io.EOF) {
		return load, errors.New("unexpected data after the JSON object")
	}
	return load, load.Validate()
}

// driverOf returns the client driver of the named registry.
func driverOf(name string) (protocol.Driver, error) {
	var names []string
	for _, driver := range drivers {
		if driver.Facts().Name == name {
			return driver, nil
		}
		names = append(names, driver.Facts().Name)
	}
	return nil, fmt.Errorf("unknown driver %q; choose one of %s, or omit the flag for a registry that speaks Nacos's "+
		"protocol",
		name, strings.Join(names, ", "))
}
