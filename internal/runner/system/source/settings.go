package source

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os/exec"
	"slices"
	"sync"
	"time"

	"muster/internal/runner/programs"
	"muster/internal/runner/system"
	"muster/internal/runner/system/source/settingsfile"
	"muster/model/text"
	"muster/registries"
	"muster/registries/known"
	"muster/registries/nacos"
)

// readSettings reads a file with a server's settings.
func readSettings(server system.Server, path string) (none system.SettingsFile, _ error) {
	owner := cmp.Or[registries.Registry](server.Driver, nacos.Registry{}).Facts()
	if owner.SettingsFile == nil {
		return none, fmt.Errorf("muster cannot read the files of %s; write its settings in cluster.settings",
			owner.Name)
	}
	content, err := loadSettings(path)
	if err != nil {
		return none, err
	}
	file, err := parseSettings(owner.Name, path, content)
	if err != nil {
		return none, err
	}
	if _, err := server.Settings.Assess(registries.Tuning{Settings: file.Safe}); err != nil {
		return none, fmt.Errorf("%s: %w", path, err)
	}
	return system.SettingsFile{
		Safe: file.Safe, OfImage: file.OfImage, Summary: file.Summary,
		Undecided: slices.Sorted(maps.Keys(file.Undecided)), Refusal: file.Refusal,
		Release: file.Release, ReleaseDoubt: file.ReleaseDoubt, Image: file.Image, Remedy: remedy(owner, file.Release),
	}, nil
}

// remedy returns SettingsFile.Remedy for a whole or partial release of a registry.
func remedy(registry registries.Facts, release string) string {
	if release == "" {
		return ""
	}
	if _, version, err := known.Find(registry.Name + "@" + release); err == nil {
		return fmt.Sprintf("; to run %s, use --registry %s@%[1]s", version, registry.Name)
	}
	if _, _, err := known.Find(registry.Name + "@" + release + ".999"); err == nil { // its last patch is unknown
		return fmt.Sprintf("; to run %s, name its patch, as in --registry %s@%[1]s.N", release, registry.Name)
	}
	return ", and has no flag for that release"
}

// maxSettingsSize limits a file of settings, in bytes.
const maxSettingsSize = 1 << 20

// loadSettings returns the bytes of a file of settings.
func loadSettings(path string) ([]byte, error) {
	file, err := text.Open(path, maxSettingsSize)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	if info, err := file.Stat(); err == nil && info.IsDir() {
		return nil, fmt.Errorf("%s is a folder; name the file that has the server's timing", path)
	}
	raw, err := io.ReadAll(io.LimitReader(file, maxSettingsSize+1)) // a pipe has no size
	if len(raw) > maxSettingsSize {
		return nil, fmt.Errorf("%s: the file is too large; the limit is %d MiB", path, maxSettingsSize>>20)
	}
	return raw, err
}

// settingsProgram builds cmd/settings, and returns its path.
var settingsProgram = sync.OnceValues(func() (string, error) { return programs.Tool(context.Background(), "settings") })

// parseSettings has cmd/settings read the content of a registry's file.
func parseSettings(registry, path string, content []byte) (settingsfile.File, error) {
	var result struct {
		File  settingsfile.File
		Error string
	}
	program, err := settingsProgram()
	if err != nil {
		return result.File, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	command := exec.CommandContext(ctx, program, registry, path)
	command.Stdin = bytes.NewReader(content)
	output, err := command.Output()
	if err := cmp.Or(err, json.Unmarshal(output, &result)); err != nil {
		return result.File, fmt.Errorf("reading %s: %w", path, err)
	}
	if result.Error != "" {
		return result.File, errors.New(result.Error)
	}
	return result.File, nil
}
