// Decode turns the bytes that simulated machines sent each other into messages that people can read: Raft, Distro, gRPC
// and HTTP. muster starts it. It is a program of its own so that muster need not link the libraries of these protocols.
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
		fmt.Fprintf(os.Stderr, "decode: %v; muster report --messages starts this program\n", err)
		os.Exit(2)
	}
}
