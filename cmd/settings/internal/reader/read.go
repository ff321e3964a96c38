// Package reader decides which settings a file gives to a server, and sorts them into those that a run gets and those
// that it does not.
//
//	a file ──► processes ──► the calls that they make ──► the server's views ──► the value that wins
//
// Whatever it returns has only the names that a driver knows or nearly knows, and only values of safe settings that are
// numbers or known words. For all else it gives a line.
package reader

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"muster/cmd/settings/internal/deployment"
	"muster/cmd/settings/internal/value"
	"muster/internal/runner/system/source/settingsfile"
	"muster/model/text"
	"muster/registries"
	"muster/registries/known"
)

// Read reads the content of a file for a registry, whose Facts.SettingsFile must not be nil. Its errors name the file.
// It fails if the file seems to be that of another registry.
func Read(path string, content []byte, registry registries.Registry) (none settingsfile.File, _ error) {
	decoded, err := text.Decode(content)
	if err != nil {
		return none, fmt.Errorf("%s: %w", path, err)
	}
	r := newReader(path, string(decoded), registry)
	err = r.read()
	if !r.identified && r.own() == 0 {
		if likely := r.likelyRegistry(); likely.Name != "" {
			advice := "add --registry " + likely.Name
			if likely.Guest == nil {
				advice = "use muster live --registry " + likely.Name
			}
			return none, fmt.Errorf("%s looks like a file of %s, and not of %s; %s", path, likely.Name, r.name, advice)
		}
	}
	if err != nil {
		return none, fmt.Errorf("%s: %w", path, err)
	}
	r.file.Notes = r.notes.omissions()
	return r.file, nil
}

// reader reads one file for one registry.
type reader struct {
	content  string
	registry registries.Registry
	name     string
	rules    *registries.SettingsFile
	launch   registries.Launch

	kind  deployment.Kind
	file  settingsfile.File
	notes notes
	// undecided holds the safe settings that have no known value.
	undecided map[string]cause
	// identified is set if the file certainly starts the server.
	identified bool
	// recognized holds the names and prefixes that the driver knows, and misspelt counts those that it nearly knows.
	recognized map[string]bool
	misspelt   int
	// meanings holds the results of meant.
	meanings map[string]string
	// tails holds the tailOf each safe setting, once it is needed.
	tails []tail
}

func newReader(path, content string, registry registries.Registry) *reader {
	facts := registry.Facts()
	return &reader{
		content: content, registry: registry, name: facts.Name, rules: facts.SettingsFile,
		launch: facts.SettingsFile.Launch, recognized: map[string]bool{}, meanings: map[string]string{},
		undecided: map[string]cause{},
		file: settingsfile.File{
			Path: path, Safe: map[string]string{}, Undecided: map[string]settingsfile.Doubt{},
		},
	}
}

// own returns how many safe settings the file itself sets.
func (r *reader) own() int { return len(r.file.Safe) - len(r.file.OfImage) + len(r.file.Undecided) }

// likelyRegistry returns the registry whose file this is more likely to be, or the zero value.
func (r *reader) likelyRegistry() (likely registries.Facts) {
	const enough = 2 // servers share some names, such as name or debug
	best := len(r.recognized)
	for _, registry := range known.All() {
		facts := registry.Facts()
		if facts.SettingsFile == nil || strings.HasPrefix(r.name, facts.Name) || strings.HasPrefix(facts.Name, r.name) {
			continue
		}
		other := newReader(r.file.Path, r.content, registry)
		err := other.read()
		if other.identified {
			return facts
		}
		count := len(other.recognized)
		hasOnlyNames := other.kind == deployment.Native || other.kind == deployment.Variables
		sharesMany := hasOnlyNames && count >= best+enough && r.kind != deployment.Values
		convinces := sharesMany || len(other.file.Safe) > 0
		if err == nil && count > best && convinces {
			likely = facts
			best = count
		}
	}
	return likely
}

// maxProcesses limits the services and containers of a file.
const maxProcesses = 2000

// read fills r.file, apart from its notes.
func (r *reader) read() error {
	nameOf := func(key string) string {
		return r.rules.Interpret(registries.Given{Source: registries.FromFile, Name: key}).Name
	}
	server := deployment.Server{
		Syntaxes: r.rules.Syntaxes, Named: r.named, Mounts: r.launch.Mounts,
		Knows: func(key string) bool { return r.patternOf(nameOf(key)) != "" },
		Tunes: func(key string) bool { return r.isSafe(nameOf(key)) },
	}
	kind, processes, err := deployment.Parse(filepath.ToSlash(r.file.Path), r.content, server)
	if r.kind = kind; err != nil {
		return err
	}
	if len(processes) > maxProcesses {
		return fmt.Errorf("the file has %d containers or parts; the limit is %d", len(processes), maxProcesses)
	}
	var views []*view
	for _, p := range processes {
		views = append(views, r.viewsOf(p)...)
	}
	servers, others := r.choose(views)
	if len(servers) == 0 {
		return r.noServer(others)
	}
	r.identified = servers[0].evidence >= byName
	foreign := r.noteOthers(others, servers)
	if err := r.sortServers(servers); err != nil {
		return err
	}
	if err := r.checkComplete(servers, foreign); err != nil {
		return err
	}
	r.countMembers(servers)
	r.nameRelease(servers)
	return nil
}

