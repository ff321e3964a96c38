// Package standalone runs the workload of a store for a server that is no registry, and so has no adapter.
package standalone

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"

	"muster/cmd/workload/internal/history"
	"muster/cmd/workload/internal/stores"
	"muster/registries/store"
)

// Main is the main function of a program that runs the clients of one kind of server. It takes the flags --nodes
// NAME=URL,…, --load JSON and --seed NUMBER, and runs until it is killed.
func Main(connect store.Connect) {
	config := stores.Config{Connect: connect}
	nodes := flag.String("nodes", "", "the servers: `NAME=URL,…`")
	load := flag.String("load", "", "the workload: a model.Load as `JSON`")
	flag.Uint64Var(&config.Seed, "seed", 1, "seed for the clients' random choices")
	flag.Parse()
	err := json.Unmarshal([]byte(*load), &config.Load)
	if err == nil {
		err = config.Load.Validate()
	}
	for node := range strings.SplitSeq(*nodes, ",") {
		name, url, found := strings.Cut(node, "=")
		if !found {
			err = errors.Join(err, fmt.Errorf("--nodes: %q: must be NAME=URL", node))
		}
		config.Nodes = append(config.Nodes, name)
		config.Addresses = append(config.Addresses, url)
	}
	if err != nil {
		exit(err)
	}
	config.History = history.NewPrinter(os.Stdout, func(text string) string { return text }, exit)
	exit(config.Run(context.Background()))
}

func exit(err error) {
	fmt.Fprintln(os.Stderr, err)
	os.Exit(1)
}
