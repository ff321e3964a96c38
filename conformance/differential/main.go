// Differential sends a real Nacos and muster's node the same random requests, over HTTP and gRPC, and compares the
// answers, the pushes and the state that is left. Each kind of difference is reported once, with the shortest sequence
// that shows it.
//
//	make differential SEED=7 FOR=1h                       # a Nacos 2.5.0 from the Maven repository
//	make differential TARGET=127.0.0.1:8848               # any other, made for tests alone
//
// The requests come from a seeded grammar (grammar.go, messages.go), with mostly ordinary values. known.go lists the
// deliberate differences. Fixed ones become recorded cases of package golden; its package replay plays and compares.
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

var errDiffers = errors.New("the two answer differently, for no reason that is known")

func run() error {
	target := flag.String("target", "",
		"the `ip:port` of a disposable Nacos: its switches and data get changed (default: start one from Maven)")
	node := flag.String("node", "", "the `ip:port` of a running node (default: one of -registry)")
	registry := flag.String("registry", "build/registry", "the `program` of muster's node")
	seed := flag.Uint64("seed", 1, "the seed of the sequences")
	lasts := flag.Duration("for", 5*time.Minute, "how long to draw")
	count := flag.Uint64("count", 1<<62, "how many sequences to draw at most")
	first := flag.Uint64("first", 0, "the number of the first one")
	jobs := flag.Int("jobs", 32, "how many to play at once; they wait most of the time")
	only := flag.String("only", "",
		"draw only `http` or grpc; nacos1 compares that profile with a Nacos 1.4 at --target")
	folder := flag.String("out", "build/differential", "the `folder` for what is found, and for what the servers keep")
	shortest := flag.Int("reduce", 100, "how many kinds of differences to reduce")
	record := flag.String("record", "",
		"instead of comparing, record Nacos's answers into the cases of this `file`")
	oddly := flag.Int("odd", 0, "the `percentage` of odd values (default: 0 to 20, drawn for each sequence)")
	length := flag.Int("length", 6, "the most `requests` of a sequence, before the reads that compare the state")
	flag.Parse()
	profile, known := "nacos2", slices.Concat(knownInBoth, knownInNacos2)
	switch {
	case !slices.Contains([]string{"", "http", "grpc", nacos1}, *only):
		return fmt.Errorf("--only %q: want http, grpc or nacos1", *only)
	case *jobs < 1 || *length < 1:
		return fmt.Errorf("--jobs %d, --length %d: want 1 or more", *jobs, *length)
	case *oddly < 0 || *oddly > 100:
		return fmt.Errorf("--odd %d: want 0 to 100", *oddly)
	case *only == nacos1 && *target == "":
		return errors.New("--only nacos1: want --target with a running Nacos 1.4; Maven has none")
	case *only == nacos1:
		profile, known = nacos1, slices.Concat(knownInBoth, knownInNacos1)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := startMissing(ctx, *folder, *registry, profile, target, node); err != nil {
		return err
	}
	h := newHunt(*jobs, known, grammar{*seed, *only, *oddly, *length}.sequence)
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

// startMissing starts the servers whose addresses are empty and fills those in. It disables the health checks of both.
func startMissing(ctx context.Context, folder, registry, profile string, target, node *string) error {
	addresses, err := loopback.Addresses(2)
	if err != nil {
		return err
	}
	if *target == "" {
		*target = addresses[0]
		fmt.Println("starting a Nacos at", *target)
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
