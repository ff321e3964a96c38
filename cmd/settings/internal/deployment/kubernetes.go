package deployment

import (
	"encoding/base64"
	"path"
	"regexp"
	"slices"
	"strings"

	"muster/cmd/settings/internal/value"
	"muster/model/document"
)

func isObjectOfKubernetes(n document.Node) bool {
	return n.Get("apiVersion").Text != "" && n.Get("kind").Text != ""
}

// store is a ConfigMap or a Secret.
type store struct {
	object document.Node
	data   []Variable
	used   bool
}

// scope finds the stores of a file for the objects in one namespace.
type scope struct {
	stores    []*store
	namespace string
}

// find returns the content of a store, and whether the file has it.
func (s scope) find(kind, name string) ([]Variable, bool) {
	for _, candidate := range slices.Backward(s.stores) {
		metadata := candidate.object.Get("metadata")
		namespace := metadata.Get("namespace").Text
		visible := namespace == s.namespace || namespace == "" || s.namespace == ""
		if visible && candidate.object.Get("kind").Text == kind && metadata.Get("name").Text == name {
			candidate.used = true
			return candidate.data, true
		}
	}
	return nil, false
}

// manifests returns a process for each container, for each store that no container uses, and for the parts of other
// objects, such as an operator's.
func manifests(roots []document.Node, server Server) (processes []Process) {
	var stores []*store
	var others []document.Node
	for _, root := range roots {
		objects := []document.Node{root}
		// A List has items, and OpenShift's Template has objects.
		for _, list := range []document.Node{root.Get("items"), root.Get("objects")} {
			if list.IsList {
				objects = list.Children
			}
		}
		for _, object := range objects {
			if kind := object.Get("kind").Text; kind == "ConfigMap" || kind == "Secret" {
				stores = append(stores, &store{object: object, data: dataOf(object)})
			} else {
				others = append(others, object)
			}
		}
	}
	for _, object := range others {
		processes = append(processes, processesOf(object, stores, server)...)
	}
	for _, s := range stores {
		if !s.used {
			processes = append(processes, s.process())
		}
	}
	return processes
}

// dataOf returns the entries of a store.
func dataOf(object document.Node) (data []Variable) {
	for _, entry := range object.Get("data").Children {
		text := value.Of(entry)
		if object.Get("kind").Text == "Secret" {
			text = value.Text{Value: value.Referenced, Line: entry.Line}
			if decoded, err := base64.StdEncoding.DecodeString(entry.Text); err == nil {
				text.Value = string(decoded)
			}
		}
		data = append(data, Variable{entry.Key, text})
	}
	for _, entry := range object.Get("binaryData").Children {
		data = append(data, Variable{entry.Key, value.Text{Value: value.Referenced, Line: entry.Line}})
	}
	for _, entry := range object.Get("stringData").Children {
		data = append(data, Variable{entry.Key, value.Of(entry)})
	}
	return data
}

var fileName = regexp.MustCompile(`\.(properties|ya?ml|json|hcl|conf|cfg|config|env|sh|xml)$`)

// process returns what a store would give to a container.
func (s *store) process() Process {
	p := Process{Line: s.object.Line, Partial: true, InKubernetes: true}
	for _, entry := range s.data {
		isText := strings.Contains(strings.TrimSpace(entry.Value), "\n") && entry.Name != strings.ToUpper(entry.Name)
		if isText || fileName.MatchString(entry.Name) {
			p.Files = append(p.Files, File{Path: entry.Name, Text: entry.Text, Unplaced: true})
		} else {
			p.Variables = append(p.Variables, entry)
		}
	}
	return p
}

// processesOf returns the processes of an object that is no store.
func processesOf(object document.Node, stores []*store, server Server) (processes []Process) {
	kind, name, spec := object.Get("kind").Text, object.Get("metadata", "name").Text, object.Get("spec")
	pods := []document.Node{spec, spec.Get("template", "spec"), spec.Get("jobTemplate", "spec", "template", "spec")}
	at := slices.IndexFunc(pods, func(pod document.Node) bool { return pod.Get("containers").IsList })
	if at < 0 {
		isBuiltIn := builtInGroup.MatchString(object.Get("apiVersion").Text)
		if isBuiltIn {
			return nil
		}
		return chart(object, server, server.Named(kind) || server.Named(name))
	}
	s := scope{stores, object.Get("metadata", "namespace").Text}
	containers := pods[at].Get("containers").Children
	initial := pods[at].Get("initContainers").Children
	for i, container := range slices.Concat(containers, initial) {
		p := s.container(container, pods[at].Get("volumes"))
		if i < len(containers) {
			p.Files = p.Files.with(prepared(container, initial, pods[at].Get("volumes"))...)
		}
		p.Auxiliary = i >= len(containers) || strings.HasSuffix(kind, "Job")
		if len(containers) == 1 {
			p.Names = append(p.Names, name)
		}
		if kind != "Pod" { // each member has its own file of a static pod
			p.setReplicas(spec.Get("replicas").Text)
		}
		processes = append(processes, p)
	}
	return processes
}

// prepared returns the folders of a container into which one of the pod's initial containers can write.
func prepared(container document.Node, initial []document.Node, volumes document.Node) (folders []File) {
	type place struct{ volume, folder string }
	isReadOnly := map[string]bool{}
	for _, volume := range volumes.Children {
		exists := func(kind string) bool { return volume.Get(kind).Exists() }
		isReadOnly[volume.Get("name").Text] = slices.ContainsFunc(storeVolumes, exists)
	}
	written := map[place]bool{}
	for _, other := range initial {
		for _, mount := range other.Get("volumeMounts").Children {
			volume := mount.Get("name").Text
			written[place{volume, mount.Get("subPath").Text}] = !isReadOnly[volume]
		}
	}
	for _, mount := range container.Get("volumeMounts").Children {
		volume := mount.Get("name").Text
		if written[place{volume, ""}] || written[place{volume, mount.Get("subPath").Text}] {
			at := value.Text{Line: mount.Line}
			folders = append(folders, File{Path: targetOf(mount), Text: at, Missing: true, Shared: true})
		}
	}
	return folders
}

