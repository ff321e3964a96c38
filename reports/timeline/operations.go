package timeline

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"muster/model"
	"muster/model/kv"
	"muster/reports/timeline/link"
)

// operation is a client's operation or event. For an event both records are the same.
type operation struct {
	invoked, completed *model.Record
	// listing has the service and the instances. For a list that a poll names as unchanged, it is the earlier answer.
	listing *model.Record
}

func (o operation) service() model.Service {
	if o.listing != o.completed {
		return o.listing.Service
	}
	return o.invoked.Service
}

// withEvents returns the operations of a history with its clients' events between them.
func withEvents(joined []model.Operation, h model.History) (all []operation) {
	polls := model.LastPolls{}
	for i := range h.Records {
		switch r := &h.Records[i]; r.Phase {
		case model.Invoke:
			o := &joined[0]
			joined = joined[1:]
			all = append(all, operation{r, &o.Completed, &o.Completed})
			for _, repeated := range polls.Next(o) {
				all = append(all, operation{r, &o.Completed, repeated})
			}
		case model.Event:
			if !IsOfApplications(*r) {
				all = append(all, operation{r, r, r})
			}
		}
	}
	return all
}

// version is one state of an instance, of a key or of a stream's message. A write decides its content. The remark is
// what the server adds: health, or a revision.
type version struct{ service, name, content, remark string }

// instanceOf is an instance of a service.
type instanceOf struct {
	service string
	key     model.InstanceKey
}

// numbered caches an instance's latest version number, because most lists repeat it.
type numbered struct {
	*model.Instance
	number int64
}

// none stands for a missing version or list.
const none = -1

func (t *tables) addOperations(operations []operation) {
	numbers := map[string]int64{} // client: the number of its last operation
	for _, o := range operations {
		asked, answer := o.invoked, o.completed
		service := serviceName(o.service())
		if asked.Data != nil {
			service = cmp.Or(asked.Data.Store, "store")
		}
		from := asked.T.Microseconds()
		t.Operations.add(from, answer.T.Microseconds()-from, t.text(asked.Client), asked.Op-numbers[asked.Client],
			t.text(string(asked.Call)), t.text(cmp.Or(answer.Node, asked.Node)), t.text(service),
			t.text(string(answer.Phase)), t.text(o.note()), t.argument(service, asked), t.list(service, o))
		numbers[asked.Client] = asked.Op
	}
}

// note returns an operation's further details.
func (o operation) note() string {
	var parts []string
	if o.invoked.Read != "" {
		parts = append(parts, string(o.invoked.Read)+" read")
	}
	if o.listing != o.completed {
		parts = append(parts, "unchanged, by its digest")
	}
	if o.invoked.Repeats != 0 {
		parts = append(parts, fmt.Sprint("repeats operation ", o.invoked.Repeats))
	}
	if d := o.invoked.Data; d != nil && d.Expect != nil {
		parts = append(parts, fmt.Sprint("expects revision ", *d.Expect))
	} else if d != nil && o.invoked.Call == model.Watch {
		parts = append(parts, fmt.Sprint("from revision ", d.Revision))
	}
	if d := o.completed.Data; d != nil && d.Absent {
		parts = append(parts, "no such store")
	} else if d != nil && d.Revision != 0 {
		parts = append(parts, fmt.Sprint("revision ", d.Revision))
	}
	if o.completed.Error != "" {
		parts = append(parts, o.completed.Error)
	}
	return strings.Join(parts, "; ")
}

// argument returns the version that a client wrote or asked about.
func (t *tables) argument(service string, asked *model.Record) int64 {
	switch d := asked.Data; {
	case asked.Instance != nil:
		return t.instance(service, asked.Instance)
	case d != nil && d.Key+d.Value != "":
		return t.entry(service, asked.Call, kv.Entry{Key: d.Key, Value: d.Value})
	}
	return none
}

// list returns the number of the list that an operation returned or wrote.
func (t *tables) list(service string, o operation) int64 {
	var entries []kv.Entry
	for _, d := range []*kv.Data{o.invoked.Data, o.completed.Data} {
		if d != nil && d.Entries != nil {
			entries = d.Entries
		}
	}
	if o.listing.Instances == nil && entries == nil {
		return none
	}
	list, last := []int64{}, int64(0)
	var key []byte
	add := func(number int64) {
		list, key, last = append(list, number-last), binary.AppendVarint(key, number-last), number
	}
	for i := range o.listing.Instances {
		add(t.instance(service, &o.listing.Instances[i]))
	}
	for _, e := range entries {
		add(t.entry(service, o.invoked.Call, e))
	}
	number, known := t.lists[string(key)]
	if !known {
		number = int64(len(t.Lists))
		t.lists[string(key)], t.Lists = number, append(t.Lists, list)
	}
	return number
}

func (t *tables) instance(service string, i *model.Instance) int64 {
	id := instanceOf{service, i.Key()}
	if was, known := t.latest[id]; known && was.Weight == i.Weight && was.Healthy == i.Healthy &&
		was.Enabled == i.Enabled && maps.Equal(was.Metadata, i.Metadata) {
		return was.number
	}
	var content []string
	for _, name := range slices.Sorted(maps.Keys(i.Metadata)) {
		content = append(content, name+"="+i.Metadata[name])
	}
	if i.Weight != 1 {
		content = append(content, fmt.Sprint("weight ", i.Weight))
	}
	if !i.Enabled {
		content = append(content, "disabled")
	}
	v := version{service: service, name: link.InstanceName(id.key.String()), content: strings.Join(content, ", ")}
	if !i.Healthy {
		v.remark = "unhealthy"
	}
	number := t.version(v)
	t.latest[id] = numbered{i, number}
	return number
}

func (t *tables) entry(store string, call model.Call, e kv.Entry) int64 {
	v := version{service: store, name: e.Key, content: e.Value}
	if call == model.Publish || call == model.Consume { // messages share their subject, and differ in their values
		v.name, v.content = e.Value, ""
	}
	if e.Deleted {
		v.content = "deleted"
	}
	if e.Revision != 0 {
		v.remark = "revision " + strconv.FormatUint(e.Revision, 10)
	}
	return t.version(v)
}

func (t *tables) version(v version) int64 {
	number, known := t.versions[v]
	if !known {
		number = int64(len(t.versions))
		t.versions[v] = number
		t.Versions.add(t.text(v.content), t.text(v.service), t.text(v.name), t.text(v.remark))
	}
	return number
}

// serviceName leaves out the default namespace and group.
func serviceName(s model.Service) string {
	if s == (model.Service{}) || s.Namespace == model.DefaultNamespace && s.Group == model.DefaultGroup {
		return s.Name
	}
	return s.String()
}
