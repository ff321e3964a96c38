//go:build !wasip1

package trial

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"muster/cmd/workload/internal/protocol"
	"muster/model"
)

// Roles asks nodes whether they lead, until input ends. Each line of input is the index of a node and a timeout in
// nanoseconds, and gets one line of JSON in return.
func Roles(cluster protocol.Cluster, input io.Reader, output io.Writer) error {
	connected, err := cluster.ConnectDriver(model.Load{}, checkTimeout)
	if err != nil {
		return err
	}
	defer connected.Close()
	for {
		var node int
		var timeout time.Duration
		if _, err := fmt.Fscanln(input, &node, &timeout); err != nil {
			return nil // muster has ended
		}
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		leads, term, err := protocol.Leads(ctx, connected, node)
		cancel()
		answer := map[string]any{"leads": leads, "term": term}
		if err != nil {
			answer["error"] = cluster.Redact(err.Error())
		}
		if err := json.NewEncoder(output).Encode(answer); err != nil {
			return err
		}
	}
}
