// Command prebuild builds guests into a cache:
//
//	go run ./sim/guest/prebuild -cache build/guests -tags grpcnotrace ./cmd/registry ./cmd/workload
//
// It imports little, so the Makefile can run it while muster itself is still being compiled.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"strings"

	"muster/sim/guest"
)

func main() {
	cache := flag.String("cache", "", "the `folder` for built guests")
	tags := flag.String("tags", "", "build `tags`, separated by spaces")
	flag.Parse()
	for _, name := range flag.Args() {
		fmt.Fprintf(os.Stderr, "building %s for simulated machines …\n", name)
		options := guest.Options{Package: name, Cache: *cache, Tags: strings.Fields(*tags)}
		if _, err := guest.Build(context.Background(), options); err != nil {
			fmt.Fprintln(os.Stderr, "prebuild:", err)
			os.Exit(1)
		}
	}
}
