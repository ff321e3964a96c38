package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"os"
	"slices"
	"strings"
	"time"

	"muster/model"
	"muster/model/run"
	"muster/registries/access"
)

func main() {
	ctx, stop := signalContext(context.Background())
	defer stop()
	os.Exit(command(ctx, os.Args[1:], os.Stdout, os.Stderr))
}

// Exit statuses.
const (
	statusDone   = 0
	statusFailed = 1
	statusUsage  = 2
	// statusTried follows a successful trial. After status 0, a stage would wait for the end of the scenario.
	statusTried = 3
)

// command runs the program and returns its exit status.
func command(ctx context.Context, arguments []string, stdout, stderr io.Writer) int {
	log := slog.New(slog.NewJSONHandler(stderr, nil))
	given, err := parse(arguments, stderr)
	switch {
	case errors.Is(err, flag.ErrHelp):
		return statusDone
	case err != nil:
		log.Error("workload.usage", "error", err.Error())
		return statusUsage
	}
	if given.length > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, given.length)
		defer cancel()
	}
	p := given.process
	p.log = log
	if given.clean != "" || given.check != "" {
		if given.check != "" {
			err = p.check(ctx, given.check, given.persistent, stdout, log)
		} else {
			err = p.clean(ctx, given.clean, log)
		}
		if err != nil {
			log.Error("workload.failed", "error", p.redacted(err.Error()))
			return statusFailed
		}
		return statusDone
	}
	if p.patience > 0 {
		if err := p.try(ctx); err != nil {
			log.Error(run.EventTrial, "problem", err.Error())
			return statusFailed
		}
		log.Info(run.EventTrial)
		return statusTried
	}
	p.stopped = stopSignal(ctx)
	if p.operations == "" && len(p.load.RollCalls) > 0 {
		p.cues = cueSignal()
	}
	log.Info("workload.start", "seed", p.seed, "nodes", p.nodes, "load", p.load)
	operations, err := p.run(ctx, stdout)
	if err != nil {
		log.Error("workload.failed", "error", err.Error(), "operations", operations)
		return statusFailed
	}
	log.Info("workload.end", "operations", operations)
	return statusDone
}

// node is one member of the registry cluster.
type node struct {
	Name string `json:"name"`
	URL  string `json:"url"`
}

// options is the parsed command line.
type options struct {
	process process
	// length is how long to run; 0 means until a signal arrives.
	length time.Duration
	// clean is a namespace to empty instead of running the load.
	clean string
	// check is a protocol with which to try each node instead of running the load.
	check model.Protocol
	// persistent makes that check write a persistent instance.
	persistent bool
}

