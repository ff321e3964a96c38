// Command player replays recordings against a cluster and prints one golden.Result per line, as JSON.
//
//	player --nodes 10.0.0.1:8848,10.0.0.2:8858,10.0.0.3:8868 --files v1-instance,v1-udp
//
// It runs cases one by one and retries mismatches. It exits with 0 whatever the results, or with 2 if it could not
// run them. Package conformance runs it beside simulated nodes.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"

	"muster/nodes/golden"
	"muster/nodes/golden/replay"
)

// attempts is the maximum number of attempts per case.
const attempts = 3

func main() {
	if err := run(os.Args[1:], os.Stdout, os.Stderr); err != nil {
		fmt.Fprintf(os.Stderr, "player: %v\n", err)
		os.Exit(2)
	}
}

func run(arguments []string, stdout, stderr io.Writer) error {
	flags := flag.NewFlagSet("player", flag.ContinueOnError)
	flags.SetOutput(stderr)
	nodes := flags.String("nodes", "", "the cluster's nodes: `ip:port,ip:port,ip:port`")
	files := flags.String("files", "", "the recordings: `name,name,…`, such as v1-instance")
	only := flags.String("only", "", "replay only the cases whose name (file/case) contains this `text`")
	if err := flags.Parse(arguments); err != nil {
		return err
	}
	if *nodes == "" || *files == "" || flags.NArg() > 0 {
		return fmt.Errorf("--nodes and --files are required, and positional arguments are not allowed")
	}
	player, err := replay.NewPlayer(strings.Split(*nodes, ","))
	if err != nil {
		return err
	}
	encoder := json.NewEncoder(stdout)
	var unwritten error
	order := replay.Order{Files: strings.Split(*files, ","), Only: *only, Plays: attempts, Meant: golden.Intended(),
		Done: func(r golden.Result) { unwritten = errors.Join(unwritten, encoder.Encode(r)) }}
	_, err = player.PlayAll(context.Background(), order)
	return errors.Join(err, unwritten)
}
