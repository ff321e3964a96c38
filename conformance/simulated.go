package conformance

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/internal/runner/simulated"
	"muster/nodes/golden"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/disk"
	"muster/sim/guest"
)

const (
	// settleTime is how long nodes get, in simulated time, to find each other and elect a leader.
	settleTime = 20 * time.Second
	// fileTimeout bounds the simulated time of one file.
	fileTimeout = 4 * time.Hour
	// pollInterval is the simulated time between checks of whether the player has exited.
	pollInterval = time.Second
	// playerName names the client's machine.
	playerName = "player"
	// accountsPath is where nodes find the accounts, if they have any.
	accountsPath = "/accounts"
)

// ports are the HTTP ports of the recorded nodes.
var ports = []int{8848, 8858, 8868}

// Programs are the guests: the node of this source tree, and the player that replays recordings.
type Programs struct {
	// Output, if not nil, receives every line that a node prints, during boot and during replays.
	Output func(sim.Line)

	node, player sim.Program
	// replaced is set by UseNode.
	replaced bool
}

// Build builds and compiles the guests of the source tree at root.
func Build(ctx context.Context, root string) (*Programs, error) { return build(ctx, root, true) }

// BuildPlayer is like Build, but leaves out muster's node. Call UseNode before Boot.
func BuildPlayer(ctx context.Context, root string) (*Programs, error) { return build(ctx, root, false) }

func build(ctx context.Context, root string, withNode bool) (*Programs, error) {
	folder, err := scenarios.BuildFolder(root)
	if err != nil {
		return nil, err
	}
	p := &Programs{}
	wanted := map[string]*sim.Program{"./conformance/player": &p.player}
	if withNode {
		wanted["./cmd/registry"] = &p.node
	}
	for _, path := range slices.Sorted(maps.Keys(wanted)) {
		built, err := guest.Build(ctx, guest.Options{
			Package: path, Dir: root, Cache: filepath.Join(folder, "guests"), Tags: simulated.Tags,
			Packed: scenarios.Packed(root),
		})
		if err != nil {
			return nil, err
		}
		if *wanted[path], err = sim.Load(ctx, built); err != nil {
			return nil, fmt.Errorf("compiling the guest %s: %w", path, err)
		}
	}
	return p, nil
}

// UseNode replaces muster's node with another program. That gets the flags of simulated.Programs.UseNode. For the
// recordings of nacos1 it also gets --profile, and for those of auth --accounts in place of --insecure.
func (p *Programs) UseNode(node sim.Program) {
	p.node = node
	p.replaced = true
}

// nodeFlags returns the flags with which a node serves the recordings of a profile.
func (p *Programs) nodeFlags(profile string) (flags []string) {
	if !p.replaced {
		flags = []string{"--log-level", "WARN"}
	}
	switch {
	case profile == "auth":
		return append(flags, "--accounts", accountsPath)
	case profile == string(scenarios.Nacos2) && p.replaced:
		return append(flags, "--insecure")
	}
	return append(flags, "--profile", profile, "--insecure")
}

// Cluster is a snapshot of three simulated nodes that are ready to serve. Concurrent calls of Play may fork it.
type Cluster struct {
	programs *Programs
	nodes    []string
	ready    *sim.Snapshot
}

// Boot starts three nodes for a profile of golden.Files and waits until they serve. It enables the named defects (see
// nodes/defect) in all.
func (p *Programs) Boot(profile string, seed uint64, defects ...string) (*Cluster, error) {
	return p.BootContext(context.Background(), profile, seed, defects...)
}

// BootContext is like Boot, but gives up when ctx ends.
func (p *Programs) BootContext(ctx context.Context, profile string, seed uint64, defects ...string) (*Cluster, error) {
	world, err := sim.New(sim.Options{Seed: seed, Output: p.Output})
	if err != nil {
		return nil, err
	}
	defer world.Close()
	world.SetContext(ctx)
	node := p.node
	if len(defects) > 0 {
		terms := make([]string, len(defects))
		for i, name := range defects {
			terms[i] = "muster/nodes/" + name + "=return(true)"
		}
		node.Env = append(slices.Clone(node.Env), "GO_FAILPOINTS="+strings.Join(terms, ";"))
	}
	c := &Cluster{programs: p}
	for number, port := range ports {
		c.nodes = append(c.nodes, fmt.Sprintf("10.0.0.%d:%d", number+1, port))
	}
	for number, address := range c.nodes {
		machine, err := world.Boot("n"+strconv.Itoa(number+1), node, append([]string{
			"--addr", address, "--members", strings.Join(c.nodes, ","), "--data", "/data",
		}, p.nodeFlags(profile)...)...)
		if err != nil {
			return nil, err
		}
		now := machine.Clock().Wall().UnixNano()
		if err := machine.Disk().WriteFile(accountsPath, golden.Accounts(), now); err != disk.OK {
			return nil, fmt.Errorf("writing %s on the disk of %s: error %d", accountsPath, machine.Name(), err)
		}
		if host := machine.Address().String(); !strings.HasPrefix(address, host+":") {
			return nil, fmt.Errorf("%s has the IP address %s, but its peers were configured with %s",
				machine.Name(), host, address)
		}
	}
	if err := world.Run(settleTime); err != nil {
		return nil, err
	}
	if err := running(world); err != nil {
		return nil, err
	}
	c.ready, err = world.Snapshot()
	return c, err
}

// Close releases the snapshot.
func (c *Cluster) Close() { c.ready.Close() }

// Played is the result of Play.
type Played struct {
	Results []golden.Result
	// Lasted is the simulated duration of the replay.
	Lasted time.Duration
	// Hash is the trace's hash. Equal hashes mean identical replays.
	Hash uint64
}

// Play replays the cases of a file whose name, file/case, contains only. The seed determines the run.
func (c *Cluster) Play(ctx context.Context, file, only string, seed uint64) (Played, error) {
	var played Played
	world, err := c.ready.Fork(seed)
	if err != nil {
		return played, err
	}
	defer world.Close()
	world.SetContext(ctx)
	begun := world.Now()
	var unread error
	world.SetOutput(func(line sim.Line) {
		if line.Machine != playerName && c.programs.Output != nil {
			c.programs.Output(line)
		}
		if line.Machine != playerName || line.Stream != 1 {
			return
		}
		var r golden.Result
		if err := json.Unmarshal([]byte(line.Text), &r); err != nil {
			unread = errors.Join(unread, fmt.Errorf("parsing the result %.200q: %w", line.Text, err))
			return
		}
		played.Results = append(played.Results, r)
	})
	player, err := world.Boot(playerName, c.programs.player, "--nodes", strings.Join(c.nodes, ","), "--files", file,
		"--only", only)
	if err != nil {
		return played, err
	}
	for player.Status() != sim.Exited {
		if world.Now() > begun+fileTimeout {
			return played, fmt.Errorf("%s: the replay did not finish within %v", file, fileTimeout)
		}
		if err := world.Run(pollInterval); err != nil {
			return played, err
		}
	}
	if exit := player.Exit(); exit.Code != 0 {
		return played, fmt.Errorf("replaying %s failed: %s", file, strings.Join(player.LastWords(), "; "))
	}
	played.Lasted, played.Hash = world.Now()-begun, world.TraceHash()
	return played, errors.Join(unread, running(world))
}

// running returns an error if a node is no longer running.
func running(world *sim.World) error {
	for _, machine := range world.Machines() {
		if machine.Name() != playerName && machine.Status() != sim.Running {
			return fmt.Errorf("%s is %v: %s", machine.Name(), machine.Status(), strings.Join(machine.LastWords(), "; "))
		}
	}
	return nil
}
