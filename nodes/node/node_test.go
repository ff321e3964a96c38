package node_test

import (
	"io"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/net/http2"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/types/known/emptypb"

	"muster/nodes/intake"
	"muster/nodes/loopback"
	"muster/nodes/node"
	"muster/nodes/rpc"
)

// A program starts a cluster in itself, and its members know each other.
func TestStart(t *testing.T) {
	addresses, err := loopback.Addresses(2)
	require.NoError(t, err)
	started := make(chan *node.Node, len(addresses))
	for _, address := range addresses {
		go func() {
			n, err := node.Start(t.Context(), node.Options{
				Address: address, Members: addresses, Data: t.TempDir(), Log: slog.New(slog.DiscardHandler),
			})
			if err != nil {
				t.Error(err)
			}
			started <- n
		}()
	}
	for range addresses {
		n := <-started
		require.NotNil(t, n)
		defer func() { require.NoError(t, n.Stop(t.Context())) }()
	}
	require.Equal(t, "ok",
		ask(t, http.MethodPost, addresses[0], "?serviceName=kept&ip=10.0.0.1&port=80&ephemeral=false"))
	require.Contains(t, ask(t, http.MethodGet, addresses[1], "/list?serviceName=kept&read=linearizable"),
		`"ip":"10.0.0.1"`)
}

