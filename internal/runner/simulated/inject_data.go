package simulated

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"muster/internal/runner/execution"
	"muster/model/run"
	"muster/sim"
	"muster/sim/disk"
)

// folderCopy holds the contents of files by path. The path of a directory ends in a slash. It is never modified.
type folderCopy = map[string]string

func countFiles(c folderCopy) (files int) {
	for name := range c {
		if !strings.HasSuffix(name, "/") {
			files++
		}
	}
	return files
}

// requireBackups returns an error unless each machine that a fault restores has a backup.
func (s *Stage) requireBackups(injection execution.Injection) error {
	for _, name := range injection.Machines {
		if _, saved := s.backups[name]; !saved && injection.Kind.Has(run.RestoresData) {
			return fmt.Errorf("%w %s", execution.ErrNoBackup, name)
		}
	}
	return nil
}

// withoutFaults calls do while a disk's faults are lifted. The faults are meant for the program, not for its operator.
func withoutFaults(d *disk.Disk, do func() disk.Errno) disk.Errno {
	defer d.SetFaults(d.Faults())
	d.SetFaults(disk.Faults{})
	return do()
}

// readData returns a copy of a machine's data folder as its program sees it, like a snapshot of a volume.
func readData(m *sim.Machine) (folderCopy, error) {
	d, saved := m.Disk(), folderCopy{}
	var read func(folder string, inode disk.Inode) disk.Errno
	read = func(folder string, inode disk.Inode) disk.Errno {
		saved[folder] = ""
		entries, err := d.ReadDir(inode, 0)
		for _, e := range entries {
			switch {
			case err != disk.OK:
			case e.Directory:
				err = read(folder+e.Name+"/", e.Inode)
			default:
				var content []byte
				content, err = d.ReadFile(folder + e.Name)
				saved[folder+e.Name] = string(content)
			}
		}
		return err
	}
	top, err := d.StatPath(disk.Root, dataFolder, true)
	if err == disk.OK {
		err = withoutFaults(d, func() disk.Errno { return read(dataFolder+"/", top.Inode) })
	} else if err == disk.ENOENT {
		return saved, nil
	}
	if err != disk.OK {
		return nil, fmt.Errorf("reading %s on the disk of %s: error %d", dataFolder, m.Name(), err)
	}
	return saved, nil
}

// replaceData kills a machine's program, if it runs, and durably replaces its data folder.
func replaceData(now *injected, m *sim.Machine, with folderCopy) error {
	if hasProgram(m) {
		if err := m.Kill(); err != nil {
			return err
		}
	}
	had, err := readData(m)
	if err != nil {
		return err
	}
	lost := maps.Clone(had)
	maps.DeleteFunc(lost, func(name, content string) bool {
		same, kept := with[name]
		return kept && same == content
	})
	now.hits += countFiles(lost)

	d, wall := m.Disk(), m.Clock().Wall().UnixNano()
	// change applies an operation to a path, and syncs the directory above it.
	change := func(name string, do func(disk.Inode, string, int64) disk.Errno) disk.Errno {
		name = path.Clean(name)
		if err := do(disk.Root, name, wall); err != disk.OK {
			return err
		}
		above, _ := d.StatPath(disk.Root, path.Dir(name), true) // if it fails, so does Sync
		return d.Sync(above.Inode)
	}
	failed := withoutFaults(d, func() (err disk.Errno) {
		for _, name := range slices.Backward(slices.Sorted(maps.Keys(had))) {
			remove := d.Unlink
			if strings.HasSuffix(name, "/") {
				remove = d.Rmdir
			}
			if err = change(name, remove); err != disk.OK {
				return err
			}
		}
		for _, name := range slices.Sorted(maps.Keys(with)) {
			if strings.HasSuffix(name, "/") {
				err = change(name, d.Mkdir)
			} else {
				err = d.WriteFile(name, []byte(with[name]), wall)
			}
			if err != disk.OK {
				return err
			}
		}
		return disk.OK
	})
	if failed != disk.OK {
		return fmt.Errorf("replacing %s on the disk of %s: error %d", dataFolder, m.Name(), failed)
	}
	return nil
}
