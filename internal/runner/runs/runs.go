// Package runs names run folders, and finds the ones that a user means.
package runs

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/model/run"
)

// ScenarioExtension ends the scenario files that muster writes. Scenario names contain no dot, so the two cannot clash.
const ScenarioExtension = ".json"

// Folder returns the run folder OUT/WORDS-seedN, without empty words. The first word is the scenario's name. The other
// words keep a variant from overwriting the ordinary run.
func Folder(out string, seed uint64, words ...string) run.Folder {
	return run.Folder(filepath.Join(out, fmt.Sprintf("%s-seed%d", Name(words...), seed)))
}

// Name joins the words that are not empty with hyphens.
func Name(words ...string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(words), func(word string) bool { return word == "" }), "-")
}

// Word replaces the characters that are unsafe in a folder name with hyphens.
func Word(text string) string {
	return strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '.' || r == '_' {
			return r
		}
		return '-'
	}, text)
}

// Seconds formats a true time in seconds, as reports and traces do.
func Seconds(at time.Duration) string { return strconv.FormatFloat(float64(at)/1e9, 'f', -1, 64) + "s" }

// Find returns the distinct run folders at or below paths. The error lists the paths that hold none; the folders of the
// other paths are still returned.
func Find(paths []string) ([]run.Folder, error) {
	var folders []run.Folder
	var missing []error
	seen := map[run.Folder]bool{}
	for _, path := range paths {
		if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
			missing = append(missing, fmt.Errorf("no run folder at %s", path))
			continue
		}
		found, err := run.Find(filepath.Clean(path))
		if err != nil {
			missing = append(missing, err)
			continue
		}
		for _, folder := range found {
			if !seen[folder] {
				folders = append(folders, folder)
			}
			seen[folder] = true
		}
	}
	return folders, errors.Join(missing...)
}

// Incomplete returns an error for each folder at or below paths that has a history, but has lost its run.json.
func Incomplete(paths []string) error {
	var all []error
	for _, path := range paths {
		_ = filepath.WalkDir(path, func(at string, entry fs.DirEntry, err error) error { // Find reports the errors
			if err != nil || entry.Name() != run.HistoryFile && entry.Name() != run.CompressedHistoryFile {
				return nil
			}
			folder := run.Folder(filepath.Dir(at))
			if _, err := os.Lstat(folder.Path(run.RunFile)); errors.Is(err, fs.ErrNotExist) {
				all = append(all, fmt.Errorf("%s is not a whole run folder: it has a history, but no %s; "+
					"restore that file, or delete the folder", folder, run.RunFile))
			}
			return nil
		})
	}
	return errors.Join(all...)
}

// Read reads the run in a folder. If there is none, the error describes what is at that path.
func Read(folder run.Folder) (run.Run, error) {
	r, err := folder.ReadRun()
	if err == nil {
		return r, nil
	}
	if info, err := os.Stat(string(folder)); errors.Is(err, fs.ErrNotExist) {
		return run.Run{}, errors.New("the folder does not exist")
	} else if err == nil && !info.IsDir() {
		path := string(folder)
		for _, near := range []string{filepath.Dir(path), strings.TrimSuffix(path, ScenarioExtension)} {
			if _, err := run.Folder(near).ReadRun(); err == nil {
				return run.Run{}, fmt.Errorf("this is a file; give a run folder, such as %s", near)
			}
		}
		return run.Run{}, errors.New("this is a file; give a run folder")
	}
	if nested := NotAParent(folder); nested != nil && errors.Is(err, fs.ErrNotExist) {
		return run.Run{}, nested
	}
	if errors.Is(err, fs.ErrNotExist) {
		return run.Run{}, fmt.Errorf("this is not a run folder: %w", err)
	}
	return run.Run{}, err
}

// NotAParent returns an error that suggests a run if folder contains run folders.
func NotAParent(folder run.Folder) error {
	for _, below := range []string{"*/", "*/*/"} { // a search has a folder of its own
		if files, _ := fs.Glob(os.DirFS(string(folder)), below+run.RunFile); len(files) > 0 {
			return fmt.Errorf("this is a folder of runs; give one of them, such as %s",
				filepath.Dir(folder.Path(files[0])))
		}
	}
	return nil
}

// NotFromTest returns an error for the run of a Go test, whose clients and checks exist only in that test.
func NotFromTest(r run.Run) error {
	if r.Options[run.OptionTest] == "" {
		return nil
	}
	return fmt.Errorf("the run belongs to a Go test; to judge, vary and shrink it, run this in its module: %s",
		r.Replay)
}

// SameFolder reports whether two paths name the same existing folder.
func SameFolder(one, other run.Folder) bool {
	first, err := os.Stat(string(one))
	if err != nil {
		return false
	}
	second, err := os.Stat(string(other))
	return err == nil && os.SameFile(first, second)
}
