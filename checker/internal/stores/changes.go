package stores

import (
	"slices"

	"muster/checker/history"
	"muster/model"
	"muster/model/kv"
)

// changeLog holds the known changes of a store, by revision.
type changeLog map[uint64][]kv.Entry

// changeLogOf collects the writes whose revisions are known, then the changes that only watches reported.
func changeLogOf(in history.Input, writes *writeLog) changeLog {
	log := changeLog{}
	add := func(e kv.Entry) {
		if _, known := log.at(e.Revision, e.Key); !known && e.Revision > 0 {
			log[e.Revision] = append(log[e.Revision], e)
		}
	}
	for _, write := range writes.all {
		add(write.Entry)
	}
	for _, r := range in.History.Records {
		if r.Call == model.Watched && r.Data != nil {
			for _, e := range r.Data.Entries {
				add(e)
			}
		}
	}
	return log
}

// at returns what a revision did to a key.
func (l changeLog) at(revision uint64, key string) (change kv.Entry, known bool) {
	if i := slices.IndexFunc(l[revision], func(e kv.Entry) bool { return e.Key == key }); i >= 0 {
		return l[revision][i], true
	}
	return kv.Entry{}, false
}

// before returns the previous change of e's key. It is known only if all revisions in between are.
func (l changeLog) before(e kv.Entry) (change kv.Entry, known bool) {
	for revision := e.Revision - 1; l[revision] != nil && !known; revision-- {
		change, known = l.at(revision, e.Key)
	}
	return change, known
}
