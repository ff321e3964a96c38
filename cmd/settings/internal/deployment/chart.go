package deployment

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"muster/cmd/settings/internal/native"
	"muster/cmd/settings/internal/value"
	"muster/model/document"
	"muster/model/spelling"
)

// Charts have no schema, but follow conventions. These match keys in lower case, without separators.
var (
	variablesKey = regexp.MustCompile(`env(s|vars?|ironment|ironmentvariables)?$`)
	argumentsKey = regexp.MustCompile(`(args|arguments|flags)$`)
	javaKey      = regexp.MustCompile(`^(extra)?(jvm|java)(flags|opts?|options|args)$`)
	textKey      = regexp.MustCompile(`^(extra|local|custom)?config(uration)?$`)
	elsewhereKey = regexp.MustCompile(`envfrom$|envvars(cm|secret)$|^(existing|configuration)configmap$`)
	replicasKey  = regexp.MustCompile(`^(replicas|replicacount|size)$`)
	// ownKey leads to a part that still describes the main container.
	ownKey = regexp.MustCompile(`^(server|container|main|statefulset|deployment|controller|spec|pod|podtemplate|` +
		`template|local|values|valuesobject|helm|source|global|config|merge)$`)
	// chartKey is found in no file of a server. commonKey is one of charts that such a file may have too.
	chartKey = regexp.MustCompile(`^(replicas|replicacount|(full)?nameoverride|nodeselector|tolerations|` +
		`storageclass|podtemplate|extra(env.*|args|flags|config))$`)
	commonKey = regexp.MustCompile(`^(image|persistence|affinity|env|args)$`)
	// freeKey leads to keys that users choose.
	freeKey = regexp.MustCompile(`^(spring|management|info|node_meta)$`)
)

// hasChartKey reports whether a value has a key in its first levels that the server's own file would not have there.
func (s Server) hasChartKey(n document.Node) bool {
	isOfSpring := n.Get("spring", "application").Exists() // an application has any keys of its own
	return slices.ContainsFunc(native.Leaves("", n), func(leaf native.Leaf) bool {
		keys := strings.Split(leaf.Key, ".")
		has := func(wanted *regexp.Regexp) bool {
			return slices.ContainsFunc(keys[:min(len(keys), 3)], func(key string) bool {
				return wanted.MatchString(spelling.Letters(key))
			})
		}
		isKnown := s.Knows(leaf.Key) && !ownKey.MatchString(keys[0])
		switch {
		case freeKey.MatchString(keys[0]):
			return false
		case isKnown, isOfSpring && len(keys) > 1:
			return has(chartKey)
		}
		return has(chartKey) || has(commonKey)
	})
}

// values collects the processes of one document.
type values struct {
	server Server
	// kind is that of a resource of Kubernetes, or "".
	kind      string
	processes []Process
}

// chart returns the processes of a chart's values. The main one is the part that is named after the server. Without
// such a part it is the whole document, if that mayBeServer.
func chart(root document.Node, server Server, mayBeServer bool) []Process {
	v := &values{server: server, kind: root.Get("kind").Text}
	isOnlyCandidate := mayBeServer && !v.hasServerPart(root, true)
	v.add(root, isOnlyCandidate || server.Named(imageOf(root)))
	return v.processes
}

func (v *values) isServerPart(n document.Node) bool {
	isExternal := strings.HasPrefix(n.Key, "external")
	return n.IsObject && v.server.Named(n.Key) && !isExternal && n.Get("enabled").Text != "false"
}

// hasServerPart reports whether a value has a part that starts the server. A name such as consulNode does not show
// that alone, but that of a subchart does.
func (v *values) hasServerPart(n document.Node, isRoot bool) bool {
	return slices.ContainsFunc(n.Children, func(child document.Node) bool {
		if v.isServerPart(child) {
			isSubchart := isRoot && child.Key == strings.ToLower(child.Key)
			return isSubchart || describesContainer(child) || v.server.hasChartKey(child) || v.server.isTunedBy(child)
		}
		isProgramsFile := child.Key == "config" // a part of that is a section, and no container
		return !isProgramsFile && v.hasServerPart(child, false)
	})
}

func imageOf(n document.Node) string {
	image := n.Get("image")
	return cmp.Or(image.Text, image.Get("repository").Text, image.Get("name").Text)
}

// add adds the process that a part describes.
func (v *values) add(part document.Node, isMain bool) {
	p := Process{Line: part.Line, Names: []string{part.Key}, Partial: true, Auxiliary: !isMain, InKubernetes: true}
	p.Names = append(p.Names, part.Get("kind").Text)
	p.InContainer = true
	v.fill(&p, "", part)
	v.processes = append(v.processes, p)
}