// A client or peer that has lost power never confirms the shutdown of its gRPC connection. gRPC alone would
// wait 5 s for that, and then send a second GOAWAY frame.
func TestStopsInSpiteOfSilentConnections(t *testing.T) {
	addresses, err := loopback.Addresses(1)
	require.NoError(t, err)
	n, err := node.Start(t.Context(),
		node.Options{Address: addresses[0], Data: t.TempDir(), Log: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	var connections []*http2.Framer
	for _, offset := range []int{rpc.SDKOffset, rpc.ClusterOffset} {
		at, err := rpc.Offset(addresses[0], offset)
		require.NoError(t, err)
		silent, err := net.Dial("tcp", at)
		require.NoError(t, err)
		defer silent.Close()
		_, err = io.WriteString(silent, http2.ClientPreface)
		require.NoError(t, err)
		frames := http2.NewFramer(silent, silent)
		require.NoError(t, frames.WriteSettings())
		for acknowledged := false; !acknowledged; {
			frame, err := frames.ReadFrame()
			require.NoError(t, err)
			settings, ok := frame.(*http2.SettingsFrame)
			acknowledged = ok && settings.IsAck()
		}
		connections = append(connections, frames)
	}
	require.NoError(t, n.Stop(t.Context()))
	for _, frames := range connections {
		goAways := 0
		for frame, err := frames.ReadFrame(); err == nil; frame, err = frames.ReadFrame() {
			if frame.Header().Type == http2.FrameGoAway {
				goAways++
			}
		}
		require.Less(t, goAways, 2, "the node waited for gRPC's own timeout")
	}
}

// ask sends a request for instances, and returns the answer's body.
func ask(t *testing.T, method, address, rest string) string {
	request, err := http.NewRequestWithContext(t.Context(), method, "http://"+address+"/nacos/v1/ns/instance"+rest, nil)
	require.NoError(t, err)
	response, err := http.DefaultClient.Do(request)
	require.NoError(t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	return string(body)
}

func TestWrongOptions(t *testing.T) {
	for problem, o := range map[string]node.Options{
		`Address: "8848": must be ip:port, for example 127.0.0.1:8848`: {Address: "8848"},
		"Address: 192.0.2.1: other machines can connect":               {Address: "192.0.2.1:8848"},
		"Members: localhost:8848 is this node":                         {Members: []string{"localhost"}},
		"is not reachable by the members 198.51.100.1:8848;":           {Members: []string{"198.51.100.1"}},
		"MembersFile: read the member list: open nowhere":              {MembersFile: "nowhere"},
		`Profile: "nacos3": must be nacos1 or nacos2`:                  {Profile: "nacos3"},
		"DataMiB: -1: must be between 1 and":                           {DataMiB: -1},
	} {
		_, err := node.Start(t.Context(), o)
		require.ErrorContains(t, err, problem)
	}
}

// As with Nacos, cluster.conf alone says who a node is: the member that has this machine's address.
func TestMemberThatThisMachineIs(t *testing.T) {
	addresses, err := net.InterfaceAddrs()
	require.NoError(t, err)
	at := slices.IndexFunc(addresses, func(a net.Addr) bool { return a.(*net.IPNet).IP.IsGlobalUnicast() })
	if at < 0 {
		t.Skip("SKIPPED: run this on a machine with a network address besides loopback")
	}
	own := net.JoinHostPort(addresses[at].(*net.IPNet).IP.String(), "8848")
	o, err := node.Options{Members: []string{"198.51.100.1", own}, Insecure: true}.Complete()
	require.NoError(t, err)
	require.Equal(t, own, o.Address)
	require.Equal(t, []string{"198.51.100.1:8848", own}, o.Members)
	_, err = node.Options{Members: []string{own}}.Complete()
	require.ErrorIs(t, err, node.ErrOpen)
}

// A connection over the per-address limit gets an error in the port's protocol.
func TestCrowdedAddress(t *testing.T) {
	addresses, err := loopback.Addresses(1)
	require.NoError(t, err)
	n, err := node.Start(t.Context(), node.Options{
		Address: addresses[0], Data: t.TempDir(), Connections: intake.Limits{PerAddress: 1},
		Log: slog.New(slog.DiscardHandler),
	})
	require.NoError(t, err)
	defer func() { require.NoError(t, n.Stop(t.Context())) }()
	const says = "too many connections from this address; the limit is 1 per port"

	first, err := net.Dial("tcp", addresses[0])
	require.NoError(t, err)
	defer first.Close()
	require.Contains(t, ask(t, http.MethodGet, addresses[0], "/list?serviceName=kept"), says)

	at, err := rpc.Offset(addresses[0], rpc.SDKOffset)
	require.NoError(t, err)
	first, err = net.Dial("tcp", at)
	require.NoError(t, err)
	defer first.Close()
	second, err := grpc.NewClient(at, grpc.WithTransportCredentials(insecure.NewCredentials()))
	require.NoError(t, err)
	defer second.Close()
	require.ErrorContains(t, second.Invoke(t.Context(), "/Request/request", &emptypb.Empty{}, &emptypb.Empty{}), says)
}

// A node listens at another address than the one that it is known by.
func TestListen(t *testing.T) {
	addresses, err := loopback.Addresses(1)
	require.NoError(t, err)
	host, port, err := net.SplitHostPort(addresses[0])
	require.NoError(t, err)
	o := node.Options{
		Address: "192.0.2.1:" + port, Data: t.TempDir(), Insecure: true, Log: slog.New(slog.DiscardHandler),
	}
	_, err = node.Start(t.Context(), o)
	require.ErrorContains(t, err, "set --listen to an address of this machine")
	o.Listen = host
	n, err := node.Start(t.Context(), o)
	require.NoError(t, err)
	defer func() { require.NoError(t, n.Stop(t.Context())) }()
	require.Contains(t, ask(t, http.MethodGet, addresses[0], "/list?serviceName=none"), `"hosts":[]`)
}

// With the default limits, a client is served although 1,500 others share its address.
func TestManyClientsBehindOneAddress(t *testing.T) {
	addresses, err := loopback.Addresses(1)
	require.NoError(t, err)
	o := node.Options{Address: addresses[0], Data: t.TempDir(), Log: slog.New(slog.DiscardHandler)}
	n, err := node.Start(t.Context(), o)
	require.NoError(t, err)
	defer func() { require.NoError(t, n.Stop(t.Context())) }()
	for range 1500 {
		connection, err := net.Dial("tcp", addresses[0])
		require.NoError(t, err)
		defer connection.Close()
	}
	require.Contains(t, ask(t, http.MethodGet, addresses[0], "/list?serviceName=none"), `"hosts":[]`)
}
