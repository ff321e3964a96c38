// Ticks keeps its world from being idle.
package main

import "time"

func main() {
	for range time.Tick(10 * time.Second) {
	}
}
