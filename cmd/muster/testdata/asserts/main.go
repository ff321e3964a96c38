// Asserts accepts the flags that every node needs, and makes assertions. With the build tag leaky, one of them fails
// after two seconds.
package main

import (
	"flag"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"
)

var leak int

func main() {
	flag.String("members", "", "")
	flag.String("addr", "", "")
	flag.String("data", "", "")
	flag.Bool("insecure", false, "")
	flag.Bool("health-checks", true, "")
	flag.Parse()
	for open := 0; ; open += leak {
		assert.AlwaysLessThan(open, 10, "few files are open", nil)
		assert.Sometimes(open < 0, "a file is closed twice", nil)
		if flag.NArg() > 0 {
			assert.Reachable("it has arguments", nil)
		}
		time.Sleep(time.Second)
	}
}
