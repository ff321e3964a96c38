// Probe tries out what a simulated machine offers. Its first argument says what to try.
package main

import (
	"log"
	"os"
)

var probes = map[string]func(args []string) error{
	"allocations": allocations,
	"ask":         ask,
	"append":      appendForEver,
	"back":        back,
	"born":        born,
	"churn":       churn,
	"clock":       clock,
	"collect":     collect,
	"crash":       crash,
	"deep":        deepCalls,
	"draw":        draw,
	"errors":      networkErrors,
	"endless":     endless,
	"exit":        exit,
	"fetch":       fetch,
	"full":        manyFiles,
	"hog":         hog,
	"intrinsics":  intrinsics,
	"journal":     journal,
	"lookups":     lookUps,
	"orders":      orders,
	"own":         own,
	"walks":       walks,
	"names":       names,
	"reply":       reply,
	"signal":      waitForSignal,
	"signals":     waitForSignals,
	"spin":        spin,
	"serve":       serve,
	"slow":        slowReader,
	"stuck":       stuck,
	"system":      system,
	"tick":        tick,
	"trunk":       trunk,
	"unsaved":     unsaved,
	"wild":        wild,
	"work":        work,
}

func main() {
	log.SetFlags(0)
	if err := probes[os.Args[1]](os.Args[2:]); err != nil {
		log.Fatal(err)
	}
}
