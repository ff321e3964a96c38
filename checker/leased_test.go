package checker

import (
	"testing"
	"time"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/kv"
)

// A lease of 10 s is granted at 1 s, and its key is seen at 5 s.
func TestLeased(t *testing.T) {
	renewed := func(from float64, phase model.Phase) *sketch {
		s := persistentSketch()
		return s.does("holder", model.Grant, "", 1, 2, model.OK, func(invoked, completed *model.Record) {
			invoked.Data = &kv.Data{TTL: 10 * time.Second, Entries: []kv.Entry{{Key: "k"}}}
			completed.Data = &kv.Data{Lease: 7}
		}).does("holder", model.Renew, "", from, from+1, phase, func(invoked, completed *model.Record) {
			invoked.Data, completed.Data = &kv.Data{Lease: 7}, &kv.Data{}
		}).readsStore(model.Range, "", 5, "a")
	}
	gone := func(s *sketch, from float64) *sketch {
		return s.readsStore(model.Range, "", from).readsStore(model.Range, "", 90)
	}
	there := func(from float64) *sketch { return renewed(8, model.OK).readsStore(model.Range, "", from, "a") }
	again := func(s *sketch, from float64, phase model.Phase, why string) *sketch {
		return s.does("holder", model.Renew, "", from, from+1, phase, func(invoked, completed *model.Record) {
			invoked.Data, completed.Data, completed.Error = &kv.Data{Lease: 7}, &kv.Data{}, why
		})
	}
	const notFound = "refused: etcdserver: requested lease not found"
	checkExamples(t, Leased, []example{
		{"it stays, then goes", gone(there(17), 19), Holds, "found 2 times"},
		{"it goes early", gone(renewed(8, model.OK), 17), Violated, "keep it alive until 18.000 s"},
		{"a renewal without an answer promises nothing", gone(renewed(8, model.Unknown), 17), Holds, ""},
		{"nor does a late one", gone(renewed(12, model.OK), 17), Holds, ""},
		{"a timely one after it does", gone(again(renewed(12, model.OK), 14, model.OK, ""), 17), Violated,
			"keep it alive until 24.000 s"},
		{"it is renewed after its end", again(gone(there(17), 19), 21, model.OK, ""), Violated, "ended by 19.100 s"},
		{"it is not found after its end", again(gone(there(17), 19), 21, model.Fail, notFound), Holds, ""},
		{"it is not found while it lives", again(gone(there(6), 19), 12, model.Fail, notFound), Violated, "not found"},
		{"a renewal is not sent", again(gone(there(17), 19), 12, model.Fail, "connection refused"), Holds, ""},
		{"it stays too long", there(30), Violated, "after they had expired"},
		{"a fault prolongs it", gone(there(30).fault("crash", 15, 20), 60), Holds, ""},
		{"nobody looks after its end", there(17), Undecided, "both are needed"},
	})
}
