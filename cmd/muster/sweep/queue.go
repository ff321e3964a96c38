package sweep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"muster/internal/runner/programs"
	"muster/internal/search/sweep"
	"muster/model/progress"
	"muster/model/sleep"
)

// QueueVariable names the environment variable with the default of --queue. An address may contain a password, and all
// users of a computer can see command lines.
const QueueVariable = "MUSTER_QUEUE"

// PasswordVariable is the environment variable that sets the password of the queue that a sweep starts.
const PasswordVariable = "MUSTER_QUEUE_PASSWORD"

// Queue holds the address and credentials of a NATS server.
type Queue struct {
	Address string
	Login   sweep.Login
}

// await connects to the queue, and retries for up to wait.
func (q Queue) await(interrupt context.Context, wait time.Duration, log io.Writer) (*sweep.Queue, error) {
	ctx, stop := context.WithTimeout(interrupt, max(wait, time.Second)) // --wait 0 still gets an attempt
	defer stop()
	for first := true; ; first = false {
		answered := progress.IfSlow(log, fmt.Sprintf("the queue does not answer; waiting for up to %v", wait))
		queue, err := sweep.ConnectContext(ctx, q.Address, q.Login)
		answered()
		if errors.Is(err, sweep.ErrRefused) && q.Login.Credentials == "" {
			return nil, fmt.Errorf("%w; use nats://%s:PASSWORD@HOST:PORT, with the password from the sweep's %s or "+
				"its OUT/queue/password", err, sweep.UserName, PasswordVariable)
		}
		if !errors.Is(err, sweep.ErrUnreachable) || ctx.Err() != nil {
			return queue, err
		}
		if first {
			fmt.Fprintf(log, "%v; waiting for up to %v\n", err, wait)
		}
		if !sleep.For(ctx, time.Second) {
			return nil, cmp.Or(interrupt.Err(), err)
		}
	}
}

// openQueue connects to the given queue, or starts one. It calls stop if a server that it started exits.
func (s Sweep) openQueue(ctx context.Context, stop context.CancelCauseFunc) (
	queue *sweep.Queue, closeQueue func(), err error) {
	if s.Queue.Address != "" {
		queue, err := sweep.ConnectContext(ctx, s.Queue.Address, s.Queue.Login)
		if err != nil {
			return nil, nil, err
		}
		return queue, queue.Close, nil
	}
	program, err := queueProgram(ctx, s.Stderr)
	if err != nil {
		return nil, nil, err
	}
	password := os.Getenv(PasswordVariable)
	server, err := sweep.Start(ctx, program, filepath.Join(s.Out, "queue"), cmp.Or(s.Listen, "127.0.0.1:0"), password)
	if err != nil {
		return nil, nil, err
	}
	if queue, err = sweep.ConnectContext(ctx, server.Address, sweep.Login{}); err != nil {
		server.Close()
		return nil, nil, err
	}
	if s.Listen != "" {
		fmt.Fprintf(s.Stderr, "workers on other computers join with: muster worker --queue %s\n",
			externalURL(server.Address, password != ""))
		if strings.ContainsAny(password, " \"#%/<>?[\\]^`{|}") {
			fmt.Fprintf(s.Stderr, "there, %s must hold the password URL-encoded\n", PasswordVariable)
		}
	}
	closing := make(chan struct{})
	go func() {
		select {
		case <-server.Ended():
			stop(server.Err())
		case <-closing:
		}
	}()
	return queue, func() {
		close(closing)
		queue.Close()
		server.Close()
	}, nil
}

// externalURL returns a queue's URL for other computers, with the host name in place of a wildcard address. If the
// user chose the password, the URL names its variable instead, to keep it out of logs.
func externalURL(address string, passwordKnown bool) string {
	parsed, err := url.Parse(address)
	if err != nil {
		return address
	}
	if passwordKnown {
		parsed.User = url.UserPassword(sweep.UserName, "$"+PasswordVariable)
	}
	name, err := os.Hostname()
	if ip, notIP := netip.ParseAddr(parsed.Hostname()); err == nil && notIP == nil && ip.IsUnspecified() {
		parsed.Host = net.JoinHostPort(name, parsed.Port())
	}
	return strings.ReplaceAll(parsed.String(), ",", "%2C")
}

// queueProgram builds the queue server and returns its path.
func queueProgram(ctx context.Context, log io.Writer) (string, error) {
	defer progress.IfSlow(log, "building the queue server; the first time takes a minute or two …")()
	return programs.Tool(ctx, "queue")
}
