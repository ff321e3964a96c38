package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/nodes/auth"
	"muster/nodes/imitation"
	"muster/nodes/intake"
	"muster/nodes/liveness"
	"muster/nodes/membership"
	"muster/nodes/paramcheck"
	"muster/nodes/registry"
	"muster/nodes/rpc"
)

// The defaults of Options.
const (
	DefaultAddress = "127.0.0.1:8848"
	DefaultData    = "data"
)

// Options configure a node. The zero value is a single local node with its data below the working directory.
type Options struct {
	// Address is the announced "ip:port". Default: DefaultAddress, or the member with an address of this machine.
	Address string
	// Listen is the IP address or host name to bind, for containers and NAT. "0.0.0.0" and "::" bind all. Default: the
	// host of Address.
	Listen string
	// ForwardToPeerPort forwards HTTP requests to the port of members instead of the HTTP port, and accepts them there.
	// A firewall can then tell all traffic between members from that of clients. All members must agree on it.
	ForwardToPeerPort bool
	// Members are the addresses of all members; this one may be missing. Default: this node alone.
	Members []string
	// MembersFile overrides Members. It is reloaded every 3 s and on each signal from Reload.
	MembersFile string
	Reload      <-chan os.Signal
	// Data is the folder of Raft's log and snapshots. Nodes must not share it. Default: DefaultData.
	Data string
	// ResetMembers lets Members replace the members that Data holds. Use it when a majority has lost its addresses.
	ResetMembers bool
	// Profile is the generation of Nacos to imitate. Default: registry.Nacos2.
	Profile registry.Profile
	// Imitate holds the behaviours of Nacos that the node takes on, although it could do better.
	Imitate imitation.Set
	// Warmup closes version 1 of the naming API until the node has loaded a peer's ephemeral instances (Nacos:
	// nacos.naming.data.warmup).
	Warmup bool
	// NoHealthChecks leaves persistent instances unprobed.
	NoHealthChecks bool
	// KeepSilent keeps instances whose heartbeats have stopped, marked unhealthy (Nacos:
	// nacos.naming.expireInstance=false).
	KeepSilent bool
	// ElectionTimeout is that of Raft. Default: see consensus.Config.
	ElectionTimeout time.Duration
	// SyncDelay, SyncTimeout, SyncRetryDelay, VerifyEvery and LoadRetry are the times of Distro. Default: see
	// distro.Config.
	SyncDelay, SyncTimeout, SyncRetryDelay, VerifyEvery, LoadRetry time.Duration
	// SyncClients, SyncBytes and VerifyClients limit the messages of Distro. Default: see distro.Config.
	SyncClients, SyncBytes, VerifyClients int
	// ReportEvery and FailuresAllowed decide when a peer is DOWN. Default: see membership.Config.
	ReportEvery     time.Duration
	FailuresAllowed int
	// PushDelay is the time from a change to its push. Default: that of the profile.
	PushDelay time.Duration
	// PushTimeout and PushRetryDelay are the times of pushes over gRPC. Default: push.AckTime and push.RetryDelay.
	PushTimeout, PushRetryDelay time.Duration
	// PushQueue limits the messages that wait for one gRPC client. Default: see rpc.SDKOptions.
	PushQueue int
	// ParamCheck configures the parameter check.
	ParamCheck paramcheck.Rules
	// Ages are the retention times of unused data. Default: see registry.Ages.
	Ages registry.Ages
	// CleanEvery holds the intervals of the cleanup. Default: see liveness.Intervals.
	CleanEvery liveness.Intervals
	// ContextPath is a path prefix that works besides /nacos; "/" means none.
	ContextPath string
	// QuietPersistent disables pushes for persistent services.
	QuietPersistent bool
	// Accounts, if set, enables authentication and seeds an empty cluster.
	Accounts *auth.Accounts
	// Insecure permits a node without Accounts where other machines can connect.
	Insecure bool
	// Metrics opens /nacos/actuator/prometheus.
	Metrics bool
	// Connections limits the connections at each port. Default: see intake.Limits.
	Connections intake.Limits
	// SDKConnections bounds clients' gRPC connections, SDKConnectionsPerAddress the connections from one IP address.
	// Default: as many as the port takes.
	SDKConnections, SDKConnectionsPerAddress int
	// DataMiB bounds the memory, in MiB, that clients' data may take. Default: registry.DefaultBytes.
	DataMiB int64
	// SnapshotEvery is how many entries of Raft's log lie between two snapshots. Default: 2048.
	SnapshotEvery uint64
	// CommitInterval, AppendEntries, CachedEntries and SegmentBytes tune Raft. Default: see consensus.Config.
	CommitInterval                             time.Duration
	AppendEntries, CachedEntries, SegmentBytes int
	// Log receives the node's events. Default: slog.Default().
	Log *slog.Logger
}

