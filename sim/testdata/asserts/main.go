// Command asserts makes one assertion of each kind, and after a second some that fail.
package main

import (
	"fmt"
	"os"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"
	"github.com/antithesishq/antithesis-sdk-go/lifecycle"
)

func main() {
	lifecycle.SetupComplete(nil)
	assert.Reachable("started", nil)
	for _, balance := range []int{5, -3} {
		assert.AlwaysGreaterThan(balance, 0, "balance is positive", nil)
		assert.AlwaysOrUnreachable(balance != -3, "balance is even", map[string]any{"balance": balance})
		assert.Sometimes(balance < 0, "overdrawn", nil)
		time.Sleep(time.Second)
	}
	assert.Unreachable("ended", nil)

	// Older releases of the SDK open the device like this.
	device, err := os.OpenFile("/dev/assertions", os.O_RDWR|os.O_CREATE, 0o644)
	fmt.Println(err, device.Truncate(0))
	fmt.Fprintln(device, "no JSON")
	time.Sleep(time.Hour)
}
