package deployment

import (
	"cmp"
	"slices"
	"strconv"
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
	isService := has("image", "build", "environment", "command", "extends", "env_file")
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

// compose returns a process for each service.
func compose(root document.Node) (processes []Process) {
	mounts := namedMounts(root)
	for _, service := range servicesOf(root).Children {
		p := Process{Line: service.Line, Names: []string{service.Key}, Replicas: 1}
		var entrypoint, command document.Node
		for _, layer := range p.layers(root, service) {
			p.addService(root, layer, mounts)
			if own := layer.Get("entrypoint"); own.Exists() {
				entrypoint = own
			}
			if own := layer.Get("command"); own.Exists() {
				command = own
			}
		}
		p.OwnStart = entrypoint.Exists()
		p.Command = append(wordsOf(entrypoint, interpolate), wordsOf(command, interpolate)...)
		processes = append(processes, p)
	}
	return processes
}

// layers returns the services that a service extends, and then the service itself.
func (p *Process) layers(root, service document.Node) []document.Node {
	const maxLayers = 20 // ends a cycle
	layers := []document.Node{service}
	for extends := service.Get("extends"); extends.Exists(); extends = layers[0].Get("extends") {
		base := servicesOf(root).Get(cmp.Or(extends.Text, extends.Get("service").Text))
		if extends.Get("file").Exists() || !base.Exists() || len(layers) == maxLayers {
			p.Unseen = append(p.Unseen, extends.Line)
			break
		}
		layers = slices.Insert(layers, 0, base)
	}
	return layers
}

// mountOf returns what an entry of a service's volumes mounts, and where.
func mountOf(volume document.Node) (source, target string) {
	if from, to, binds := strings.Cut(interpolate(volume.Text), ":/"); binds {
		target, _, _ = strings.Cut("/"+to, ":")
		return from, target
	}
	return volume.Get("source").Text, volume.Get("target").Text
}

// namedMounts counts the mounts of each named volume.
func namedMounts(root document.Node) map[string]int {
	mounts := map[string]int{}
	for _, service := range servicesOf(root).Children {
		for _, volume := range service.Get("volumes").Children {
			if source, _ := mountOf(volume); root.Get("volumes", source).Exists() {
				mounts[source]++
			}
		}
	}
	return mounts
}

// addService adds all that a service says, apart from its command. mounts holds the file's namedMounts.
func (p *Process) addService(root, service document.Node, mounts map[string]int) {
	p.Image = cmp.Or(interpolate(service.Get("image").Text), p.Image)
	p.Names = append(p.Names, service.Get("container_name").Text)
	if replicas := cmp.Or(service.Get("deploy", "replicas").Text, service.Get("scale").Text); replicas != "" {
		p.Replicas, _ = strconv.Atoi(replicas) // 0 for a variable
	}
	for _, file := range entries(service.Get("env_file")) {
		p.Unseen = append(p.Unseen, file.Line)
	}
	for _, entry := range service.Get("environment").Children {
		name, text, assigns := strings.Cut(entry.Text, "=")
		if entry.Key != "" {
			name = entry.Key
			text = entry.Text
			assigns = entry.Text != "" || entry.Quoted
		}
		if !assigns { // Compose passes on its own variable
			text = value.Unset
		}
		p.Variables = append(p.Variables, Variable{name, value.Of(entry).With(interpolate(text))})
	}
	for _, volume := range service.Get("volumes").Children {
		source, target := mountOf(volume)
		file := File{Path: target, Text: value.Text{Line: volume.Line}, Missing: true, Shared: mounts[source] > 1}
		startsEmpty := root.Get("volumes", source).Exists() && !file.Shared
		if target != "" && !startsEmpty {
			p.Files = append(p.Files, file)
		}
	}
	for _, config := range service.Get("configs").Children {
		source := cmp.Or(config.Text, config.Get("source").Text)
		file := File{Path: cmp.Or(config.Get("target").Text, "/"+source), Text: value.Text{Line: config.Line}}
		content := root.Get("configs", source, "content")
		if file.Missing = !content.Exists(); !file.Missing {
			file.Text = value.Of(content).With(interpolate(content.Text))
		}
		p.Files = append(p.Files, file)
	}
}
