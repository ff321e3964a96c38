package main

import (
	"context"
	"log/slog"
	"os"

	"muster/model/run"
	"muster/nodes/defect"
)

// followFailpoints loads the failpoints file, and reloads it on SIGHUP until the context ends. It returns the first
// load's error. Later errors are logged and change nothing.
func followFailpoints(ctx context.Context, path string, hangups <-chan os.Signal, log *slog.Logger) error {
	file := defect.File{Path: path}
	load := func() error {
		on, off, err := file.Load()
		for _, name := range on {
			log.Warn(run.EventFailpointEnabled, "name", name)
		}
		for _, name := range off {
			log.Info(run.EventFailpointDisabled, "name", name)
		}
		return err
	}
	if err := load(); err != nil {
		return err
	}
	go func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-hangups:
				if err := load(); err != nil {
					log.Error("failed to reload the failpoints; keeping the previous ones", "error", err.Error())
				}
			}
		}
	}()
	return nil
}
