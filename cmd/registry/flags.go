package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"strings"

	"muster/nodes/auth"
	"muster/nodes/consensus"
	"muster/nodes/httpapi"
	"muster/nodes/imitation"
	"muster/nodes/intake"
	"muster/nodes/node"
	"muster/nodes/registry"
	"muster/nodes/rpc"
)

// settings is the parsed command line.
type settings struct {
	node.Options
	// failpoints is the path of the failpoints file, or "".
	failpoints string
	level      slog.Level
	// unused names the given Nacos settings that the node ignores.
	unused []string
}

// imitateVariable holds the default of --imitate. Stages use it, because a build without the flag ignores it.
const imitateVariable = "MUSTER_IMITATE"

const usage = `registry is one node of a service registry with Nacos's open API: HTTP, gRPC, pushes over UDP.

A single node, with its data in ./data:

  registry --addr 127.0.0.1:8848 --data data

One node of three; start the other two with their own --addr and --data and the same --members:

  registry --addr 127.0.0.1:8848 --members 127.0.0.1:8848,127.0.0.1:8858,127.0.0.1:8868 --data data/a

With Nacos's settings and members (docs/reference/node.md lists the supported properties and Docker variables):

  registry --config conf/application.properties --members-file conf/cluster.conf

A node that other machines can reach needs --accounts or --insecure. The accounts file holds the token key, the
members' identity and the users of an empty cluster. After the first start the cluster stores users, roles and
permissions itself. Administrators change them as in Nacos (/nacos/v1/auth/users, …/roles, …/permissions).

  {"secret_key": "(openssl rand -base64 32)", "identity": {"key": "muster-member", "value": "(a secret)"},
   "users": [{"name": "nacos", "password": "(bcrypt: htpasswd -nbB nacos PASSWORD)", "roles": ["ROLE_ADMIN"]},
             {"name": "shop", "password": "$2y$…", "roles": ["orders"]}],
   "roles": [{"name": "orders", "permissions": [{"resource": "public:DEFAULT_GROUP:naming/orders", "action": "rw"}]}]}

--members-file lists one address per line. It is reloaded every 3 s and on SIGHUP, so members can join and leave a
running cluster.

Register an instance, and list the service (an instance without heartbeats is removed after 30 s):

  curl -X POST 'http://127.0.0.1:8848/nacos/v1/ns/instance?serviceName=orders&ip=10.0.0.1&port=8080'
  curl 'http://127.0.0.1:8848/nacos/v1/ns/instance/list?serviceName=orders'

Ports, where --addr names port p: p HTTP, p+1000 and p+1001 gRPC (clients, members), p-1000 Raft.
The profile nacos1 has no gRPC for clients.
Events go to standard error, one JSON object per line. SIGTERM stops the node gracefully.
SIGUSR1 makes it collect garbage and log what it still holds.

%s
Flags:
`

// limits describes the limits that have no flag.
func limits() string {
	var text strings.Builder
	text.WriteString("Fixed limits, in addition to those set by flags. A request over a limit waits or is refused; " +
		"the node keeps running:\n\n")
	for _, part := range [][2]string{
		{"HTTP", httpapi.DescribeLimits()}, {"gRPC", rpc.DescribeLimits()}, {"logins", auth.DescribeLimits()},
		{"data", registry.DescribeLimits()}, {"Raft", consensus.DescribeLimits()},
	} {
		fmt.Fprintf(&text, "  %-8s %s\n", part[0], strings.ReplaceAll(part[1], "; ", ";\n           "))
	}
	return text.String()
}

