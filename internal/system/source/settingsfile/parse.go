// Package settingsfile reads an operator's settings file, and sorts its settings into those that a run gets and those
// that it does not.
//
// The file may be a production system's. So no server ever sees it: only the settings that a driver declares safe are
// passed on, and only with plain values. No other value is returned, or quoted in an error.
package settingsfile

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"muster/internal/harness/programs"
	"muster/model/document"
	"muster/model/text"
	"muster/registries"
)

// maxSize limits a file, in bytes.
const maxSize = 1 << 20

// load returns the text of a file.
func load(path string) (string, error) {
	file, err := text.Open(path, maxSize)
	if err != nil {
		return "", err
	}
	defer file.Close()
	if info, err := file.Stat(); err == nil && info.IsDir() {
		return "", fmt.Errorf("%s is a folder; name the file that has the server's timing", path)
	}
	raw, err := io.ReadAll(io.LimitReader(file, maxSize+1)) // a pipe has no size
	if err != nil {
		return "", err
	}
	if len(raw) > maxSize {
		return "", fmt.Errorf("%s: the file is too large; the limit is %d MiB", path, maxSize>>20)
	}
	decoded, err := text.Decode(raw)
	if err != nil { // comments are often in Latin-1 or GBK, and all that is passed on is ASCII
		decoded, err = text.Decode(bytes.ToValidUTF8(raw, []byte("?")))
	}
	if err != nil {
		return "", fmt.Errorf("%s: %w", path, err)
	}
	return string(decoded), nil
}

// sign holds what a syntax is recognized by: a file's extension, or else its first line that is no comment.
type sign struct {
	extensions []string
	start      *regexp.Regexp
}

var signs = map[registries.Syntax]sign{
	registries.Properties:  {[]string{".properties", ".cfg"}, regexp.MustCompile(`^[\w.-]+\s*=`)},
	registries.Environment: {[]string{".env"}, regexp.MustCompile(`^(export\s+)?[A-Z]\w*=`)},
	registries.YAML:        {[]string{".yaml", ".yml"}, regexp.MustCompile(`^(---|[\w.-]+:(\s|$))`)},
	registries.JSON:        {[]string{".json"}, regexp.MustCompile(`^\{`)},
	registries.HCL:         {extensions: []string{".hcl"}},
}

var firstStatement = regexp.MustCompile(`(?m)^[ \t]*([^\s#!/].*)`)

// syntaxOf returns which of a server's syntaxes a file has.
func syntaxOf(path, content string, syntaxes []registries.Syntax) registries.Syntax {
	for _, syntax := range syntaxes {
		if slices.Contains(signs[syntax].extensions, strings.ToLower(filepath.Ext(path))) {
			return syntax
		}
	}
	first := strings.TrimSpace(firstStatement.FindString(content))
	for _, syntax := range syntaxes {
		if start := signs[syntax].start; start != nil && start.MatchString(first) {
			return syntax
		}
	}
	return syntaxes[0]
}

// parse returns the settings of each document of a text.
func parse(syntax registries.Syntax, content string) ([][]document.Leaf, error) {
	if syntax != registries.YAML && syntax != registries.JSON {
		return parseOutside(syntax, content)
	}
	d, err := document.Parse("."+string(syntax), []byte(content))
	if errors.Is(err, document.ErrEmpty) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	documents, ok := d.Leaves()
	if !ok {
		return nil, fmt.Errorf("the file must be an object of settings in %s", syntax)
	}
	return documents, nil
}

// parser builds cmd/settings, and returns its path.
var parser = sync.OnceValues(func() (string, error) { return programs.Tool(context.Background(), "settings") })

// parseOutside is parse for the syntaxes of cmd/settings.
func parseOutside(syntax registries.Syntax, content string) ([][]document.Leaf, error) {
	program, err := parser()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	command := exec.CommandContext(ctx, program, string(syntax))
	command.Stdin = strings.NewReader(content)
	output, err := command.Output()
	var result struct {
		Documents [][]document.Leaf
		Invalid   bool
		Line      int
	}
	if err := cmp.Or(err, json.Unmarshal(output, &result)); err != nil {
		return nil, fmt.Errorf("parsing it as %s: %w", syntax, err)
	}
	if !result.Invalid {
		return result.Documents, nil
	}
	err = fmt.Errorf("this is not valid %s syntax; check the quotes and brackets (muster does not show the text, "+
		"which may hold a secret)", syntax)
	if result.Line > 0 {
		err = fmt.Errorf("line %d: %w", min(result.Line, strings.Count(strings.TrimSpace(content), "\n")+1), err)
	}
	return nil, err
}
