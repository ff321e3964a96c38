package live

import (
	"context"
	"io"
	"path/filepath"
	"strings"
	"time"

	"muster/internal/runner/live"
	"muster/internal/runner/programs"
	"muster/model/progress"
	"muster/registries"
	"muster/registries/nacos"
	"muster/scenarios"
)

// ownNode is the driver that starts muster's own registry. It has the ports and the status routes of Nacos.
type ownNode struct {
	// root is muster's source tree.
	root string
}

// nodeProgram is the name of the node's executable, and of its folder in cmd.
const nodeProgram = "registry"

// buildOwnNode builds muster's node from the source tree as it is now.
func buildOwnNode(ctx context.Context, log io.Writer) (*live.Release, error) {
	root, built, err := programs.SourceTree()
	if err != nil {
		return nil, err
	}
	defer progress.IfSlow(log, "building the node …")()
	node := ownNode{root}
	return &live.Release{Registry: node, Fetched: built}, node.Fetch(ctx, "", built, nil)
}

func (ownNode) Facts() registries.Facts {
	like := nacos.Registry{}.Facts()
	return registries.Facts{
		Name: "muster's registry", Ports: like.Ports, Scheme: like.Scheme, Path: like.Path, Starts: time.Minute,
		Use: "muster live calm --target {hosts}",
	}
}

func (n ownNode) Fetch(ctx context.Context, _, folder string, _ func(string)) error {
	return scenarios.BuildProgram(ctx, n.root, "./cmd/"+nodeProgram, filepath.Join(folder, nodeProgram))
}

// Command switches health checks off. They would probe the clients' made-up addresses on this host's network. Clients
// connect from the first node's address, so only the port can tell a firewall that a request comes from that node.
func (ownNode) Command(built string, members []registries.Member, self int, data string) (registries.Command, error) {
	var addresses []string
	for _, m := range members {
		addresses = append(addresses, m.Address(0))
	}
	return registries.Command{Arguments: []string{
		filepath.Join(built, nodeProgram), "--addr", addresses[self], "--members", strings.Join(addresses, ","),
		"--data", data, "--insecure", "--health-checks=false", "--forward-to-peer-port",
	}}, nil
}

func (ownNode) Ask(ctx context.Context, dial registries.Dial, node registries.Member) (registries.State, error) {
	return nacos.Registry{}.Ask(ctx, dial, node)
}
