// Sample has a site of each kind, and code that must not be mutated.
package main

import (
	"errors"
	"fmt"
	"log/slog"
	"time"

	"muster/nodes/defect"
)

func main() { fmt.Println(between(2, 2, 5), between(1, 2, 5), sum(3, 4), wait(), refuse(7)) }

func between(n, low, high int) bool {
	return low <= n &&
		n != high
}

func sum(a, b int) (total int) {
	total = a + b*2
	return
}

func wait() time.Duration { return time.Second }

func refuse(n int) error {
	if n > 9 {
		slog.Info("large", "n", n+1)
	}
	broken := defect.On("sample/broken")
	if broken && n > 1 {
		return errors.New("broken")
	}
	return fmt.Errorf("refused %d", n-1)
}
