// Command bucket registers in a key-value bucket of NATS, and deletes its key when it is terminated.
//
//	bucket SERVERS KEY VALUE
package main

import (
	"context"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/nats-io/nats.go"
)

func main() {
	terminated, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	conn := must(nats.Connect(os.Args[1]))
	config := &nats.KeyValueConfig{Bucket: "services", Replicas: 1 + strings.Count(os.Args[1], ",")}
	bucket := must(must(conn.JetStream()).CreateKeyValue(config))
	must(bucket.PutString(os.Args[2], os.Args[3]))
	<-terminated.Done()
	must(0, bucket.Delete(os.Args[2]))
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
