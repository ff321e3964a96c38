//go:build !lean

package main

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"muster/cmd/muster/sweep"
)

// queueFlags adds the flags for the address and credentials of a queue.
func queueFlags(command *cobra.Command, queue *sweep.Queue, usage string) {
	flags := command.Flags()
	flags.StringVar(&queue.Address, "queue", os.Getenv(sweep.QueueVariable),
		usage+", as a `URL` such as nats://NAME:PASSWORD@HOST:PORT (default: $"+sweep.QueueVariable+")")
	flags.Lookup("queue").DefValue = "" // keeps the password out of the help text
	flags.StringVar(&queue.Login.Credentials, "queue-creds", "", "NATS credentials `file` for the queue")
	flags.StringVar(&queue.Login.Authority, "queue-ca", "", "PEM `file` of the queue's certificate authority")
	flags.StringVar(&queue.Login.Certificate, "queue-cert", "", "PEM `file` of a client certificate")
	flags.StringVar(&queue.Login.Key, "queue-key", "", "PEM `file` of the client certificate's key")
	command.MarkFlagsRequiredTogether("queue-cert", "queue-key")
	command.PreRunE = func(command *cobra.Command, _ []string) error {
		if err := command.ValidateFlagGroups(); err != nil || queue.Address != "" {
			return err
		}
		for _, name := range []string{"queue-creds", "queue-ca", "queue-cert"} {
			if command.Flag(name).Value.String() != "" {
				return fmt.Errorf("--%s needs the address of your NATS server in --queue or %s", name,
					sweep.QueueVariable)
			}
		}
		return nil
	}
}
