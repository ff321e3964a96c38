// Command licenses prints the licences and notices of all that is linked into programs, for whoever passes them on:
//
//	go run ./packaging/licenses ./cmd/muster ./cmd/registry > build/licenses.txt
//
// They are found beside each package, and above it up to the root of its module.
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
)

func main() {
	if err := write(os.Stdout, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "licenses:", err)
		os.Exit(1)
	}
}

// linked is what the go command knows of a package.
type linked struct {
	Dir, Root string
	Standard  bool
	Module    *struct {
		Path, Version, Dir string
		Main               bool
	}
}

func write(to io.Writer, programs []string) error {
	command := exec.Command("go", append([]string{"list", "-deps", "-json=Dir,Root,Standard,Module"}, programs...)...)
	command.Stderr = os.Stderr
	out, err := command.Output()
	if err != nil {
		return fmt.Errorf("go list: %w", err)
	}
	texts := map[string]map[string]bool{} // by what they are of
	for decoder := json.NewDecoder(bytes.NewReader(out)); ; {
		var p linked
		if err := decoder.Decode(&p); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return fmt.Errorf("reading the answer of go list: %w", err)
		}
		of, root := "Go's standard library", p.Root
		if !p.Standard {
			if p.Module.Main {
				continue
			}
			of, root = fmt.Sprintf("%s %s", p.Module.Path, p.Module.Version), p.Module.Dir
		}
		if texts[of] == nil {
			texts[of] = map[string]bool{}
		}
		for folder := p.Dir; len(folder) >= len(root); folder = filepath.Dir(folder) {
			if err := find(folder, texts[of]); err != nil {
				return err
			}
		}
	}

	fmt.Fprintln(to, "What is linked into these programs, with its licences and notices. The source of each part is the Go module of its name and version.")
	for _, of := range slices.Sorted(maps.Keys(texts)) {
		if len(texts[of]) == 0 {
			return fmt.Errorf("%s has no licence", of)
		}
		fmt.Fprintf(to, "\n======== %s\n", of)
		for _, text := range slices.Sorted(maps.Keys(texts[of])) {
			fmt.Fprintf(to, "\n%s\n", text)
		}
	}
	return nil
}

// legal are the names of files that whoever passes a program on passes on, too.
var legal = regexp.MustCompile(`(?i)^((un)?licen[sc]e|copying|notice|patents)([-.].*)?$`)

// find adds the texts in a folder.
func find(folder string, texts map[string]bool) error {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if entry.IsDir() || !legal.MatchString(entry.Name()) || filepath.Ext(entry.Name()) == ".go" {
			continue
		}
		text, err := os.ReadFile(filepath.Join(folder, entry.Name()))
		if err != nil {
			return err
		}
		texts[string(bytes.TrimSpace(text))] = true
	}
	return nil
}
