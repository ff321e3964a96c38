package clients

import (
	"fmt"
	"time"

	"muster/cmd/workload/internal/worker"
)

// This file holds what all kinds do so that checkers can judge their history.

// settling is how long a write of unknown outcome may still take effect. Nacos applied one 112 s after answering 500: a
// forwarded request survives a cut in its TCP connection, which retransmits within 120 s.
const settling = 3 * time.Minute

// nextVersion returns the value of naming.VersionKey that identifies a client's next write.
func nextVersion(w *worker.Worker) string { return fmt.Sprintf("%s-%d", w.Name, w.NextNumber()) }
