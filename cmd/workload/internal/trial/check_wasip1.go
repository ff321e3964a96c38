package trial

import (
	"context"
	"errors"
	"io"

	"muster/cmd/workload/internal/protocol"
	"muster/model"
)

// Check always fails on a simulated machine.
func Check(context.Context, protocol.Cluster, model.Protocol, CheckOptions, io.Writer) error {
	return errors.New("--check is for running clusters, which simulated machines cannot reach")
}

// Roles always fails on a simulated machine.
func Roles(protocol.Cluster, io.Reader, io.Writer) error {
	return errors.New("--roles is for running clusters, which simulated machines cannot reach")
}
