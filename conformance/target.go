package conformance

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"muster/model/run"
	"muster/nodes/golden"
	"muster/scenarios"
)

// reachTime is how long a node of a target may take to take a connection.
const reachTime = 5 * time.Second

// Target is a cluster that runs, whoever's its nodes are.
type Target struct {
	// Nodes are their HTTP addresses, "ip:port", by which they know each other, too; SDKs' ports are 1000 above.
	Nodes []string
	// Login is whom requests come from that show nothing themselves; the zero value: nobody.
	Login scenarios.Login
}

// Reach sees whether all nodes take connections.
func (t Target) Reach(ctx context.Context) error {
	dialer := net.Dialer{Timeout: reachTime}
	for _, node := range t.Nodes {
		connection, err := dialer.DialContext(ctx, "tcp", node)
		if err != nil {
			return fmt.Errorf("node %s cannot be reached; want the address of one that runs, ip:port: %w", node, err)
		}
		connection.Close()
	}
	return nil
}

// BuildPlayer builds what plays recordings natively from the source tree at root, and returns its file.
func BuildPlayer(ctx context.Context, root string) (string, error) {
	folder, err := scenarios.BuildFolder(root)
	if err != nil {
		return "", err
	}
	file := filepath.Join(folder, playerName)
	return file, scenarios.BuildProgram(ctx, root, "./conformance/player", file)
}

// Play has a player play files of recordings, many cases side by side, or of them only the cases in whose name,
// file/case, a text is. Done is told each result as soon as it is there. All are returned in the files' order.
func (t Target) Play(
	ctx context.Context, player string, files []string, only string, done func(golden.Result),
) ([]golden.Result, error) {
	order := map[string]int{}
	for _, file := range files {
		cases, err := golden.Read(file)
		if err != nil {
			return nil, err
		}
		for _, c := range cases {
			order[file+"/"+c.ID] = len(order)
		}
	}
	command := exec.CommandContext(ctx, player, "--target", "--nodes", strings.Join(t.Nodes, ","),
		"--files", strings.Join(files, ","), "--only", only)
	command.Env = append(os.Environ(), run.EnvUsername+"="+t.Login.Name, run.EnvPassword+"="+t.Login.Password)
	var said bytes.Buffer
	command.Stderr = &said
	printed, err := command.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := command.Start(); err != nil {
		return nil, err
	}
	var results []golden.Result
	decoder := json.NewDecoder(printed)
	for err == nil {
		var r golden.Result
		if err = decoder.Decode(&r); err == nil {
			results = append(results, r)
			done(r)
		}
	}
	if failed := command.Wait(); ctx.Err() != nil {
		return nil, ctx.Err()
	} else if failed != nil {
		return nil, fmt.Errorf("%s (%w)", strings.TrimPrefix(strings.TrimSpace(said.String()), playerName+": "), failed)
	}
	if !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("results of the player: %w", err)
	}
	slices.SortFunc(results, func(a, b golden.Result) int { return order[a.Name()] - order[b.Name()] })
	return results, nil
}