// parseFlags reads the command line and the files that it names. It writes errors and help to out.
func parseFlags(arguments []string, out io.Writer) (settings, error) {
	var s settings
	flags := flag.NewFlagSet("registry", flag.ContinueOnError)
	flags.SetOutput(io.Discard) // or every error would print all flags
	var members, accounts, config string
	from, arguments := readSources(arguments)
	flags.StringVar(&s.Address, "addr", node.DefaultAddress,
		"the `ip:port` by which other members know this node; if omitted, the member with an address of this machine")
	flags.StringVar(&s.Listen, "listen", "",
		"local `address` to bind, if it differs from --addr (containers, NAT); 0.0.0.0 for all")
	flags.StringVar(&config, "config", "",
		"settings `file` in the format of Nacos's application.properties; flags and the environment override it")
	flags.StringVar(&s.ContextPath, "context-path", "/nacos", "URL `prefix` to serve besides /nacos; / for no prefix")
	flags.StringVar(&members, "members", "",
		"all members, including this node, as `ip:port,ip:port,…` (default: this node alone)")
	flags.StringVar(&s.MembersFile, "members-file", "",
		"`file` that lists all members, like Nacos's cluster.conf; reloaded while the node runs")
	flags.BoolVar(&s.ForwardToPeerPort, "forward-to-peer-port", false,
		"forward HTTP requests to a member's port p+1001 instead of p, so that a firewall can tell them from\n"+
			"clients' requests; the same on all members")
	flags.StringVar(&s.Data, "data", node.DefaultData, "`folder` for Raft's log and snapshots; one per node")
	flags.StringVar(&s.failpoints, "failpoints", "",
		"`file` of failpoints (deliberate defects), one name=term per line; read at startup and on SIGHUP")
	flags.BoolVar(&s.ResetMembers, "reset-members", false,
		"replace the members stored in the data folder with the member list, after a majority has lost its\n"+
			"addresses; stop all nodes first, then start each once with this flag. With this node as the only\n"+
			"member it founds a new cluster, which others must join with empty folders")
	profile := flags.String("profile", string(registry.Nacos2),
		"the `generation` of Nacos to imitate: nacos1 (1.4: HTTP and UDP, each instance ephemeral or\n"+
			"persistent) or nacos2 (2.5: gRPC too, each service ephemeral or persistent); the same on all members")
	imitate := flags.String("imitate", os.Getenv(imitateVariable),
		"`behaviours` of Nacos 2.5 to take on, to predict a real cluster: nacos for all, or names from\n"+
			"muster scenarios --defects, separated by commas; also $"+imitateVariable)
	healthChecks := flags.Bool("health-checks", true,
		"probe persistent instances over the network, according to their clusters' settings")
	flags.StringVar(&accounts, "accounts", "",
		"enable authentication with this `file` of keys and initial users; the same on all members")
	flags.BoolVar(&s.Insecure, "insecure", false,
		"run without authentication even if other machines can connect")
	flags.BoolVar(&s.Metrics, "metrics", false, "serve metrics at /nacos/actuator/prometheus")
	subscribePersistent := flags.Bool("subscribe-persistent", true,
		"push persistent services to their subscribers, too, as Nacos 2.5 does")
	flags.IntVar(&s.Connections.All, "connections", intake.DefaultAll,
		"maximum `number` of connections per port; further connections wait")
	flags.IntVar(&s.Connections.PerAddress, "connections-per-address", intake.DefaultPerAddress,
		"maximum `number` of connections per port from one IP address; further ones get an error and are closed")
	flags.IntVar(&s.SDKConnections, "sdk-connections", 0,
		"maximum `number` of client gRPC connections; further ones are sent to another node (0: the port's limit)")
	flags.IntVar(&s.SDKConnectionsPerAddress, "sdk-connections-per-address", 0,
		"maximum `number` of client gRPC connections from one IP address (0: the port's limit)")
	flags.Int64Var(&s.DataMiB, "data-limit", registry.DefaultBytes>>20,
		"approximate memory limit in `MiB` for registrations and subscriptions; requests over it are refused")
	flags.Uint64Var(&s.SnapshotEvery, "snapshot-every", 0, "Raft log `entries` between two snapshots (0: 2048)")
	flags.DurationVar(&s.CommitInterval, "commit-interval", 0,
		"`time` after which Raft's leader tells idle followers of a commit (0: 100ms)")
	flags.IntVar(&s.AppendEntries, "append-entries", 0, "maximum `number` of Raft entries in a message (0: 64)")
	flags.IntVar(&s.CachedEntries, "cached-entries", 0, "`number` of Raft entries that are kept decoded (0: 256)")
	flags.IntVar(&s.SegmentBytes, "segment-bytes", 0, "`size` at which Raft's log begins another file (0: 1 MiB)")
	flags.IntVar(&s.SyncClients, "sync-clients", 0, "maximum `number` of clients in a message to a peer (0: 1000)")
	flags.IntVar(&s.SyncBytes, "sync-bytes", 0,
		"approximate maximum `size` of such a message; a larger client is sent in parts (0: 1 MiB)")
	flags.IntVar(&s.VerifyClients, "verify-clients", 0,
		"maximum `number` of clients that one message to a peer verifies (0: 5000)")
	flags.DurationVar(&s.ReportEvery, "report-every", 0, "`time` between two reports to peers (0: 2s)")
	flags.IntVar(&s.PushQueue, "push-queue", 0,
		"maximum `number` of messages that wait for a gRPC client; further pushes are retried later (0: 256)")
	flags.TextVar(&s.level, "log-level", slog.LevelInfo, "minimum `level` to log: DEBUG, INFO, WARN or ERROR")
	err := flags.Parse(arguments)
	if err == nil {
		if s.Imitate, err = imitation.Parse(*imitate); err != nil {
			err = fmt.Errorf("--imitate: %w", err)
		}
	}
	if err == nil {
		s.Profile = registry.Profile(*profile)
		s.NoHealthChecks, s.QuietPersistent = !*healthChecks, !*subscribePersistent
		flagged := map[string]bool{}
		flags.Visit(func(f *flag.Flag) { flagged[f.Name] = true })
		if config != "" {
			err = from.readFile(config)
		}
		if err == nil {
			err = from.apply(&s, flagged)
		}
		s.unused = from.unused()
	}
	if err == nil {
		err = s.complete(members, accounts, flags.Args())
	}
	switch {
	case errors.Is(err, flag.ErrHelp):
		fmt.Fprintf(out, usage, limits())
		flags.SetOutput(out)
		flags.PrintDefaults()
	case err != nil:
		fmt.Fprintf(out, "registry: %v; see registry --help\n", err)
	}
	return s, err
}

