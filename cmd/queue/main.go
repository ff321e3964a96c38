// Command queue is the embedded NATS JetStream server of a sweep. muster sweep starts it (sweep.Start).
//
//	queue FOLDER 127.0.0.1:0
//
// It reads the clients' password from standard input, prints its address when it is ready, and exits when standard
// input closes.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"runtime/debug"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/gofrs/flock"
	"github.com/nats-io/nats-server/v2/server"

	"muster/internal/search/sweep"
)

func main() {
	// Ctrl-C goes to the whole process group, but the sweep needs its queue to shut down.
	signal.Ignore(os.Interrupt, syscall.SIGHUP)
	debug.SetGCPercent(25) // the queue is mostly idle, and simulations need the memory
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: queue FOLDER ADDRESS; this program is meant to be started by muster sweep")
		os.Exit(2)
	}
	if err := serve(os.Args[1], os.Args[2], os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "queue:", err)
		os.Exit(1)
	}
}

// serve runs a queue in a folder until from reaches EOF.
func serve(folder, address string, from io.Reader, to io.Writer) error {
	options, err := optionsOf(folder, address)
	if err != nil {
		return err
	}
	input := bufio.NewReader(from)
	password, err := input.ReadString('\n')
	if options.Username, options.Password = sweep.UserName, strings.TrimSpace(password); options.Password == "" {
		return errors.Join(errors.New("the first line of standard input must be a password"), err)
	}
	ctx, end := context.WithCancel(context.Background())
	go func() {
		io.Copy(io.Discard, input) // EOF means that the parent has ended
		end()
	}()
	release, err := lock(ctx, folder)
	if err != nil {
		return err
	}
	defer release()
	queue, err := server.NewServer(options)
	if err != nil {
		return err
	}
	queue.SetLoggerV2(errorLogger{log.New(os.Stderr, "queue: ", 0)}, false, false, false)
	queue.Start()
	defer queue.WaitForShutdown()
	defer queue.Shutdown()
	for !queue.ReadyForConnections(time.Second) {
		if ctx.Err() != nil || !queue.Running() {
			return fmt.Errorf("the server at %s did not become ready", address)
		}
	}
	if _, err := fmt.Fprintln(to, queue.Addr()); err != nil {
		return err
	}
	<-ctx.Done()
	return nil
}

func optionsOf(folder, address string) (*server.Options, error) {
	host, digits, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	port, err := strconv.ParseUint(digits, 10, 16)
	if err != nil {
		return nil, fmt.Errorf("address %s: port must be between 0 and 65535", address)
	}
	options := &server.Options{
		ServerName: "muster", Host: host, Port: int(port), NoSigs: true, JetStream: true, StoreDir: folder,
		// The queue needs little memory. Its storage is limited only by the disk.
		JetStreamMaxMemory: 64 << 20, JetStreamMaxStore: 1 << 50,
		AuthTimeout: 60, // seconds: simulations may keep all processors busy
	}
	if port == 0 {
		options.Port = server.RANDOM_PORT
	}
	return options, nil
}

// lock waits until no other queue uses a folder. The queue of a killed sweep takes a moment to exit.
func lock(ctx context.Context, folder string) (release func() error, err error) {
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return nil, err
	}
	held := flock.New(filepath.Join(folder, "lock"))
	if _, err := held.TryLockContext(ctx, 50*time.Millisecond); err != nil {
		return nil, fmt.Errorf("%s is in use by another sweep: %w", folder, err)
	}
	return held.Unlock, nil
}

// errorLogger logs only the server's errors.
type errorLogger struct{ *log.Logger }

func (c errorLogger) Errorf(format string, v ...any) { c.Printf(format, v...) }
func (c errorLogger) Fatalf(format string, v ...any) { c.Logger.Fatalf(format, v...) }
func (errorLogger) Noticef(string, ...any)           {}
func (errorLogger) Warnf(string, ...any)             {}
func (errorLogger) Debugf(string, ...any)            {}
func (errorLogger) Tracef(string, ...any)            {}
