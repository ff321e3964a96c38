// Command licenses prints the licences and notices of everything linked into the given programs:
//
//	go run ./packaging/licenses ./cmd/muster ./cmd/registry > build/licenses.txt
//
// It searches each package's folder and its parents, up to the module root.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"muster/model/gocommand"
)

func main() {
	if err := write(os.Stdout, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "licenses:", err)
		os.Exit(1)
	}
}

// linked is a package as reported by go list.
type linked struct {
	Dir, Root string
	Standard  bool
	Module    *struct {
		Path, Version, Dir string
		Main               bool
	}
}

func write(to io.Writer, programs []string) error {
	out, err := gocommand.Output(gocommand.New(context.Background(), "", nil,
		append([]string{"list", "-deps", "-json=Dir,Root,Standard,Module"}, programs...)...))
	if err != nil {
		return err
	}
	texts := map[string]map[string]bool{} // by module
	for decoder := json.NewDecoder(strings.NewReader(out)); ; {
		var p linked
		if err := decoder.Decode(&p); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return fmt.Errorf("parsing the output of go list: %w", err)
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

	fmt.Fprintln(to, "These programs contain the following parts, under these licences and notices.\n"+
		"The source of each part is the Go module of that name and version.")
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

// legal matches the names of files that must be distributed with a program.
var legal = regexp.MustCompile(`(?i)^((un)?licen[sc]e|copying|notice|patents)([-.].*)?$`)

// find adds the licences and notices in a folder to texts.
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
