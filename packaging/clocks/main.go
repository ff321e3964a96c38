// Command clocks builds the nodes of live runs with clock faults, for an installation. Run it in the source tree:
//
//	go run ./packaging/clocks FOLDER GOOS GOARCH
package main

import (
	"context"
	"errors"
	"log"
	"os"

	"muster/internal/runner/fakeclock"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) != 4 {
		log.Fatal("usage: clocks FOLDER GOOS GOARCH")
	}
	if err := errors.Join(os.Setenv("GOOS", os.Args[2]), os.Setenv("GOARCH", os.Args[3])); err != nil {
		log.Fatal(err)
	}
	for _, isNext := range []bool{false, true} {
		if _, err := fakeclock.BuildNode(context.Background(), ".", os.Args[1], isNext); err != nil {
			log.Fatal(err)
		}
	}
}
