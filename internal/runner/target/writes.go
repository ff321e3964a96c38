package target

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"

	"muster/model"
	"muster/model/records"
	"muster/model/text"
)

// Writes follows the clients' history, to know what they may have left in a target. The clients print each invocation
// before they send it, so this holds even if they are killed. It is safe for concurrent use.
type Writes struct {
	mutex  sync.Mutex
	parser records.Parser
	// open holds the writes without a completion, and done those that have not certainly failed.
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

// Add takes a line of the clients' standard output.
func (w *Writes) Add(line string) {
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
			w.done[write] = true
		}
	case r.Phase != model.Invoke:
	case r.Call == model.CreateNamespace:
		w.open[id] = written{call: r.Call, service: r.Service}
	case r.Instance != nil && (r.Call == model.Register || r.Call == model.Update):
		w.open[id] = written{model.Register, r.Service, r.Instance.Key(), r.Instance.Ephemeral}
	}
}

// Recorded returns the writes in the run's history. A run that was killed may have made a few more, and its folder may
// be gone. The clean-up also removes whatever the cluster lists.
func (d Data) Recorded() *Writes {
	all := new(Writes)
	history, err := d.Folder.OpenHistory()
	if err != nil {
		return all
	}
	defer history.Close()
	for lines := text.NewLines(history); ; {
		line, _, _, err := lines.Next()
		if err != nil {
			break
		}
		all.Add(string(line))
	}
	// Another run may have got the folder since.
	scope := ScopeOf(d.Token)
	maps.DeleteFunc(all.open, func(_ operationID, w written) bool { return !scope.Owns(w.service.Namespace) })
	maps.DeleteFunc(all.done, func(w written, _ bool) bool { return !scope.Owns(w.service.Namespace) })
	return all
}

// toRevert returns the writes that may have taken effect, in the format of the workload's flag --written. It leaves
// out those that are outside the scope, and then also returns an error.
func (w *Writes) toRevert(scope Scope) ([]byte, error) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	all := maps.Clone(w.done)
	for _, write := range w.open {
		all[write] = true
	}
	var lines [][]byte
	outside := map[string]bool{}
	for write := range all {
		if !scope.Owns(write.service.Namespace) {
			outside[write.service.Namespace] = true
			continue
		}
		r := model.Record{Phase: model.Invoke, Call: write.call, Service: write.service, Ephemeral: write.ephemeral}
		key := write.instance
		if write.call == model.Register {
			r.Instance = &model.Instance{IP: key.IP, Port: key.Port, Cluster: key.Cluster, Ephemeral: write.ephemeral}
		}
		line, err := json.Marshal(r)
		if err != nil {
			return nil, err
		}
		lines = append(lines, line)
	}
	slices.SortFunc(lines, bytes.Compare)
	joined := bytes.Join(lines, []byte("\n"))
	if len(outside) > 0 {
		return joined, fmt.Errorf("%w, so it does not revert the clients' writes to the namespaces %q",
			ErrNotOwned, slices.Sorted(maps.Keys(outside)))
	}
	return joined, nil
}
