package httpapi

import (
	"errors"
	"maps"
	"net/http"
	"slices"

	"muster/model"
	"muster/nodes/jackson"
	"muster/nodes/registry"
)

// batchTarget is an instance as the parameter instances names it.
type batchTarget struct {
	IP        string `json:"ip"`
	Port      int    `json:"port"`
	Cluster   string `json:"clusterName"`
	Ephemeral *bool  `json:"ephemeral"`
	instanceRest
}

// instanceRest are fields of an instance that must be of their types, and have no other meaning here.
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

// batch is PUT or DELETE /instance/metadata/batch, by what is done with the metadata: it adds to the operator's
// metadata of several instances of a service, or of all, or takes keys off.
func (s *Server) batch(change func(extend, given map[string]string)) handler {
	return func(r *request) (answer, *failure) {
		p := r.form("", nil, serviceNameField, formField{"metadata", javaString})
		service := p.serviceOrBlank()
		targets, failed := r.batchWanted()
		p.refuse(failed)
		text := p.text("metadata")
		if failed := p.failure(); failed != nil {
			return nil, failed
		}
		return s.coverAll(r, service, targets, text, change)
	}
}

// batchNamed reads the parameter instances, in which there may be nulls.
func (r *request) batchNamed() (targets []*batchTarget, err error) {
	if text := r.raw("instances"); !jackson.Blank(text) {
		err = jackson.Unmarshal([]byte(text), &targets)
	}
	return targets, err
}

// batchWanted reads the parameter instances, in which there may be none.
func (r *request) batchWanted() ([]*batchTarget, *failure) {
	targets, err := r.batchNamed()
	if err == nil && (slices.Contains(targets, nil) || targets == nil && !jackson.Blank(r.raw("instances"))) {
		err = errNullInstance
	}
	if err != nil {
		return nil, r.notRead("instances", err)
	}
	return targets, nil
}

var errNullInstance = errors.New("want an instance, got null")

// ephemeral is what an instance is unless it is said to be persistent.
func (t *batchTarget) ephemeral() bool { return t.Ephemeral == nil || *t.Ephemeral }

// changed is how the answer names an instance.
func (t *batchTarget) changed() string {
	kind := "persist"
	if t.ephemeral() {
		kind = "ephemeral"
	}
	return registry.Tag(t.IP, t.Port) + ":unknown:" + t.Cluster + ":" + kind
}

// targetOf names an instance.
func targetOf(h *registry.Host) *batchTarget {
	return &batchTarget{IP: h.IP, Port: h.Port, Cluster: h.Cluster, Ephemeral: &h.Ephemeral}
}

// batchAnswer names the instances that were changed.
type batchAnswer struct {
	Updated []string `json:"updated"`
}

// coverAll changes the operator's metadata of instances of a service.
func (s *Server) coverAll(
	r *request, service model.Service, targets []*batchTarget, text string,
	change func(extend, given map[string]string),
) (answer, *failure) {
	given, err := parseMetadata(text)
	if err != nil {
		return nil, plain(http.StatusBadRequest, err.Error()).as(codeMetadata)
	}
	updated := []string{}
	for _, target := range s.batchTargets(service, targets) {
		id := registry.MetadataID(target.IP, target.Port, target.Cluster)
		metadata := s.covered(service, id)
		extend := maps.Clone(notNil(metadata.Extend))
		change(extend, given)
		metadata.Extend = extend
		if failed := s.cover(r, service, id, metadata); failed != nil {
			return nil, failed
		}
		updated = append(updated, target.changed())
	}
	return batchAnswer{updated}, nil
}

// batchTargets are those of the wanted instances that exist; all of the service's if none are wanted by name.
func (s *Server) batchTargets(service model.Service, wanted []*batchTarget) []*batchTarget {
	view := s.options.Registry.View(service)
	var targets []*batchTarget
	if len(wanted) == 0 {
		for _, h := range view.Hosts {
			targets = append(targets, targetOf(h))
		}
		return targets
	}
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
