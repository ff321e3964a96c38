package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"muster/model/run"
	"muster/scenarios"
)

// runAt reads the run in a folder. If there is none, the error describes what is at that path.
func runAt(folder run.Folder) (run.Run, error) {
	before, err := folder.ReadRun()
	if err == nil {
		return before, nil
	}
	if info, err := os.Stat(string(folder)); errors.Is(err, fs.ErrNotExist) {
		return run.Run{}, errors.New("there is no such folder")
	} else if err == nil && !info.IsDir() {
		path := string(folder)
		for _, near := range []string{filepath.Dir(path), strings.TrimSuffix(path, scenarioFile)} {
			if _, err := run.Folder(near).ReadRun(); err == nil {
				return run.Run{}, fmt.Errorf("it is a file: want the folder of a run, such as %s", near)
			}
		}
		return run.Run{}, errors.New("it is a file: want the folder of a run")
	}
	if others := holdsOthers(folder); others != nil && errors.Is(err, fs.ErrNotExist) {
		return run.Run{}, others
	}
	return run.Run{}, err
}

// holdsOthers returns an error that suggests a run if folder contains run folders.
func holdsOthers(folder run.Folder) error {
	for _, below := range []string{"*/", "*/*/"} { // a search has a folder of its own
		if files, _ := fs.Glob(os.DirFS(string(folder)), below+run.RunFile); len(files) > 0 {
			return fmt.Errorf("it holds runs and is none itself: want one of them, for example %s",
				filepath.Dir(folder.Path(files[0])))
		}
	}
	return nil
}

// traced returns an error if a run cannot have a trace.
func traced(before run.Run) error {
	if before.Stage != scenarios.StageLive {
		return nil
	}
	return fmt.Errorf("it ran on the %s stage, in real time: only simulated runs have traces (%s runs it again)",
		before.Stage, before.Replay)
}
