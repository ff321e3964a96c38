package deployment

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"muster/cmd/settings/internal/value"
	"muster/model/document"
)

// servicesOf returns the services of a compose file, or the zero Node for any other document.
func servicesOf(root document.Node) document.Node {
	has := func(keys ...string) func(document.Node) bool {
		return func(n document.Node) bool {
			return slices.ContainsFunc(keys, func(key string) bool { return n.Get(key).Exists() })
		}
	}
	services := root.Get("services")
	isService := has("image", "build", "environment", "command", "extends", "env_file", "environment"+overrideTag,
		"command"+overrideTag)
	if services.IsObject && slices.ContainsFunc(services.Children, isService) {
		return services
	}
	// The first version of the format has nothing but services.
	lacksImage := func(n document.Node) bool { return n.Get("image").Text+n.Get("build").Text == "" }
	runs := slices.ContainsFunc(root.Children, has("environment", "command", "ports"))
	if root.IsObject && runs && !slices.ContainsFunc(root.Children, lacksImage) {
		return root
	}
	return document.Node{}
}

// interpolate expands a value of a compose file. The variables are those of whoever runs it, so none is known.
func interpolate(text string) string { return value.Expand(text, value.None) }

// mergeTag matches a key whose value has one of Compose's tags, perhaps after an anchor.
var mergeTag = regexp.MustCompile(`([\w.-]+)(:(?:[ \t]+&\S+)?\s+)(!override|!reset)\b`)

// The tags that keep a service from inheriting a key. The first gives it another value.
const overrideTag, resetTag = "!override", "!reset"

// withTagsInKeys moves each of Compose's tags to the end of its key, since package document takes no tags.
func withTagsInKeys(content string) string { return mergeTag.ReplaceAllString(content, "$1$3$2") }

// layers holds a value of a service after those that it inherits.
type layers []document.Node

// get returns the layers of a key.
func (l layers) get(key string) (found layers) {
	for _, layer := range l {
		switch own, replacement := layer.Get(key), layer.Get(key+overrideTag); {
		case layer.Get(key + resetTag).Exists():
			found = nil
		case replacement.Exists():
			found = layers{replacement}
		case own.Exists():
			found = append(found, own)
		}
	}
	return found
}

// last returns the value of a key that is not merged.
func (l layers) last(key string) document.Node {
	if found := l.get(key); len(found) > 0 {
		return found[len(found)-1]
	}
	return document.Node{}
}

// entries returns the entries of a key that is merged.
func (l layers) entries(key string) (all []document.Node) {
	for _, layer := range l.get(key) {
		if layer.IsObject {
			all = append(all, layer.Children...)
		} else {
			all = append(all, entries(layer)...)
		}
	}
	return all
}

// inProfile is a reason for Process.Idle.
const inProfile = "it is given to a service that Compose starts only with its profile"

// compose returns a process for each service.
func compose(root document.Node) (processes []Process, _ error) {
	mounts := sharedVolumes(root)
	for _, node := range servicesOf(root).Children {
		p := Process{Line: node.Line, Replicas: 1, InContainer: true}
		service, err := p.layersOf(root, node)
		if err != nil {
			return nil, err
		}
		p.Names = []string{strings.TrimSuffix(node.Key, overrideTag), service.last("container_name").Text}
		p.Image = interpolate(service.last("image").Text)
		p.Folder = interpolate(service.last("working_dir").Text)
		if replicas := cmp.Or(service.get("deploy").last("replicas").Text, service.last("scale").Text); replicas != "" {
			p.setReplicas(replicas)
		}
		if len(service.entries("profiles")) > 0 {
			p.Idle = inProfile
		}
		entrypoint := service.last("entrypoint")
		p.OwnStart = entrypoint.IsList || entrypoint.Quoted || entrypoint.Text != "" // null keeps the image's
		p.addWords(entrypoint)
		p.addWords(service.last("command"))
		p.addEnvironment(service)
		p.addMounts(root, service, mounts)
		if !strings.HasSuffix(node.Key, resetTag) {
			processes = append(processes, p)
		}
	}
	return processes, nil
}