// complete validates the settings, reads their files and fills in defaults.
func (s *settings) complete(members, accounts string, rest []string) error {
	if len(rest) > 0 {
		return fmt.Errorf("unexpected argument %q; only flags are accepted", rest[0])
	}
	if s.Address == "" {
		return errors.New("--addr is empty; give an ip:port or omit the flag")
	}
	if s.Data == "" {
		return errors.New("--data is empty; give a folder or omit the flag")
	}
	for name, maximum := range map[string]int64{
		"connections":             int64(s.Connections.All),
		"connections-per-address": int64(s.Connections.PerAddress), "data-limit": s.DataMiB,
	} {
		if maximum == 0 {
			return fmt.Errorf("--%s: must be at least 1, got 0", name)
		}
	}
	if accounts != "" {
		read, err := auth.ReadAccounts(accounts)
		if err != nil {
			return fmt.Errorf("--accounts: %w", err)
		}
		s.Accounts = &read
	}
	if members != "" && s.MembersFile != "" {
		return errors.New("--members and --members-file cannot be used together")
	}
	if members != "" {
		s.Members = strings.Split(members, ",")
	}
	options, err := s.Options.Complete()
	s.Options = options
	var wrong *node.OptionError
	switch {
	case errors.Is(err, node.ErrOpen):
		at := "--addr " + s.Address
		if host, _, _ := net.SplitHostPort(s.Address); host != s.Listen {
			at = "--listen " + s.Listen
		}
		return fmt.Errorf(
			"%s is reachable from other machines, but authentication is off; use --accounts with a file of users, or "+
				"--insecure on a trusted network", at)
	case errors.As(err, &wrong):
		return fmt.Errorf("%s: %w", flagOf[wrong.Option], wrong.Err)
	}
	return err
}

// flagOf maps option names to flags, for error messages.
var flagOf = map[string]string{
	"Address": "--addr", "Members": "--members", "MembersFile": "--members-file",
	"Accounts": "--accounts", "Profile": "--profile",
	"Connections.All": "--connections", "Connections.PerAddress": "--connections-per-address",
	"SDKConnections": "--sdk-connections", "SDKConnectionsPerAddress": "--sdk-connections-per-address",
	"DataMiB": "--data-limit", "CommitInterval": "--commit-interval", "AppendEntries": "--append-entries",
	"CachedEntries": "--cached-entries", "SegmentBytes": "--segment-bytes", "SyncClients": "--sync-clients",
	"SyncBytes": "--sync-bytes", "VerifyClients": "--verify-clients", "ReportEvery": "--report-every",
	"FailuresAllowed": "nacos.core.member.fail-access-cnt", "PushQueue": "--push-queue",
}