// nameTimeout bounds the DNS lookup of a member.
const nameTimeout = 2 * time.Second

// maxLimit is the largest valid limit, in effect none.
const maxLimit = 1 << 30

// OptionError reports an invalid option.
type OptionError struct {
	// Option is the name of the field of Options.
	Option string
	Err    error
}

func (e *OptionError) Error() string { return e.Option + ": " + e.Err.Error() }
func (e *OptionError) Unwrap() error { return e.Err }

// ErrOpen rejects a node that is reachable from other machines without authentication.
var ErrOpen = errors.New("other machines can connect, but authentication is off; set Accounts, or set Insecure on a " +
	"trusted network")

// Complete returns the options with defaults and the members' file filled in, or an OptionError.
func (o Options) Complete() (Options, error) {
	o.Address = cmp.Or(o.Address, DefaultAddress)
	o.Data = cmp.Or(o.Data, DefaultData)
	o.ContextPath = cmp.Or(o.ContextPath, "/nacos")
	o.Profile = cmp.Or(o.Profile, registry.Nacos2)
	o.Connections = o.Connections.OrDefaults()
	o.DataMiB = cmp.Or(o.DataMiB, registry.DefaultBytes>>20)
	o.Log = cmp.Or(o.Log, slog.Default())
	if err := checkAddress(o.Address); err != nil {
		return o, &OptionError{"Address", err}
	}
	if o.Profile != registry.Nacos1 && o.Profile != registry.Nacos2 {
		return o, &OptionError{"Profile", fmt.Errorf("%q: must be %s or %s",
			o.Profile, registry.Nacos1, registry.Nacos2)}
	}
	if err := o.checkLimits(); err != nil {
		return o, err
	}
	o, err := o.withMembers()
	if err != nil {
		return o, err
	}
	host, _, err := net.SplitHostPort(o.Address)
	if err != nil {
		return o, &OptionError{"Address", err}
	}
	o.Listen = cmp.Or(o.Listen, host)
	if err := o.checkAccess(); err != nil {
		return o, &OptionError{"Address", err}
	}
	return o, nil
}

// withMembers reads the members and adds this node if it is missing. If Address is a loopback address and the members
// are remote, it picks the member on this machine instead.
func (o Options) withMembers() (Options, error) {
	host, port, err := net.SplitHostPort(o.Address)
	if err != nil {
		return o, err
	}
	option, where := "Members", ""
	if o.MembersFile != "" {
		option, where = "MembersFile", o.MembersFile+": "
		o.Members, err = membership.ReadList(o.MembersFile, port)
	} else if len(o.Members) > 0 {
		o.Members, err = membership.ParseList(strings.Join(o.Members, ","), port)
	}
	if err != nil {
		return o, &OptionError{option, err}
	}
	if slices.Contains(o.Members, o.Address) {
		return o, nil
	}
	if isLocal(host) && len(o.Members) > 0 && !slices.ContainsFunc(o.Members, isLocalMember) {
		member := memberAt(o.Members, port, machineAddresses()...)
		if member == "" {
			return o, &OptionError{"Address",
				fmt.Errorf("%s is not reachable by the members %s; use the address that they know this node by",
					o.Address, strings.Join(o.Members, ", "))}
		}
		o.Address = member
		return o, nil
	}
	if name := memberAt(o.Members, port, host); name != "" {
		const problem = "%s%s is this node, but its address is given as %s; use the same name in both places"
		return o, &OptionError{option, fmt.Errorf(problem, where, name, o.Address)}
	}
	o.Members = append(slices.Clone(o.Members), o.Address)
	return o, nil
}

