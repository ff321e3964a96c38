package systemfile

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"muster/model/document"
	"muster/model/text"
	"muster/registries"
)

// Limits of a system file.
const (
	// maxEntries limits each list and map.
	maxEntries = 200
	// maxText limits a template and its result, in bytes.
	maxText = 1 << 20
)

// nameForm keeps a name safe in paths and on command lines.
var nameForm = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9._-]{0,39}$`)

// check records in d what is wrong with the settings, and reads the templates.
func (f *File) check(d *document.Document) {
	if max(len(f.Executable), len(f.Ports), len(f.Arguments), len(f.Environment), len(f.Files), len(f.Tolerances),
		len(f.Promises.Except), len(f.Ranges)) > maxEntries {
		d.Errorf("", "a list or map may have at most %d entries", maxEntries)
		return
	}
	if !nameForm.MatchString(f.Name) {
		d.Errorf("name", "must be a letter and up to 39 more letters, digits, dots, hyphens or underscores, got %q",
			f.Name)
	}
	for i, port := range f.Ports {
		if port < 1 || port > 65535 || slices.Contains(f.Ports[:i], port) {
			d.Errorf(fmt.Sprintf("ports[%d]", i), "must be 1 to 65535 and differ from the other ports, got %d", port)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(f.Environment)) {
		if name == "" || strings.ContainsAny(name, "=\x00") {
			d.Errorf("environment", "%q is not the name of a variable; write NAME: value", name)
		}
	}
	checkTime(d, "start_interval", f.StartInterval, time.Minute)
	checkTime(d, "startup", f.Startup, longestLease)
	f.checkPrograms(d)
	f.checkLog(d)
	f.checkAvoid(d)
	f.checkPromises(d)
	f.readTemplates(d)
	f.tryTemplates(d)
}

func (f *File) checkPrograms(d *document.Document) {
	if _, err := os.Stat(f.Server); err != nil && filepath.IsAbs(f.Server) && !f.Node {
		d.Errorf("server", "%s does not exist; a folder is relative to the system file", f.Server)
	}
	if info, err := os.Stat(f.Adapter); f.Adapter != "" && (err != nil || !info.IsDir()) {
		d.Errorf("adapter", "must be the folder of a Go package, relative to the system file; %s is not a folder",
			f.Adapter)
	}
}

func (f *File) checkLog(d *document.Document) {
	for _, pattern := range [][2]string{{"log.leader", f.Log.Leader}, {"log.follower", f.Log.Follower}} {
		if compiled, err := regexp.Compile(pattern[1]); err != nil {
			d.Errorf(pattern[0], "%w", err)
		} else if pattern[1] != "" && compiled.MatchString("") {
			d.Errorf(pattern[0], "must match only the lines that announce this role, but matches an empty line")
		}
	}
	switch needsPattern := f.Adapter != "" && f.StartsNodes(); {
	case f.Promises.Leader && f.Log.Leader == "" && needsPattern:
		d.Errorf("promises.leader", "needs log.leader: a regular expression for the line that a new leader logs")
	case !f.Promises.Leader && f.Log != Log{}:
		d.Errorf("log", "needs promises.leader: true")
	}
}

func (f *File) readTemplates(d *document.Document) {
	f.Templates = map[string]string{}
	for _, onNode := range slices.Sorted(maps.Keys(f.Files)) {
		if inside := strings.TrimPrefix(onNode, "/"); path.Clean(onNode) != onNode || inside == "." ||
			!filepath.IsLocal(inside) {
			d.Errorf("files."+onNode, "must be a plain path on the node, such as /etc/server.conf")
			continue
		}
		content, err := text.ReadAtMost(f.beside(f.Files[onNode]), maxText)
		if err != nil {
			d.Errorf("files."+onNode, "must name a template, relative to the system file: %w", err)
		}
		f.Templates[onNode] = string(content)
	}
}

func (f *File) tryTemplates(d *document.Document) {
	read, err := f.expandUsual(nil)
	if invalid, ok := errors.AsType[*templateError](err); ok {
		d.Errorf(invalid.key, "%w; %s", invalid.err, templateHint)
	} else if err == nil {
		f.checkRanges(d, read)
	}
}

// expandUsual expands the templates for each node of a usual cluster, and returns the settings that they read.
func (f *File) expandUsual(settings map[string]string) (read map[string]bool, _ error) {
	v := values{Data: "/data", settings: settings, read: map[string]bool{}}
	members := make([]registries.Member, 3)
	for i := range members {
		members[i] = registries.Member{
			Name: fmt.Sprintf("n%d", i+1), Host: fmt.Sprintf("10.0.0.%d", i+1), Ports: f.ports(),
		}
	}
	for self := range members {
		if _, err := f.command(v, "server", members, self); err != nil {
			return nil, err
		}
	}
	return v.read, nil
}
