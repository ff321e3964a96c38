// Command files prints the files that its arguments name, appends to each without a sync, and waits.
package main

import (
	"fmt"
	"os"
	"strings"
	"time"
)

func main() {
	for _, name := range os.Args[1:] {
		content, err := os.ReadFile(name)
		fmt.Println(name, strings.TrimSpace(string(content)), err)
		if file, err := os.OpenFile(name, os.O_APPEND|os.O_WRONLY|os.O_CREATE, 0o666); err == nil {
			fmt.Fprint(file, "read")
		}
	}
	for range 3 {
		go wait()
	}
	wait()
}

func wait() { time.Sleep(time.Hour) }
