package live

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"sync"

	"muster/internal/base/records"
	"muster/model"
)

// writes follows the clients' history, to know what they may have left in a target. The clients print each invocation
// before they send it, so this holds even if they are killed. It is safe for concurrent use.
type writes struct {
	mutex  sync.Mutex
	parser records.Parser
	// open holds the writes without a completion, and done those that have not certainly failed, with whether they
	// were acknowledged.
	open map[operationID]written
	done map[written]bool
}

type operationID struct {
	client string
	number int64
}

// written is an instance, or else a namespace that was created.
type written struct {
	call      model.Call
	service   model.Service
	instance  model.InstanceKey
	ephemeral bool
}

// add takes a line of the clients' standard output.
func (w *writes) add(line string) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	r, err := w.parser.Parse(line)
	if err != nil {
		return // the recorder keeps it as a line of the log
	}
	if w.open == nil {
		w.open, w.done = map[operationID]written{}, map[written]bool{}
	}
	id := operationID{r.Client, r.Op}
	switch write, completes := w.open[id]; {
	case completes:
		delete(w.open, id)
		if r.Phase != model.Fail {
			w.done[write] = w.done[write] || r.Phase == model.OK
		}
	case r.Phase != model.Invoke:
	case r.Call == model.CreateNamespace:
		w.open[id] = written{call: r.Call, service: r.Service}
	case r.Instance != nil && (r.Call == model.Register || r.Call == model.Update):
		w.open[id] = written{model.Register, r.Service, r.Instance.Key(), r.Instance.Ephemeral}
	}
	if r.Call == model.DeleteNamespace && r.Phase == model.OK {
		delete(w.done, written{call: model.CreateNamespace, service: r.Service})
	}
}

// toRevert returns the writes that may have taken effect, in the format of the workload's flag --written. It returns
// the namespaces apart whose creation was not acknowledged: Nacos answers like that if one is the user's own.
func (w *writes) toRevert() (text []byte, doubtful []string, _ error) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	all := maps.Clone(w.done)
	for _, write := range w.open {
		all[write] = w.done[write]
	}
	var lines [][]byte
	for write, acknowledged := range all {
		if write.call == model.CreateNamespace && !acknowledged {
			doubtful = append(doubtful, write.service.Namespace)
			continue
		}
		r := model.Record{Phase: model.Invoke, Call: write.call, Service: write.service, Ephemeral: write.ephemeral}
		if key := write.instance; write.call == model.Register {
			r.Instance = &model.Instance{IP: key.IP, Port: key.Port, Cluster: key.Cluster, Ephemeral: write.ephemeral}
		}
		line, err := json.Marshal(r)
		if err != nil {
			return nil, nil, err
		}
		lines = append(lines, line)
	}
	slices.SortFunc(lines, bytes.Compare)
	slices.Sort(doubtful)
	return bytes.Join(lines, []byte("\n")), doubtful, nil
}
