package node

import (
	"context"
	"os"
	"path/filepath"
	"time"

	"muster/nodes/defect"
)

// RestartsLikeJava makes a restart take 10 s, as that of Nacos does. Half-way, the node loads its peers' clients and
// starts to check them, but it neither serves nor answers member reports until the end. A first start is not delayed.
const RestartsLikeJava defect.Name = "node/restartsLikeJava"

// halfRestart is each half of that time. Package scenarios waits as long for such a node.
const halfRestart = 5 * time.Second

// slowStart returns the length of each half of this start. It is 0 without RestartsLikeJava.
func slowStart(dataFolder string) time.Duration {
	if !defect.On(RestartsLikeJava) {
		return 0
	}
	if _, err := os.Stat(filepath.Join(dataFolder, "log")); err != nil {
		return 0
	}
	return halfRestart
}

// sleepUntil returns at a time, or when the context ends.
func sleepUntil(ctx context.Context, t time.Time) {
	if pause := time.Until(t); pause > 0 {
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
}
