// Differential sends a real Nacos and muster's node the same random requests, over HTTP and gRPC, and compares the
// answers, the pushes and the state that is left. Each kind of difference is reported once, with the shortest sequence
// that shows it.
//
//	make differential SEED=7 FOR=1h                       # a Nacos 2.5.0 from the Maven repository
//	make differential TARGET=127.0.0.1:8848               # any other disposable Nacos
//
// The requests come from the seeded grammar of package requests, with mostly ordinary values. known.go lists the
// deliberate differences. Fixed differences become recorded cases of package golden; package replay runs and compares
// them.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"muster/internal/search/requests"
	"muster/nodes/golden/replay"
	"muster/nodes/loopback"
)

func main() {
	err := run()
	running.Wait()
	if err != nil {
		fmt.Fprintln(os.Stderr, "differential:", err)
		os.Exit(1)
	}
}

var errDiffers = errors.New("the answers of Nacos and the node differ, and no known difference explains it")

func run() error {
	target := flag.String("target", "",
		"the `ip:port` of a disposable Nacos: its switches and data get changed (default: start one from Maven)")
	node := flag.String("node", "", "the `ip:port` of a running node (default: start the -registry program)")
	registry := flag.String("registry", "build/registry", "the muster node `program` to start")
	seed := flag.Uint64("seed", 1, "the seed for generating sequences")
	lasts := flag.Duration("for", 5*time.Minute, "how long to generate sequences")
	count := flag.Uint64("count", 1<<62, "the maximum number of sequences")
	first := flag.Uint64("first", 0, "the number of the first sequence")
	jobs := flag.Int("jobs", 32, "how many sequences to run at once; they wait most of the time")
	only := flag.String("only", "",
		"send only `http` or grpc requests; nacos1 compares the nacos1 profile with a Nacos 1.4 at --target")
	folder := flag.String("out", "build/differential", "the `folder` for the report and the servers' data")
	shortest := flag.Int("reduce", 100, "how many kinds of differences to reduce")
	record := flag.String("record", "",
		"instead of comparing, record Nacos's answers into the cases of this `file`")
	oddPercent := flag.Int("odd", 0, "the `percentage` of unusual values (default: 0 to 20, chosen at random for each "+
		"sequence)")
	length := flag.Int("length", 6, "the maximum number of `requests` in a sequence, before the reads that compare "+
		"the state")
	flag.Parse()
	profile, known := "nacos2", slices.Concat(knownInBoth, knownInNacos2)
	switch {
	case !slices.Contains([]string{"", "http", "grpc", requests.Nacos1}, *only):
		return fmt.Errorf("--only %q: must be http, grpc or nacos1", *only)
	case *jobs < 1 || *length < 1:
		return fmt.Errorf("--jobs %d, --length %d: both must be at least 1", *jobs, *length)
	case *oddPercent < 0 || *oddPercent > 100:
		return fmt.Errorf("--odd %d: must be between 0 and 100", *oddPercent)
	case *only == requests.Nacos1 && *target == "":
		return errors.New("--only nacos1 needs --target with a running Nacos 1.4, because Maven does not have that " +
			"version")
	case *only == requests.Nacos1:
		profile, known = requests.Nacos1, slices.Concat(knownInBoth, knownInNacos1)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := startMissing(ctx, *folder, *registry, profile, target, node); err != nil {
		return err
	}
	grammar := requests.Grammar{Seed: *seed, Only: *only, OddPercent: *oddPercent, Length: *length}
	h := newHunt(*jobs, known, grammar.Sequence)
	h.addresses.Store(uint32(time.Now().UnixMilli()))
	var err error
	if h.theirs, err = replay.NewPlayer([]string{*target}); err != nil {
		return err
	}
	if h.ours, err = replay.NewPlayer([]string{*node}); err != nil {
		return err
	}
	if *record != "" {
		return h.record(*record)
	}
	drawing, end := context.WithTimeout(ctx, *lasts)
	defer end()
	h.run(drawing, *first, *count)
	if err := h.report(ctx, filepath.Join(*folder, "differences.md"), *shortest); err != nil {
		return err
	}
	if len(h.kinds) > 0 {
		return errDiffers
	}
	return nil
}

// startMissing starts the servers whose addresses are empty and fills in their addresses. It disables the health checks
// of both.
func startMissing(ctx context.Context, folder, registry, profile string, target, node *string) error {
	addresses, err := loopback.Addresses(2)
	if err != nil {
		return err
	}
	if *target == "" {
		*target = addresses[0]
		fmt.Println("starting Nacos at", *target)
		if err := startNacos(ctx, filepath.Join(folder, "nacos"), *target); err != nil {
			return err
		}
	}
	if *node == "" {
		*node = addresses[1]
		if err := startNode(ctx, filepath.Join(folder, "node"), registry, profile, *node); err != nil {
			return err
		}
	}
	return errors.Join(disableHealthChecks(ctx, *target), disableHealthChecks(ctx, *node))
}