// builtInGroup matches the versions of the objects that configure no program, such as services and roles.
var builtInGroup = regexp.MustCompile(`^(v1|(policy|autoscaling|(rbac.*|networking|storage|apiext.*)\.k8s\.io)/.*)$`)

// dependent matches a reference to another variable of a container, and the escape $$.
var dependent = regexp.MustCompile(`\$\$|\$\([\w.-]+\)`)

// substitute expands a value of a container. As in Kubernetes, a reference that it cannot resolve stays.
func (p *Process) substitute(text string) string {
	length := 0
	return dependent.ReplaceAllStringFunc(text, func(match string) string {
		if match == "$$" {
			return "$"
		}
		found, set := Lookup(p.Variables)(match[2 : len(match)-1])
		if length += len(found); !set || length > value.MaxLength {
			return match
		}
		return found
	})
}

func (s scope) container(container, volumes document.Node) Process {
	p := Process{Line: container.Line, Names: []string{container.Get("name").Text}, InKubernetes: true}
	p.Image = container.Get("image").Text
	p.InContainer = true
	p.Folder = container.Get("workingDir").Text
	for _, source := range container.Get("envFrom").Children {
		data, found := s.find("ConfigMap", source.Get("configMapRef", "name").Text)
		if secret := source.Get("secretRef"); secret.Exists() {
			data, found = s.find("Secret", secret.Get("name").Text)
		}
		if !found {
			p.Unseen = append(p.Unseen, source.Line)
		}
		for _, entry := range data {
			p.Variables = append(p.Variables, Variable{source.Get("prefix").Text + entry.Name, entry.Text})
		}
	}
	for _, entry := range container.Get("env").Children {
		p.Variables = append(p.Variables, s.variable(entry.Get("name").Text, entry, &p))
	}
	p.OwnStart = len(container.Get("command").Children) > 0
	p.Command = append(wordsOf(container.Get("command"), p.substitute), wordsOf(container.Get("args"), p.substitute)...)
	for _, mount := range container.Get("volumeMounts").Children {
		var volume document.Node // none for the claim of a StatefulSet
		for _, candidate := range volumes.Children {
			if candidate.Get("name").Text == mount.Get("name").Text {
				volume = candidate
			}
		}
		p.Files = p.Files.with(s.mounted(mount, volume)...)
	}
	return p
}

// variable returns the variable of a process that an object with value or valueFrom gives.
func (s scope) variable(name string, entry document.Node, p *Process) Variable {
	from := entry.Get("valueFrom")
	if !from.Exists() {
		text := value.Of(entry.Get("value"))
		text.Line = max(text.Line, entry.Line)
		return Variable{name, text.With(p.substitute(text.Value))}
	}
	kind, key := "ConfigMap", from.Get("configMapKeyRef")
	if !key.Exists() {
		kind = "Secret"
		key = from.Get("secretKeyRef")
	}
	data, _ := s.find(kind, key.Get("name").Text)
	for _, stored := range slices.Backward(data) {
		if stored.Name == key.Get("key").Text {
			return Variable{name, stored.Text}
		}
	}
	return Variable{name, value.Text{Value: value.Referenced, Line: entry.Line}}
}

func targetOf(mount document.Node) string { return path.Join("/", mount.Get("mountPath").Text) }

// mounted returns the files that a mount of a volume gives.
func (s scope) mounted(mount, volume document.Node) (files []File) {
	target := targetOf(mount)
	only := path.Clean(mount.Get("subPath").Text)
	at := value.Text{Line: mount.Line}
	folder := File{Path: target, Text: at, IsFolder: true, ReadOnly: true}
	missing := File{Path: target, Text: at, Missing: true}
	has := func(kind string) bool { return volume.Get(kind).Exists() }
	switch {
	case has("emptyDir"):
		return []File{{Path: target, Text: at, IsFolder: true}}
	case has("downwardAPI"):
		return []File{folder}
	case !slices.ContainsFunc(storeVolumes, has), mount.Get("subPathExpr").Exists():
		return []File{missing}
	}
	for _, source := range slices.Concat([]document.Node{volume}, volume.Get("projected", "sources").Children) {
		kind, reference := "ConfigMap", source.Get("configMap")
		if !reference.Exists() {
			kind = "Secret"
			reference = source.Get("secret")
		}
		if !reference.Exists() {
			continue
		}
		data, found := s.find(kind, reference.Get("name").Text+reference.Get("secretName").Text)
		if !found {
			folder = missing
		}
		for _, entry := range data {
			name := projectedName(entry.Name, reference.Get("items"))
			if rest, isInside := below(only, path.Clean(name)); name != "" && isInside {
				files = append(files, File{Path: path.Join(target, rest), Text: entry.Text, ReadOnly: true})
			}
		}
	}
	return append([]File{folder}, files...)
}

// storeVolumes are the kinds of volume that hold the entries of stores, and cannot be written.
var storeVolumes = []string{"configMap", "secret", "projected"}

// projectedName returns the name that a volume's items give to an entry of a store, or "" if they leave it out.
func projectedName(key string, items document.Node) string {
	if len(items.Children) == 0 {
		return key
	}
	for _, item := range items.Children {
		if item.Get("key").Text == key {
			return item.Get("path").Text
		}
	}
	return ""
}