// layersOf returns the services that a service extends, and then the service itself.
func (p *Process) layersOf(root, service document.Node) (layers, error) {
	const maxLayers = 20 // ends a cycle
	all := layers{service}
	for extends := service.Get("extends"); extends.Exists(); extends = all[0].Get("extends") {
		base := servicesOf(root).Get(cmp.Or(extends.Text, extends.Get("service").Text))
		if extends.Get("file").Exists() {
			p.Unseen = append(p.Unseen, extends.Line)
			break
		}
		if !base.Exists() || len(all) == maxLayers {
			return nil, fmt.Errorf("line %d: extends must name another service of this file, or else a file",
				extends.Line)
		}
		all = slices.Insert(all, 0, base)
	}
	return all, nil
}

// addWords adds an entry point or a command.
func (p *Process) addWords(n document.Node) {
	if n.IsList {
		isEmpty := len(n.Children) == 1 && n.Children[0].Text == ""
		if !isEmpty {
			p.Command = append(p.Command, wordsOf(n, interpolate)...)
		}
		return
	}
	words, cut := value.SplitAsCompose(value.Of(n).With(interpolate(n.Text)))
	p.Command = append(p.Command, words...)
	p.Cut = append(p.Cut, cut...)
}

func (p *Process) addEnvironment(service layers) {
	for _, file := range service.entries("env_file") {
		p.Unseen = append(p.Unseen, file.Line)
	}
	for _, entry := range service.entries("environment") {
		if name, isReset := strings.CutSuffix(entry.Key, resetTag); isReset {
			p.Variables = slices.DeleteFunc(p.Variables, func(v Variable) bool { return v.Name == name })
			continue
		}
		name, text, assigns := strings.Cut(entry.Text, "=")
		if entry.Key != "" {
			name = strings.TrimSuffix(entry.Key, overrideTag)
			text = entry.Text
			assigns = entry.Text != "" || entry.Quoted
		}
		if !assigns { // Compose passes on its own variable
			text = value.Unset
		}
		p.Variables = append(p.Variables, Variable{name, value.Of(entry).With(interpolate(text))})
	}
}

// mountOf returns what an entry of a service's volumes mounts, and where.
func mountOf(volume document.Node) (source, target string) {
	if !volume.IsObject {
		return splitMount(interpolate(volume.Text))
	}
	return interpolate(volume.Get("source").Text), interpolate(volume.Get("target").Text)
}

// sharedVolumes reports for each named volume whether something else than one service can write into it.
func sharedVolumes(root document.Node) map[string]bool {
	shared := map[string]bool{}
	for _, service := range servicesOf(root).Children {
		for _, volume := range (layers{service}).entries("volumes") {
			if source, _ := mountOf(volume); isVolumeName(source) {
				_, shared[source] = shared[source]
			}
		}
	}
	return shared
}

// addMounts adds the volumes, configs and secrets of a service. shared holds the file's sharedVolumes.
func (p *Process) addMounts(root document.Node, service layers, shared map[string]bool) {
	missing := func(target string, at document.Node) File {
		return File{Path: path.Join("/", value.Clean(target)), Text: value.Text{Line: at.Line}, Missing: true}
	}
	for _, other := range service.entries("volumes_from") {
		p.Files = p.Files.with(missing("/", other))
	}
	for _, volume := range service.entries("volumes") {
		source, target := mountOf(volume)
		file := missing(target, volume)
		file.Shared = shared[source]
		declared := root.Get("volumes", source)
		hasContent := file.Shared || declared.Get("external").Exists() || declared.Get("driver_opts").Exists()
		isOfHost := source != "" && !isVolumeName(source)
		if isOfHost || hasContent { // a new volume starts as the image's folder
			p.Files = p.Files.with(file)
		}
	}
	for _, secret := range service.entries("secrets") {
		target := cmp.Or(secret.Get("target").Text, secret.Get("source").Text, secret.Text)
		p.Files = p.Files.with(missing(Resolve("/run/secrets", target), secret))
	}
	for _, config := range service.entries("configs") {
		source := cmp.Or(config.Text, config.Get("source").Text)
		file := missing(cmp.Or(interpolate(config.Get("target").Text), source), config)
		if content := root.Get("configs", source, "content"); content.Exists() {
			file.Text = value.Of(content).With(interpolate(content.Text))
			file.Missing = false
		}
		p.Files = p.Files.with(file)
	}
}
