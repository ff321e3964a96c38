package main

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"os"

	"muster/model"
	"muster/model/run"
)

// readAccess takes the login from the environment. Simulated clusters have no TLS, so guests leave that code out.
func (p *process) readAccess(string) error {
	if p.access.Username = os.Getenv(run.EnvUsername); p.access.Username != "" {
		p.access.Password = os.Getenv(run.EnvPassword)
	}
	return nil
}

func (process) check(context.Context, model.Protocol, bool, io.Writer, *slog.Logger) error {
	return errors.New("--check is for running clusters, which simulated machines cannot reach")
}