// choose divides views into the server's and the others. Only the strongest kind of evidence in the file counts.
func (r *reader) choose(views []*view) (servers, others []*view) {
	strongest := assumed
	for _, v := range views {
		strongest = max(strongest, v.evidence)
	}
	servers = slices.DeleteFunc(slices.Clone(views), func(v *view) bool {
		isReplica := v.evidence == byName && r.serves(v) // such as one that is built from a checkout
		return v.evidence < strongest && !isReplica
	})
	keepOnly := func(wanted func(*view) bool) {
		if slices.ContainsFunc(servers, wanted) {
			servers = slices.DeleteFunc(servers, func(v *view) bool { return !wanted(v) })
		}
	}
	if r.launch.Agents {
		isClient := func(v *view) bool {
			isComplete := !v.process.Partial && len(v.gaps) == 0 && len(v.call.Words) > 0
			return isComplete && !r.serves(v)
		}
		servers = slices.DeleteFunc(servers, isClient)
		keepOnly(r.serves)
	}
	keepOnly(func(v *view) bool { return !r.seemsHelper(v) })
	keepOnly(func(v *view) bool { return v.process.Idle == "" })
	keepOnly(func(v *view) bool { return !v.process.Partial || len(r.traces(v)) > 0 })
	return servers, slices.DeleteFunc(views, func(v *view) bool { return slices.Contains(servers, v) })
}

// seemsHelper reports whether a container has nothing of a server but the image, and runs another program in it.
func (r *reader) seemsHelper(v *view) bool {
	isNamed := slices.ContainsFunc(v.process.Names, r.named)
	return r.runsOtherProgram(v.call) && !isNamed && !r.serves(v) && len(r.traces(v)) == 0
}

func (r *reader) serves(v *view) bool { return r.launch.Serves != nil && r.launch.Serves(v.values()) }

// noServer returns the error for a file in which nothing is the server.
func (r *reader) noServer(views []*view) error {
	for _, v := range views {
		if r.launch.Agents && v.evidence >= byName {
			r.identified = true
			return fmt.Errorf("line %d: this agent of %s is a client, and the file starts no server; name the "+
				"servers' file", v.process.Line, r.name)
		}
	}
	for _, v := range views {
		found := r.traces(v)
		if len(found) == 0 {
			continue
		}
		why := "no image, program or name says that it belongs to a server of " + r.name
		switch {
		case v.process.Auxiliary:
			why = "in a job or another part that muster does not take for a server of " + r.name
		case r.doesOtherJob(v.call):
			why = "the entry point or command there does not start " + r.name + ", as far as muster can tell"
		}
		return fmt.Errorf("line %d has %s, but %s; copy the server's settings to a file of their own",
			found[0].line, found[0].name, why)
	}
	return fmt.Errorf("this is %s that starts no server of %s; name the file that does, or the server's own, "+
		"such as %s", r.kind, r.name, r.rules.Usual)
}

// checkComplete fails if the run would have the server's defaults only because the settings are out of reach. foreign
// holds the settings of what is not the server.
func (r *reader) checkComplete(servers []*view, foreign []mention) error {
	var gaps []gap
	hasSettings := false
	for _, v := range servers {
		gaps = append(gaps, v.gaps...)
		for _, line := range v.unreadMounts {
			r.notes.addLine(unreadMount, line)
		}
		for _, line := range v.asides {
			r.notes.addLine(elsewhere, line)
		}
		hasSettings = hasSettings || len(v.settings) > 0
	}
	for _, g := range gaps {
		r.notes.addLine(g.note(), g.line)
	}
	if r.kind == deployment.Values {
		r.notes.add("they may become settings, but muster renders no template; to include them, name the output of "+
			"helm template", "the chart's own defaults, and the keys that muster does not know")
	}
	startsNothing := r.kind == deployment.Native || r.kind == deployment.Variables
	hasOnlyComments := startsNothing && !hasSettings
	isPartial := servers[0].process.Partial
	isUnrelated := !r.identified && len(r.recognized)+r.misspelt == 0
	switch {
	case r.own() > 0:
	case len(gaps) > 0:
		byCause := func(a, b gap) int { return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.line, b.line)) }
		return slices.MinFunc(gaps, byCause).refusal(r.name)
	case isPartial && len(foreign) > 0:
		return fmt.Errorf("line %d has %s, but in a part that may not be the server's; name the output of helm "+
			"template, or copy the setting to cluster.settings", foreign[0].line, foreign[0].name)
	case isUnrelated && r.kind == deployment.Values && r.isAboutServer():
		r.identified = true
	case isUnrelated && r.kind == deployment.Values && deployment.IsNamedValues(r.file.Path):
	case isUnrelated && !hasOnlyComments:
		return fmt.Errorf("muster takes this for %s, and it has no setting of %s; name the file that the server "+
			"reads, such as %s, or the file that starts it", r.kind, r.name, r.rules.Usual)
	}
	return nil
}

// isAboutServer reports whether the server's name is in the file's name or text.
func (r *reader) isAboutServer() bool {
	all := value.Words(filepath.Base(r.file.Path) + " " + r.content)
	return slices.Contains(all, r.launch.Names[0])
}

// countMembers takes the size of the cluster from the server's settings, or else from the file's replicas.
func (r *reader) countMembers(servers []*view) {
	if r.rules.Members != nil {
		r.file.Members = r.rules.Members(servers[0].values())
	}
	if r.file.Members > 0 {
		return
	}
	counted := map[*deployment.Process]bool{} // a script may start the server in several ways
	for _, v := range servers {
		if v.process.Replicas == 0 {
			r.file.Members = 0
			return
		}
		if !counted[v.process] {
			r.file.Members += v.process.Replicas
		}
		counted[v.process] = true
	}
}
