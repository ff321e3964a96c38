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

	"muster/sweep"
)

// queueVariable names the environment variable with the default of --queue. An address may contain a password, and all
// users of a computer can see command lines.
const queueVariable = "MUSTER_QUEUE"

// passwordVariable is the environment variable that sets the password of the queue that a sweep starts.
const passwordVariable = "MUSTER_QUEUE_PASSWORD"

// queueFlags hold the address and credentials of a queue.
type queueFlags struct {
	address string
	login   sweep.Login
}

func (f *queueFlags) flagsOn(command *cobra.Command, usage string) {
	command.Flags().StringVar(&f.address, "queue", os.Getenv(queueVariable),
		usage+": `nats://NAME:PASSWORD@HOST:PORT` (default: $"+queueVariable+")")
	command.Flags().Lookup("queue").DefValue = "" // keeps the password out of the help text
	command.Flags().StringVar(&f.login.Credentials, "queue-creds", "", "NATS credentials `file` for the queue")
	command.Flags().StringVar(&f.login.Authority, "queue-ca", "", "PEM `file` of the queue's certificate authority")
	command.Flags().StringVar(&f.login.Certificate, "queue-cert", "", "PEM `file` of a client certificate")
	command.Flags().StringVar(&f.login.Key, "queue-key", "", "PEM `file` of the client certificate's key")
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
			return fmt.Errorf("--%s is for a NATS server of your own: want its address in --queue or %s",
				name, queueVariable)
		}
	}
	return nil
}

// open connects to the queue that the flags name, or starts one. It calls stop if a server that it started exits.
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
			externalURL(server.Address, password != ""))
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
		parsed.User = url.UserPassword(sweep.UserName, "$"+passwordVariable)
	}
	name, err := os.Hostname()
	if ip, notIP := netip.ParseAddr(parsed.Hostname()); err == nil && notIP == nil && ip.IsUnspecified() {
		parsed.Host = net.JoinHostPort(name, parsed.Port())
	}
	return parsed.String()
}

// queueProgram builds the queue server and returns its path.
func queueProgram(ctx context.Context, progress io.Writer) (string, error) {
	defer sayIfSlow(progress, "building the queue server; the first time takes a minute or two …")()
	return buildTool(ctx, "queue")
}
