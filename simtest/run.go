package simtest

import (
	"reflect"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
)

// Run calls f once per seed, each in a subtest with a new world. Seeds that failed before come first. Then come
// -muster.seeds seeds from -muster.seed on; both default to 1, and -short limits the count to 1. Up to -parallel seeds
// run at once, so calls of f must not share state.
//
// A failing seed is saved in testdata/simtest. Commit it with the fix.
func Run(t *testing.T, f func(w *World)) {
	t.Helper()
	refuseNesting(t, "simtest.Run")
	failed := t.Failed()
	var explained atomic.Bool // a seed has failed
	each(t, packageOf(f), func(seed *testing.T, a *attempt) {
		skipped := contain(t, seed, func(b *bubble) { f(newWorld(b, a)) })
		if seed.Failed() {
			explained.Store(true)
		} else if skipped {
			seed.SkipNow()
		}
	})
	if t.Failed() && !failed && !explained.Load() {
		t.Log("the test has failed but none of its seeds has, so none was saved: " + outerHint)
	}
}

// packageOf returns the import path of the package that a test function is in.
func packageOf(f func(w *World)) string {
	name := runtime.FuncForPC(reflect.ValueOf(f).Pointer()).Name()
	slash := strings.LastIndex(name, "/") + 1
	element, _, _ := strings.Cut(name[slash:], ".")
	return strings.TrimSuffix(name[:slash]+element, "_test")
}
