// Record sends the requests in a file of package golden to a real Nacos, and writes its answers into the file. muster
// conformance then compares a node with them.
//
// With -random, it first replaces the file's cases by generated ones. That is how to look for further differences:
//
//	muster up nacos --nodes 1    # in a network namespace; it prints ADDRESS
//	go run ./tools/record -target ADDRESS -random 200 -seed 7 nodes/golden/recordings/trial.json
//	go run ./cmd/muster conformance --only trial
//
// The name of a file for Nacos 1.4 must begin with nacos1. The lists beside the recordings explain the deliberate
// differences. A case may also differ because it lists the members, or the instances that its own first attempt has
// left. To keep a case, remove the steps that it does not need, record it again, and move it to a file *-random.json.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"slices"
	"time"

	"muster/internal/search/requests"
	"muster/nodes/client"
	"muster/nodes/golden/replay"
	"muster/nodes/loopback"
)

func main() {
	log.SetFlags(0)
	if err := run(); err != nil {
		log.Fatalf("record: %v", err)
	}
}

func run() error {
	var grammar requests.Grammar
	target := flag.String("target", "", "the `ip:port` of a disposable Nacos, whose switches and data get changed")
	count := flag.Uint64("random", 0, "replace the file's cases by this `number` of generated ones")
	flag.Uint64Var(&grammar.Seed, "seed", 1, "the seed of the generated cases")
	flag.StringVar(&grammar.Only, "only", "", "generate only `http` or grpc requests, or nacos1 for Nacos 1.4")
	flag.IntVar(&grammar.OddPercent, "odd", 0, "the `percentage` of unusual values (default: 0 to 20, by case)")
	flag.IntVar(&grammar.Length, "length", 6, "the maximum `number` of requests in a case, before its final reads")
	flag.Parse()
	switch {
	case *target == "" || flag.NArg() != 1:
		return errors.New("usage: record -target IP:PORT [flags] FILE")
	case !slices.Contains([]string{"", "http", "grpc", requests.Nacos1}, grammar.Only):
		return fmt.Errorf("-only must be http, grpc or nacos1, got %q", grammar.Only)
	case grammar.Length < 1:
		return fmt.Errorf("-length must be at least 1, got %d", grammar.Length)
	case grammar.OddPercent < 0 || grammar.OddPercent > 100:
		return fmt.Errorf("-odd must be between 0 and 100, got %d", grammar.OddPercent)
	}
	path := flag.Arg(0)
	file := generate(grammar, *count)
	if *count == 0 {
		if err := file.read(path); err != nil {
			return err
		}
	}
	player, err := replay.NewPlayer([]string{*target})
	if err != nil {
		return err
	}
	if err := disableHealthChecks(context.Background(), *target); err != nil {
		return fmt.Errorf("disabling the health checks of %s: %w", *target, err)
	}
	if err := file.record(player); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return file.write(path)
}

// disableHealthChecks stops a server's probes and expiry: the recorded instances do not exist and send no heartbeats.
func disableHealthChecks(ctx context.Context, address string) error {
	c, err := client.New(client.Config{Nodes: []string{"http://" + address}, Timeout: time.Minute})
	if err != nil {
		return err
	}
	defer c.HangUp()
	if answer := c.SetSwitch(ctx, client.Only(0), "check", "false"); answer.Err != nil {
		return answer.Err
	}
	// Nacos answers "ok" to any entry, and may apply it a moment later.
	isOff := func(ctx context.Context) error {
		value, answer := c.Switch(ctx, client.Only(0), "healthCheckEnabled")
		if answer.Err == nil && value != "false" {
			return fmt.Errorf("healthCheckEnabled is still %s", value)
		}
		return answer.Err
	}
	return loopback.Await(ctx, time.Minute, time.Second/4, isOff)
}