// parse parses and validates the command line and the login variables.
func parse(arguments []string, usage io.Writer) (options, error) {
	flags := flag.NewFlagSet("workload", flag.ContinueOnError)
	flags.SetOutput(usage)
	nodes := flags.String("nodes", "",
		"the cluster: `NAME=URL,…`, such as n1=http://10.0.0.1:8848,n2=http://10.0.0.2:8848")
	load := flags.String("load", "", "what the clients do: `JSON` of model.Load")
	seed := flags.Uint64("seed", 1, "the seed of the clients' choices")
	length := flags.Duration("for", 0, "exit after this time (default: on SIGINT or SIGTERM)")
	beside := flags.String("beside", "", "run only the clients that prefer the node with this `NAME`")
	var share part
	flags.Var(&share, "part", "run only the part `NUMBER/COUNT` of the clients, such as 2/5")
	unstarted := flags.Int("spares", 0, "the last `N` nodes have not started; call each once it accepts connections")
	balanced := flags.Bool("balanced", false, "send requests as a load balancer would, to any node that is up")
	operations := flags.String("operations", "", "on SIGUSR2, perform the new run.Operations in this `FILE`")
	driver := flags.String("registry", "", "`NAME` of the driver, such as etcd (default: the Nacos protocols)")
	api := flags.String("api", "",
		"the `API` that a Nacos cluster offers: v1, v3, v3-client or grpc; with it, all clients share one login")
	cleaned := flags.String("clean", "", "remove all instances and services of this `NAMESPACE`, and exit")
	written := flags.Bool("written", false, "with --clean, also revert the invocations on standard input (JSON lines)")
	alsoIn := flags.String("also-in", "", "with --written, also revert instances in this `NAMESPACE` (servers_also_in)")
	check := flags.String("check", "", "try each node over this `PROTOCOL`, print the failures, and exit")
	persistent := flags.Bool("persistent", false, "with --check and --registry, try a persistent instance")
	withdraws := flags.Bool("withdraw", false, "with --registry, deregister all ephemeral instances before exiting")
	patience := flags.Duration("trial", 0, "make each call once, wait this long for its effect, and exit")
	applications := flags.String("applications", "", "also observe these providers: `JSON` of model.Applications")
	consumers := flags.String("consumers", "", "with --applications, poll the lists at these addresses: `NAME=URL,…`")
	standIn := flags.String("stand-in", "", "with --applications, only be a provider at this `IP`, or a consumer")
	if err := flags.Parse(arguments); err != nil {
		return options{}, err
	}
	if flags.NArg() > 0 {
		return options{}, fmt.Errorf("unexpected argument %q; only flags are accepted", flags.Arg(0))
	}
	if *length < 0 {
		return options{}, fmt.Errorf("--for %v: must not be negative", *length)
	}
	p := process{
		seed: *seed, beside: *beside, balanced: *balanced, pushes: new(pushPorts).open, listen: listenFor,
		withdraws: *withdraws, patience: *patience, part: share, standIn: *standIn, operations: *operations,
	}
	var err error
	if *driver != "" {
		if p.driver, err = driverOf(*driver); err != nil {
			return options{}, fmt.Errorf("--registry: %w", err)
		}
	}
	if p.nodes, err = parseNodes(*nodes); err != nil {
		return options{}, fmt.Errorf("--nodes: %w", err)
	}
	if err := p.parseApplications(*applications, *consumers); err != nil {
		return options{}, err
	}
	if *unstarted < 0 || *unstarted >= len(p.nodes) {
		return options{}, fmt.Errorf("--spares %d: must be 0 to %d, fewer than the nodes", *unstarted, len(p.nodes)-1)
	}
	p.spares = newSpares(len(p.nodes)-*unstarted, *unstarted)
	if p.operations != "" {
		p.drained = make(drained, len(p.nodes))
	}
	if p.beside != "" && !slices.ContainsFunc(p.nodes, func(n node) bool { return n.Name == p.beside }) {
		return options{}, fmt.Errorf("--beside %s: must be the name of a node, such as %s",
			p.beside, p.nodes[0].Name)
	}
	if err := p.readAccess(*driver); err != nil {
		return options{}, err
	}
	p.access.API = access.API(*api)
	if !slices.Contains([]access.API{"", access.V1, access.V3, access.V3Client, access.GRPCOnly}, p.access.API) {
		return options{}, fmt.Errorf("--api must be v1, v3, v3-client or grpc, got %q", *api)
	}
	if *check != "" {
		return options{process: p, length: *length, check: model.Protocol(*check), persistent: *persistent}, nil
	}
	if *written {
		p.alsoIn = *alsoIn
		if p.written, err = readWrites(os.Stdin); err != nil {
			return options{}, fmt.Errorf("--written: %w", err)
		}
	}
	if *cleaned != "" && p.driver == nil && p.access.API.Administers() { // other clients cannot list services
		if *load != "" {
			return options{}, errors.New("--load and --clean cannot be used together")
		}
		return options{process: p, length: *length, clean: *cleaned}, nil
	}
	if p.load, err = parseLoad(*load); err != nil {
		return options{}, fmt.Errorf("--load: %w", err)
	}
	return options{process: p, length: *length, clean: *cleaned}, nil
}

// parseApplications reads the values of --applications and --consumers, which may be empty.
func (p *process) parseApplications(applications, consumers string) (err error) {
	if applications != "" {
		if err := json.Unmarshal([]byte(applications), &p.applications); err != nil {
			return fmt.Errorf("--applications: %w", err)
		}
	}
	if consumers != "" {
		if p.consumers, err = parseNodes(consumers); err != nil {
			return fmt.Errorf("--consumers: %w", err)
		}
	}
	return nil
}

func parseNodes(text string) ([]node, error) {
	if text == "" {
		return nil, errors.New("at least one NAME=URL is required, such as n1=http://10.0.0.1:8848")
	}
	var nodes []node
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
		nodes = append(nodes, node{name, url})
	}
	return nodes, nil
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
