// Command program calls the SDK in the ways that programs do. With an argument, it reaches more of the calls.
package main

import (
	"fmt"
	"os"

	sdk "github.com/antithesishq/antithesis-sdk-go/assert"
)

const (
	subject = "the queue"
	full    = subject + " is full"
)

func main() {
	busy := len(os.Args) > 1
	sdk.Always(true, "it starts", nil)
	sdk.Sometimes(busy, full, nil)
	if busy {
		sdk.Reachable(
			fmt.Sprint("computed ", 1),
			nil,
		)
		sdk.SometimesGreaterThan[int](1, 2, "one exceeds two", nil)
	}
	if len(os.Args) > 2 {
		sdk.Always(true, "it starts", nil)
		sdk.AlwaysLessThan(1, 2, `never`, nil)
		sdk.AlwaysOrUnreachable(true, "optional", nil)
		sdk.Unreachable("forbidden", nil)
	}
	sdk.AssertRaw(false, "raw", nil, "", "", "other.go", 3, 0, true, true, "sometimes", "Sometimes", "raw")
}
