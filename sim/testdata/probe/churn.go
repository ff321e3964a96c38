package main

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"strconv"
)

// churn replaces the nodes of a live heap with new ones, until it has allocated as many MiB as its argument says.
// It fails if the collector has freed a live node or a new one is not empty, and otherwise prints the heap goal in MiB.
func churn(args []string) error {
	type node struct {
		number int
		child  *node
		unused [6]int
	}
	megabytes, _ := strconv.Atoi(args[0])
	if len(args) > 1 {
		debug.SetGCPercent(50)
	}
	live := make([]*node, 1000)
	for i := range megabytes << 13 {
		place := &live[i*i%len(live)]
		if old := *place; old != nil && old.child.number != -old.number {
			return fmt.Errorf("node %d has lost its child", old.number)
		}
		if *place = new(node); **place != (node{}) {
			return fmt.Errorf("node %d is not empty", i)
		}
		**place = node{number: i, child: &node{number: -i}}
	}
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	fmt.Println(stats.NextGC >> 20)
	return nil
}
