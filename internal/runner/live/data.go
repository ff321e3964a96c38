package live

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"muster/internal/runner/execution"
	"muster/model/run"
)

// The names of the copies of a node's data folder.
const (
	// installed is the folder before the first start. It holds the configuration of some registries.
	installed = "installed"
	backup    = "backup"
)

func (s *Stage) copyFolder(node, name string) string { return s.dataFolder(node) + "." + name }

// keepInstalled copies the data folders of nodes that have not started yet, if a disk will be wiped.
func (s *Stage) keepInstalled(nodes []string, faults []run.Kind) error {
	if !run.AnyHas(faults, run.ErasesData) {
		return nil
	}
	for _, node := range nodes {
		if _, err := replaceFiles(s.copyFolder(node, installed), s.dataFolder(node)); err != nil {
			return fmt.Errorf("copying the data folder of %s: %w", node, err)
		}
	}
	return nil
}

// stopsWithin limits the wait for a process to obey SIGSTOP. Without /proc the full time is always spent.
const stopsWithin = 200 * time.Millisecond

// backUp copies a node's data folder. The node is paused meanwhile, so that the copy is of one moment.
func (s *Stage) backUp(now *injected, p *process) (err error) {
	if !slices.Contains(now.injection.Down, p.name) && p.running() {
		if p.stopThrottling != nil {
			return fmt.Errorf("%w: a throttled process cannot be paused for a backup", execution.ErrUnsupported)
		}
		if err := p.pause(); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, p.resume()) }()
		for end := time.Now().Add(stopsWithin); time.Now().Before(end); time.Sleep(time.Millisecond) {
			if stat, err := p.procStat(); err == nil && stat.stopped {
				break
			}
		}
	}
	if _, err := replaceFiles(s.copyFolder(p.name, backup), s.dataFolder(p.name)); err != nil {
		return err
	}
	files, err := filesBelow(s.copyFolder(p.name, backup))
	now.done += len(files)
	return err
}

// replaceData kills a node, and replaces its data folder by the copy with a name.
func (s *Stage) replaceData(now *injected, p *process, name string) error {
	for _, node := range now.injection.Machines { // before the first is touched
		if _, err := os.Stat(s.copyFolder(node, name)); err != nil && name == backup {
			return fmt.Errorf("%w %s", execution.ErrNoBackup, node)
		}
	}
	if err := errors.Join(p.kill(), s.keepServerLogs(p)); err != nil {
		return err
	}
	lost, err := replaceFiles(s.dataFolder(p.name), s.copyFolder(p.name, name))
	now.done += lost
	return err
}

// filesBelow returns the paths of the regular files below a folder, relative to it. The folder need not exist.
func filesBelow(folder string) (files []string, err error) {
	err = fs.WalkDir(os.DirFS(folder), ".", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			files = append(files, path)
		}
		return err
	})
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return files, err
}

// replaceFiles makes a folder a copy of a source folder, which need not exist. It returns how many files it deleted or
// changed. It keeps the folder itself, which may be a mount point.
func replaceFiles(folder, from string) (lost int, err error) {
	had, err := filesBelow(folder)
	if err != nil {
		return 0, err
	}
	for _, name := range had {
		before, _ := os.ReadFile(filepath.Join(folder, name))
		if after, err := os.ReadFile(filepath.Join(from, name)); err != nil || !bytes.Equal(before, after) {
			lost++
		}
	}
	if err := os.MkdirAll(folder, 0o777); err != nil {
		return 0, err
	}
	entries, err := os.ReadDir(folder)
	for _, entry := range entries {
		err = errors.Join(err, os.RemoveAll(filepath.Join(folder, entry.Name())))
	}
	if _, missing := os.Stat(from); err != nil || errors.Is(missing, fs.ErrNotExist) {
		return lost, err
	}
	return lost, os.CopyFS(folder, os.DirFS(from))
}
