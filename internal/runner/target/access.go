package target

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"muster/model"
	"muster/model/run"
	"muster/model/words"
	"muster/registries/access"
	"muster/scenarios"
)

// Cluster is a running cluster with its TLS settings and credentials.
type Cluster struct {
	// Registry is the name of its driver. It is empty for the Nacos protocols.
	Registry string
	// HasAdapter is set if that driver is a user's adapter, which is not yet known to stay within a namespace.
	HasAdapter bool
	// URLs are the nodes' base URLs. They contain no login.
	URLs   []string
	Access access.Access
	// LinearizableReads is set by Contact if the nodes add such reads to Nacos's API.
	LinearizableReads bool
}

// Parse returns the cluster at a list of addresses, with the TLS settings and the login from the environment. The
// argument login, if not empty, replaces the environment's. Parse contacts nothing.
func Parse(registry, addresses string, who scenarios.Login) (Cluster, error) {
	nodes, err := access.ParseAddresses(addresses)
	if err != nil {
		return Cluster{}, err
	}
	if who.Name != "" {
		nodes.Username, nodes.Password = who.Name, who.Password
	}
	a, err := access.Read(registry, nodes, os.Getenv)
	return Cluster{Registry: registry, URLs: nodes.URLs(a.Scheme()), Access: a}, err
}

// Contact checks what needs no build: that all nodes accept connections and the TLS settings, and that a Nacos cluster
// accepts the login. It returns the cluster with the session of that login, and with the API that it offers.
func (c Cluster) Contact(ctx context.Context) (_ Cluster, err error) {
	if c.Access.TLS != nil {
		if err := c.probe(ctx, c.Access.TLS, 0); err != nil {
			return c, err
		}
	}
	if !c.speaksNacos() {
		return c, Reach(ctx, c.URLs)
	}
	if c.Access, err = logIn(ctx, c.URLs, c.Access); err == nil {
		c.Access.API, err = c.nacos().Detect(ctx)
	}
	c.LinearizableReads = err == nil && c.nacos().OffersLinearizableReads(ctx)
	// Ports that expect TLS look like ports without an HTTP API.
	unexplained := err != nil && !errors.Is(err, access.ErrDenied)
	if c.Access.TLS == nil && (unexplained || c.Access.API == access.GRPCOnly) {
		return c, cmp.Or(c.probe(ctx, nil, 0), err)
	}
	return c, err
}

func (c Cluster) speaksNacos() bool { return c.Registry == "" }

func (c Cluster) nacos() NacosAPI { return NacosAPI{URLs: c.URLs, Access: c.Access} }

// probe checks a TLS configuration at each node's port plus an offset, and returns the first node's error.
func (c Cluster) probe(ctx context.Context, config *tls.Config, offset int) error {
	failed := make([]error, len(c.URLs))
	var probing sync.WaitGroup
	for i, url := range c.URLs {
		probing.Go(func() {
			host, digits, _ := net.SplitHostPort(hostOf(url))
			if port, err := strconv.Atoi(digits); err == nil { // otherwise the clients report it
				failed[i] = c.Access.Probe(ctx, config, net.JoinHostPort(host, strconv.Itoa(port+offset)))
			}
		})
	}
	probing.Wait()
	return cmp.Or(failed...)
}

// TryClients makes each kind of call once at each node, with the clients in the program workload. It returns an error
// if TLS, the login, a permission or the API is wrong, since a run would blame the cluster for that. It also requires
// that an adapter keeps namespaces apart, and that each gRPC port leads to this cluster. It only writes other failures
// to log, because the run judges them. It also writes there which of Nacos's APIs and addresses the clients use.
func (c Cluster) TryClients(ctx context.Context, workload string, protocol model.Protocol, log io.Writer) error {
	grpc := c.speaksNacos() && protocol == model.GRPC
	if grpc && c.Access.GRPC != nil {
		if err := c.probe(ctx, c.Access.GRPC, GRPCOffset); err != nil {
			return err
		}
	}
	if c.speaksNacos() {
		fmt.Fprintln(log, describeAPI(c.Access, protocol))
	}
	var flags []string
	if grpc {
		fmt.Fprintln(log, DescribeGRPC(c.URLs))
		flags = []string{"--confirm", string(c.httpAPI(ctx))}
	}
	failures, failed := c.runCheck(ctx, workload, protocol, log, flags...)
	if len(failures) == 0 {
		return failed
	}
	return errors.Join(c.explain(ctx, failures, grpc, log), failed)
}

// httpAPI returns the HTTP API that all nodes offer, or else that of the first node which has one, or "".
func (c Cluster) httpAPI(ctx context.Context) access.API {
	if c.Access.API != access.GRPCOnly {
		return cmp.Or(c.Access.API, access.V1)
	}
	return cmp.Or(atEach(ctx, c.URLs, func(ctx context.Context, url string) access.API {
		api, _ := NacosAPI{URLs: []string{url}, Access: c.Access}.detectHTTP(ctx)
		return api
	})...)
}