// memberAt returns the member with this port whose host resolves to one of the addresses, or "".
func memberAt(members []string, port string, addresses ...string) string {
	for _, member := range members {
		host, its, _ := net.SplitHostPort(member)
		wanted := func(address string) bool { return slices.Contains(addresses, address) }
		if its == port && slices.ContainsFunc(addressesOf(host), wanted) {
			return member
		}
	}
	return ""
}

// addressesOf resolves a host. It returns nil on error.
func addressesOf(host string) []string {
	if net.ParseIP(host) != nil {
		return []string{host}
	}
	ctx, cancel := context.WithTimeout(context.Background(), nameTimeout)
	defer cancel()
	found, _ := net.DefaultResolver.LookupHost(ctx, host)
	return found
}

// machineAddresses returns the IP addresses of the local interfaces, or nil on error.
func machineAddresses() (addresses []string) {
	networks, _ := net.InterfaceAddrs()
	for _, network := range networks {
		if at, ok := network.(*net.IPNet); ok {
			addresses = append(addresses, at.IP.String())
		}
	}
	return addresses
}

// isLocal reports whether only this machine can connect to a host.
func isLocal(host string) bool { return host == "localhost" || net.ParseIP(host).IsLoopback() }

func isLocalMember(member string) bool {
	host, _, _ := net.SplitHostPort(member)
	return isLocal(host)
}

// checkAccess returns ErrOpen for an exposed node without Accounts or Insecure.
func (o Options) checkAccess() error {
	if o.Accounts != nil || o.Insecure || isLocal(o.Listen) {
		return nil
	}
	return fmt.Errorf("%s: %w", o.Listen, ErrOpen)
}

func (o Options) checkLimits() error {
	for _, limit := range []struct {
		option                  string
		value, minimum, maximum int64
	}{
		{"Connections.All", int64(o.Connections.All), 1, maxLimit},
		{"Connections.PerAddress", int64(o.Connections.PerAddress), 1, maxLimit},
		{"SDKConnections", int64(o.SDKConnections), 0, maxLimit},
		{"SDKConnectionsPerAddress", int64(o.SDKConnectionsPerAddress), 0, maxLimit},
		{"DataMiB", o.DataMiB, 1, maxLimit},
		{"SyncClients", int64(o.SyncClients), 0, maxLimit},
		{"SyncBytes", int64(o.SyncBytes), 0, 1 << 20},
		{"VerifyClients", int64(o.VerifyClients), 0, maxLimit},
		{"FailuresAllowed", int64(o.FailuresAllowed), 0, maxLimit},
		{"PushQueue", int64(o.PushQueue), 0, 1 << 16},
		{"AppendEntries", int64(o.AppendEntries), 0, 1024},
		{"CachedEntries", int64(o.CachedEntries), 0, 1 << 20},
		{"SegmentBytes", int64(o.SegmentBytes), 0, maxLimit},
	} {
		if limit.value < limit.minimum || limit.value > limit.maximum {
			return &OptionError{limit.option, fmt.Errorf("%d: must be between %d and %d",
				limit.value, limit.minimum, limit.maximum)}
		}
	}
	for _, timer := range []struct {
		option string
		value  time.Duration
	}{{"ReportEvery", o.ReportEvery}, {"CommitInterval", o.CommitInterval}} {
		if timer.value != 0 && timer.value < time.Millisecond {
			return &OptionError{timer.option, fmt.Errorf("%v: must be at least 1ms", timer.value)}
		}
	}
	return nil
}

// checkAddress checks that an address and its three derived ports are valid.
func checkAddress(address string) error {
	host, text, err := net.SplitHostPort(address)
	if err != nil || host == "" {
		return fmt.Errorf("%q: must be ip:port, for example %s", address, DefaultAddress)
	}
	port, err := strconv.Atoi(text)
	if err != nil || port+rpc.RaftOffset < 1 || port+rpc.ClusterOffset > 65535 {
		return fmt.Errorf("port %q of %q must be a number from %d to %d", text, address, 1-rpc.RaftOffset,
			65535-rpc.ClusterOffset)
	}
	return nil
}
