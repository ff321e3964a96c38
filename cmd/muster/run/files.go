package run

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"muster/model/text"
)

// file is a file that a machine has before its program starts.
type file struct {
	path    string
	content []byte
}

const (
	// maxFileBytes limits one file. Simulated disks are held in memory.
	maxFileBytes = 256 << 20
	// templateSuffix marks a file in whose content {n}, {ip} and {ip:N} are replaced.
	templateSuffix = ".tmpl"
)

// addFiles reads what one --file, of the form [MACHINES:]PATH=SOURCE, puts on each machine.
func addFiles(flag string, machines []machine) error {
	target, source, _ := strings.Cut(flag, "=")
	var chosen []string
	if names, rest, found := strings.Cut(target, ":/"); found && !path.IsAbs(target) {
		target = "/" + rest
		for name := range strings.SplitSeq(names, ",") {
			one, err := findMachine(name, machines)
			if err != nil {
				return err
			}
			chosen = append(chosen, one)
		}
	}
	if source == "" || !path.IsAbs(target) {
		return errors.New("must have the form [MACHINES:]PATH=SOURCE with an absolute PATH on the machines, " +
			"such as /etc/shop.toml=shop.toml")
	}
	for i, m := range machines {
		if chosen != nil && !slices.Contains(chosen, m.name) {
			continue
		}
		files, err := readFiles(target, source, i+1, len(machines))
		if err != nil {
			return err
		}
		machines[i].files = append(m.files, files...)
	}
	return nil
}

// readFiles reads a file or a folder for the machine with the given number.
func readFiles(target, source string, number, machines int) ([]file, error) {
	names, err := expand([]string{target, source}, number, machines)
	if err != nil {
		return nil, err
	}
	target, source = names[0], names[1]
	if info, err := os.Stat(source); err == nil && info.IsDir() {
		return readFolder(target, source)
	}
	content, err := text.ReadAtMost(source, maxFileBytes)
	if err != nil || !strings.HasSuffix(source, templateSuffix) {
		return []file{{target, content}}, err
	}
	lines, err := expand(strings.Split(string(content), "\n"), number, machines) // an error then quotes one line
	return []file{{target, []byte(strings.Join(lines, "\n"))}}, err
}

// readFolder reads all files below source, in the order of their names.
func readFolder(target, source string) (files []file, err error) {
	err = fs.WalkDir(os.DirFS(source), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		from := filepath.Join(source, name)
		if info, err := os.Stat(from); err == nil && !info.Mode().IsRegular() {
			return fmt.Errorf("%s must be a regular file, or a link to one", from)
		}
		content, err := text.ReadAtMost(from, maxFileBytes)
		files = append(files, file{path.Join(target, name), content})
		return err
	})
	if err == nil && len(files) == 0 {
		err = fmt.Errorf("the folder %s has no files", source)
	}
	return files, err
}
