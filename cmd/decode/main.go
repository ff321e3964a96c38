// Decode turns the bytes that simulated machines sent each other into readable messages: Raft, Distro, gRPC and HTTP.
// muster starts it. It is a separate program so that muster need not link the libraries of these protocols.
//
// It reads a trace.Capture from standard input and writes a []run.Message to standard output, both as gob.
package main

import (
	"encoding/gob"
	"fmt"
	"os"

	"muster/sim/trace"
)

func main() {
	var capture trace.Capture
	err := gob.NewDecoder(os.Stdin).Decode(&capture)
	if err == nil {
		err = gob.NewEncoder(os.Stdout).Encode(decode(&capture))
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "decode: %v; this program is meant to be started by muster report --messages\n", err)
		os.Exit(2)
	}
}
