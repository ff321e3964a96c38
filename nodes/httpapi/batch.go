package httpapi

import (
	"errors"
	"maps"
	"slices"

	"muster/model"
	"muster/nodes/jackson"
	"muster/nodes/registry"
)

// batchTarget is an element of the parameter instances.
type batchTarget struct {
	IP        string `json:"ip"`
	Port      int    `json:"port"`
	Cluster   string `json:"clusterName"`
	Ephemeral *bool  `json:"ephemeral"`
	instanceRest
}

// instanceRest holds the fields that are type-checked and otherwise ignored.
type instanceRest struct {
	ID       string            `json:"instanceId"`
	Weight   float64           `json:"weight"`
	Healthy  bool              `json:"healthy"`
	Enabled  bool              `json:"enabled"`
	Service  string            `json:"serviceName"`
	Metadata map[string]string `json:"metadata"`
}

func addMetadata(extend, given map[string]string) { maps.Copy(extend, given) }

func dropMetadata(extend, given map[string]string) {
	maps.DeleteFunc(extend, func(name, _ string) bool { _, drop := given[name]; return drop })
}

// batch returns the handler of PUT or DELETE /instance/metadata/batch. It applies change to the operator's metadata of
// the named instances, or of all.
func (s *Server) batch(change func(extend, given map[string]string)) handler {
	return func(r *request) (answer, *failure) {
		p := r.form("", nil, serviceNameField, formField{"metadata", javaString})
		service := p.serviceOrBlank()
		targets, failed := r.batchWanted()
		p.refuse(failed)
		text := p.text("metadata")
		if len(targets) > 0 {
			p.refuse(checkBlank(service))
		}
		if failed := p.failure(); failed != nil {
			return nil, failed
		}
		return s.overrideAll(r, service, targets, text, change)
	}
}

// batchNamed parses the parameter instances. Elements may be nil.
func (r *request) batchNamed() (targets []*batchTarget, err error) {
	if text := r.raw("instances"); !jackson.Blank(text) {
		err = jackson.Unmarshal([]byte(text), &targets)
	}
	return targets, err
}

// batchWanted is like batchNamed but rejects nulls.
func (r *request) batchWanted() ([]*batchTarget, *failure) {
	targets, err := r.batchNamed()
	if err == nil && (slices.Contains(targets, nil) || targets == nil && !jackson.Blank(r.raw("instances"))) {
		err = errNullInstance
	}
	if err != nil {
		return nil, r.badJSON("instances", err)
	}
	return targets, nil
}

var errNullInstance = errors.New("must be an instance, got null")

func (t *batchTarget) ephemeral() bool { return t.Ephemeral == nil || *t.Ephemeral }

// changed returns the instance's entry in the answer.
func (t *batchTarget) changed() string {
	kind := "persist"
	if t.ephemeral() {
		kind = "ephemeral"
	}
	return registry.Tag(t.IP, t.Port) + ":unknown:" + t.Cluster + ":" + kind
}

func targetOf(h *registry.Host) *batchTarget {
	return &batchTarget{IP: h.IP, Port: h.Port, Cluster: h.Cluster, Ephemeral: &h.Ephemeral}
}

// batchAnswer names the instances that were changed.
type batchAnswer struct {
	Updated []string `json:"updated"`
}

// overrideAll changes the operator's metadata of instances of a service.
func (s *Server) overrideAll(
	r *request, service model.Service, targets []*batchTarget, text string,
	change func(extend, given map[string]string),
) (answer, *failure) {
	given, err := parseMetadata(text)
	if err != nil {
		return nil, badRequest(err.Error()).as(codeMetadata)
	}
	updated := []string{}
	for _, target := range s.batchTargets(service, targets) {
		id := registry.MetadataID(target.IP, target.Port, target.Cluster)
		metadata := s.overrideOf(service, id)
		extend := maps.Clone(notNil(metadata.Extend))
		change(extend, given)
		metadata.Extend = extend
		if failed := s.override(r, service, id, metadata); failed != nil {
			return nil, failed
		}
		updated = append(updated, target.changed())
	}
	return batchAnswer{updated}, nil
}

// batchTargets returns the wanted instances that exist, or all instances if none are named.
func (s *Server) batchTargets(service model.Service, wanted []*batchTarget) []*batchTarget {
	view := s.options.Registry.View(service)
	if len(wanted) == 0 {
		return each(view.Hosts, targetOf)
	}
	var targets []*batchTarget
	for _, target := range wanted {
		if jackson.Blank(target.Cluster) {
			target.Cluster = model.DefaultCluster
		}
		if _, found := view.Find(target.IP, target.Port, target.Cluster); found {
			targets = append(targets, target)
		}
	}
	return targets
}
