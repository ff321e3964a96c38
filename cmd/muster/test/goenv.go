package test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"

	"muster/model/gocommand"
	"muster/sim/guest"
)

// ReadGoEnv asks the go command what it builds for, and returns the flags of GOFLAGS, also those of go env -w.
func (c *Command) ReadGoEnv(ctx context.Context) (flags []string, _ error) {
	var env struct {
		GOFLAGS, GOARCH, GOHOSTARCH string
		Cgo                         string `json:"CGO_ENABLED"`
	}
	// GOFLAGS applies to go env too, and may hold -u for go get, or a stray -w of -ldflags.
	output, err := goOutput(ctx, "env", "-u=false", "-w=false", "-json",
		"GOFLAGS", "GOARCH", "GOHOSTARCH", "CGO_ENABLED")
	if err == nil {
		err = json.Unmarshal(output, &env)
	}
	if err == nil && env.GOFLAGS != "" {
		_, err = goOutput(ctx, "version") // unlike go env, it rejects a flag that no go command has
	}
	if err != nil {
		return nil, err
	}
	c.GoTest.Processor, c.GoTest.Cgo = env.GOARCH, env.Cgo == "1"
	// Machines have 64-bit, little-endian words, whichever files are built for them.
	if !slices.Contains([]string{env.GOHOSTARCH, "amd64", "arm64"}, env.GOARCH) {
		c.GoTest.Processor, c.Ignored = env.GOHOSTARCH, append(c.Ignored, "GOARCH="+env.GOARCH)
	}
	if flags, err = fields(env.GOFLAGS); err != nil {
		return nil, fmt.Errorf("in GOFLAGS: %w", err)
	}
	return flags, nil
}

func goOutput(ctx context.Context, arguments ...string) ([]byte, error) {
	output, err := gocommand.New(ctx, "", nil, arguments...).Output()
	if errors.Is(err, exec.ErrNotFound) {
		return nil, errors.New("cannot build the tests: the go command is not in PATH")
	}
	if failed, is := errors.AsType[*exec.ExitError](err); is && len(failed.Stderr) > 0 {
		return nil, errors.New(string(bytes.TrimSpace(failed.Stderr)))
	}
	return output, err
}

// fields splits a list of arguments.
func fields(list string) ([]string, error) {
	all := gocommand.Field.FindAllString(list, -1)
	for i, word := range all {
		if quote := word[:1]; quote == "'" || quote == `"` {
			if len(word) < 2 || !strings.HasSuffix(word, quote) {
				return nil, fmt.Errorf("the quote at the start of %s must be closed", word)
			}
			all[i] = word[1 : len(word)-1]
		}
	}
	return all, nil
}

// SetVariables takes the -X arguments from the values of -ldflags.
func (c *Command) SetVariables(linkerFlags []string) error {
	for _, value := range linkerFlags {
		var v guest.Variables
		if value = strings.TrimSpace(value); value != "" && value[0] != '-' {
			var found bool
			if v.Pattern, value, found = strings.Cut(value, "="); !found {
				return fmt.Errorf("-ldflags must be flags, or PATTERN=FLAGS; got %q", v.Pattern)
			}
		}
		arguments, err := fields(value)
		if err != nil {
			return fmt.Errorf("-ldflags: %w", err)
		}
		for i, argument := range arguments {
			switch name, definition, joined := strings.Cut(argument, "="); {
			case name != "-X" && name != "--X":
			case joined:
				v.Definitions = append(v.Definitions, definition)
			case i+1 < len(arguments):
				v.Definitions = append(v.Definitions, arguments[i+1])
			}
		}
		if len(v.Definitions)+len(c.GoTest.Variables) > 0 { // even without any, it replaces the earlier flags
			c.GoTest.Variables = append(c.GoTest.Variables, v)
		}
	}
	return nil
}

// ImportPaths returns a value of -coverpkg with import paths in place of relative patterns, such as ./internal/....
func ImportPaths(list string) string {
	patterns := strings.Split(list, ",")
	for i, pattern := range patterns {
		if !strings.HasPrefix(pattern, ".") || pattern == "./..." { // that one means the user's own modules
			continue
		}
		command := gocommand.New(context.Background(), "", []string{gocommand.NoFlags},
			"list", "-e", "-find", "-f", "{{if not .Error}}{{.ImportPath}}{{end}}", pattern)
		if paths, _ := gocommand.Output(command); paths != "" { // otherwise it is checked as it was given
			patterns[i] = strings.Join(strings.Fields(paths), ",")
		}
	}
	return strings.Join(patterns, ",")
}