// explain returns the error of TryClients for some failures, or else writes them to log.
func (c Cluster) explain(ctx context.Context, failures []failure, grpc bool, log io.Writer) (err error) {
	for _, f := range failures {
		if f.Denied {
			return fmt.Errorf("%s: %s; %s", hostOf(c.URLs[f.Node]), f.Error, c.Access.LoginAdvice())
		}
	}
	switch {
	case grpc && c.Access.GRPC == nil:
		err = c.probe(ctx, nil, GRPCOffset)
	case !c.speaksNacos() && c.Access.TLS == nil:
		err = c.probe(ctx, nil, 0)
	}
	if err != nil {
		return err
	}
	if grpc {
		if err := c.nacos().CheckGRPC(ctx); err != nil {
			return fmt.Errorf("%w; open that port, or use --protocol http", err)
		}
	}
	switch first := failures[0]; {
	case first.Fatal && grpc:
		return fmt.Errorf("%w, or use --protocol http", Unconfirmed(c.URLs[first.Node], first.Error))
	case first.Fatal:
		return fmt.Errorf("trying the adapter at %s: %s", hostOf(c.URLs[first.Node]), first.Error)
	}
	// A server's error may pass, unlike a refusal, a malformed answer or a closed port.
	mayPass := func(f failure) bool { return f.Status >= http.StatusInternalServerError || f.Status == 0 && !grpc }
	if c.speaksNacos() && len(failures) == len(c.URLs) && !slices.ContainsFunc(failures, mayPass) {
		return fmt.Errorf("no node accepts the clients' calls: %s: %s", hostOf(c.URLs[0]), failures[0].Error)
	}
	for _, f := range failures {
		fmt.Fprintf(log, "muster: warning: a trial call to %s failed: %s\n", hostOf(c.URLs[f.Node]), f.Error)
	}
	return nil
}

// DeniesPersistent tries a driver's writes without a lease, which may need a permission of their own. It returns the
// cluster's refusal, or "".
func (c Cluster) DeniesPersistent(ctx context.Context, workload string, log io.Writer) (string, error) {
	failures, err := c.runCheck(ctx, workload, model.HTTP, log, "--persistent")
	for _, f := range failures {
		if f.Denied {
			return "the login may not write without a lease, see docs/reference/live-clusters.md: " + f.Error, err
		}
		if f.Fatal {
			return "", fmt.Errorf("trying the adapter with a persistent instance: %s", f.Error)
		}
	}
	return "", err
}

// failure is a line that workload --check prints.
type failure struct {
	// Node is an index into Cluster.URLs.
	Node   int
	Error  string
	Denied bool
	// Fatal is set if no run may follow.
	Fatal bool
	// Status is as in client.Answer.
	Status int
}

// command returns the command that runs the program workload on the cluster, with the cluster's login.
func (c Cluster) command(ctx context.Context, workload string, flags ...string) *exec.Cmd {
	data := Data{URLs: c.URLs, Registry: c.Registry, API: c.Access.API}
	nodes := []string{"--nodes", strings.Join(data.Nodes(), ",")}
	command := exec.CommandContext(ctx, workload, slices.Concat(nodes, data.WorkloadFlags(), flags)...)
	command.Env = append(access.Without(os.Environ()), c.Access.Environment()...)
	// Neither the terminal nor ctx may kill it before it has cleaned up.
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	command.Cancel = func() error { return command.Process.Signal(os.Interrupt) }
	return command
}

// runCheck runs workload --check. The error says what that could not remove. After an interrupt, log is told instead.
func (c Cluster) runCheck(
	ctx context.Context, workload string, protocol model.Protocol, log io.Writer, flags ...string,
) ([]failure, error) {
	if c.HasAdapter {
		flags = append(flags, "--confined")
	}
	command := c.command(ctx, workload, append(flags, "--check", string(cmp.Or(protocol, model.HTTP)))...)
	var stderr bytes.Buffer
	command.Stderr = &stderr
	output, failed := command.Output()
	if failed != nil {
		problem, isLogged := loggedError(stderr.Bytes(), failed)
		if isLogged && ctx.Err() != nil {
			fmt.Fprintln(log, "muster: warning:", problem)
		}
		if failed = ctx.Err(); failed != nil {
			return nil, failed
		}
		failed = fmt.Errorf("trying the clients: %s", problem)
	}
	var failures []failure
	for line := range bytes.Lines(output) {
		var f failure
		if err := json.Unmarshal(line, &f); err != nil {
			return nil, fmt.Errorf("trying the clients: %w", err)
		}
		f.Error = words.OneLine(strings.ReplaceAll(f.Error, "not done: ", ""))
		failures = append(failures, f)
	}
	return failures, failed
}

// loggedError returns the error in the log of a workload that has failed. Without one, it describes the failure.
func loggedError(log []byte, failure error) (problem string, isLogged bool) {
	for line := range strings.Lines(string(log)) {
		event, _ := run.ParseNodeEvent("", run.LogLine{Text: line})
		if event.Text("level") == slog.LevelError.String() {
			return words.OneLine(event.Text("error")), true
		}
	}
	return fmt.Sprintf("%v: %s", failure, bytes.TrimSpace(log)), false
}
