package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"muster/scenarios"
	"muster/sweep"
)

// queueVariable is the environment variable that --queue comes from where it is not given: an address may have a
// password in it, and everybody on a computer sees command lines.
const queueVariable = "MUSTER_QUEUE"

// passwordVariable is the environment variable that sets the password of the queue that a sweep starts.
const passwordVariable = "MUSTER_QUEUE_PASSWORD"

// queueFlags say where a queue is.
type queueFlags struct {
	address string
	login   sweep.Login
}

func (f *queueFlags) flagsOn(command *cobra.Command, usage string) {
	command.Flags().StringVar(&f.address, "queue", os.Getenv(queueVariable),
		usage+": `nats://NAME:PASSWORD@HOST:PORT` (otherwise what "+queueVariable+" says)")
	command.Flags().Lookup("queue").DefValue = "" // help is no place for a password
	command.Flags().StringVar(&f.login.Credentials, "queue-creds", "", "NATS credentials `file` for it")
	command.Flags().StringVar(&f.login.Authority, "queue-ca", "", "PEM `file` of the authority behind its certificate")
	command.Flags().StringVar(&f.login.Certificate, "queue-cert", "", "PEM `file` of a client certificate for it")
	command.Flags().StringVar(&f.login.Key, "queue-key", "", "PEM `file` of that certificate's key")
	command.MarkFlagsRequiredTogether("queue-cert", "queue-key")
	command.PreRunE = f.check
}

// check returns an error for a login without an address.
func (f *queueFlags) check(command *cobra.Command, _ []string) error {
	if err := command.ValidateFlagGroups(); err != nil || f.address != "" {
		return err
	}
	for _, name := range []string{"queue-creds", "queue-ca", "queue-cert"} {
		if command.Flag(name).Value.String() != "" {
			return fmt.Errorf("--%s is for a NATS server of your own: want its address in --queue or %s", name, queueVariable)
		}
	}
	return nil
}

// open connects to the queue that the flags name, or starts one. If that ends, the sweep does.
func (f *sweepFlags) open(ctx context.Context, command *cobra.Command, stop context.CancelCauseFunc) (
	queue *sweep.Queue, closeQueue func(), err error) {
	if f.queue.address != "" {
		queue, err := sweep.ConnectContext(ctx, f.queue.address, f.queue.login)
		if err != nil {
			return nil, nil, err
		}
		return queue, queue.Close, nil
	}
	program, err := queueProgram(ctx, command.ErrOrStderr())
	if err != nil {
		return nil, nil, err
	}
	password := os.Getenv(passwordVariable)
	server, err := sweep.Start(ctx, program, filepath.Join(f.out, "queue"), cmp.Or(f.listen, "127.0.0.1:0"), password)
	if err != nil {
		return nil, nil, err
	}
	if queue, err = sweep.ConnectContext(ctx, server.Address, sweep.Login{}); err != nil {
		server.Close()
		return nil, nil, err
	}
	if f.listen != "" {
		fmt.Fprintf(command.ErrOrStderr(), "workers on other computers join with: muster worker --queue %s\n",
			fromElsewhere(server.Address, password != ""))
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

// fromElsewhere returns how other computers call a queue that may listen at all addresses of this one. A password
// that the user knows stays out of it, and so out of logs.
func fromElsewhere(address string, passwordKnown bool) string {
	parsed, err := url.Parse(address)
	if err != nil {
		return address
	}
	if passwordKnown {
		parsed.User = url.UserPassword(sweep.UserName, "$"+passwordVariable)
	}
	name, err := os.Hostname()
	if ip, notIP := netip.ParseAddr(parsed.Hostname()); err == nil && notIP == nil && ip.IsUnspecified() {
		parsed.Host = net.JoinHostPort(name, parsed.Port())
	}
	return parsed.String()
}

// queueProgram builds the queue's server, or finds it where muster was packed.
func queueProgram(ctx context.Context, progress io.Writer) (string, error) {
	root, err := scenarios.ModuleRoot(".")
	if err != nil {
		return "", err
	}
	into, err := scenarios.BuildFolder(root)
	if err != nil {
		return "", err
	}
	program := filepath.Join(into, "queue")
	defer sayIfSlow(progress,
		"building the queue from which workers take runs; the first time that takes a minute or two …")()
	return program, scenarios.BuildProgram(ctx, root, "./cmd/queue", program)
}