// fill adds the members of an object to a process. prefix is the object's path.
func (v *values) fill(p *Process, prefix string, object document.Node) {
	p.Image = cmp.Or(p.Image, imageOf(object))
	p.Tag = cmp.Or(p.Tag, object.Get("image", "tag").Text, object.Get("imageTag").Text)
	if v.server.Named(object.Get("kind").Text) {
		p.Tag = cmp.Or(p.Tag, object.Get("spec", "version").Text)
	}
	command := wordsOf(object.Get("command"), p.substitute)
	p.OwnStart = p.OwnStart || len(command) > 0
	p.Command = append(command, p.Command...)
	for _, n := range object.Children {
		key, isEmpty := spelling.Letters(n.Key), len(entries(n)) == 0
		isOwn := ownKey.MatchString(key) || v.isServerPart(n)
		switch {
		case isEmpty, key == "command", key == "image", strings.HasSuffix(key, "probe"):
		case v.isServerPart(n) && p.Auxiliary:
			v.add(n, true)
		case elsewhereKey.MatchString(key):
			p.Unseen = append(p.Unseen, n.Line)
		case variablesKey.MatchString(key) && n.Text == "":
			p.addVariables(n)
		case javaKey.MatchString(key):
			for _, option := range wordsOf(n, p.substitute) {
				p.Variables = append(p.Variables, Variable{JavaOptions, option})
			}
		case argumentsKey.MatchString(key):
			p.addArguments(n)
		case textKey.MatchString(key) && n.Text != "":
			target := v.server.Mounts[v.kind+" "+prefix+n.Key]
			isExtra := !strings.HasPrefix(key, "config")
			p.Files = append(p.Files, File{Path: target, Text: value.Of(n), Unplaced: target == "", IsExtra: isExtra})
		case replicasKey.MatchString(key) && !strings.Contains(prefix, "persistence") && p.Replicas == 0:
			p.Replicas, _ = strconv.Atoi(n.Text) // 0 if it is not a number
		case n.IsObject && !isOwn && describesContainer(n):
			v.add(n, false)
		case n.IsObject:
			v.fill(p, prefix+n.Key+".", n)
		case n.IsList && slices.ContainsFunc(n.Children, describesContainer):
			for _, container := range n.Children {
				v.add(container, v.server.Named(container.Get("name").Text))
			}
		default:
			p.Keys = append(p.Keys, native.Leaves(prefix+n.Key, n)...)
		}
	}
}

// JavaOptions is the name of the variables that hold a chart's options for Java. No real variable can have it.
const JavaOptions = "=java"

// describesContainer reports whether an object has its own image, variables, arguments or file.
func describesContainer(object document.Node) bool {
	return slices.ContainsFunc(object.Children, func(n document.Node) bool {
		key := spelling.Letters(n.Key)
		isText := textKey.MatchString(key) && n.Text != ""
		return isText || key == "image" || variablesKey.MatchString(key) || argumentsKey.MatchString(key)
	})
}

// addVariables adds a list as in a container, a list of NAME=value, or an object.
func (p *Process) addVariables(n document.Node) {
	for _, entry := range n.Children {
		name := cmp.Or(entry.Key, entry.Get("name").Text)
		switch {
		case entry.IsObject && name != "":
			p.Variables = append(p.Variables, scope{}.variable(name, entry, p))
		case entry.IsObject:
			for _, leaf := range native.Leaves("", entry) {
				p.Variables = append(p.Variables, Variable{leaf.Key, leaf.Text})
			}
		case entry.IsList:
			p.Keys = append(p.Keys, native.Leaves(name, entry)...)
		case name != "":
			p.Variables = append(p.Variables, Variable{name, value.Of(entry)})
		default:
			p.Variables = append(p.Variables, assigned(value.Of(entry)))
		}
	}
}

// addArguments adds a line, a list of words, or flags by name as kubeadm has them.
func (p *Process) addArguments(n document.Node) {
	if n.Text != "" {
		p.Command = append(p.Command, wordsOf(n, p.substitute)...)
	}
	for _, entry := range n.Children {
		word := p.substitute(entry.Text)
		if name := cmp.Or(entry.Key, entry.Get("name").Text); name != "" {
			word = "--" + strings.TrimLeft(name, "-") + "=" + cmp.Or(word, entry.Get("value").Text)
		}
		p.Command = append(p.Command, value.Of(entry).With(word))
	}
}
