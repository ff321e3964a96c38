package etcdclient

import (
	"encoding/json"
	"fmt"
	"maps"
	"sync"

	"muster/model"
	"muster/registries"
)

// maxParsed bounds the number of values in parsed.
const maxParsed = 4096

// parsed holds the instances of recent values, for all clients of the process. Most lists repeat the values of the
// previous one, and decoding them again would take a sixth of the clients' time.
var parsed = struct {
	sync.Mutex
	instances map[string]model.Instance
}{instances: map[string]model.Instance{}}

// parse reads what package endpoints writes.
func parse(value []byte) (model.Instance, error) {
	parsed.Lock()
	defer parsed.Unlock()
	instance, known := parsed.instances[string(value)]
	if !known {
		var err error
		if instance, err = decode(value); err != nil {
			return instance, err
		}
		if len(parsed.instances) >= maxParsed {
			clear(parsed.instances)
		}
		parsed.instances[string(value)] = instance
	}
	instance.Metadata = maps.Clone(instance.Metadata) // the caller may change it
	return instance, nil
}

func decode(value []byte) (model.Instance, error) {
	var endpoint struct {
		Addr     string
		Metadata metadata
	}
	if err := json.Unmarshal(value, &endpoint); err != nil {
		return model.Instance{}, fmt.Errorf("value must be the JSON of an endpoint: %w", err)
	}
	about := endpoint.Metadata
	return registries.InstanceAt(endpoint.Addr, model.Instance{
		Cluster: about.Cluster, Weight: about.Weight, Metadata: about.Metadata,
		Ephemeral: !about.Lasting, Healthy: true, Enabled: true,
	})
}
