package simtest

import (
	"reflect"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
)

// Run calls f once per seed, each in a subtest with a new world. Seeds that failed before come first. Then come
// -muster.seeds seeds from -muster.seed on; both default to 1, and -short limits the count to 1. Up to -parallel seeds
// run at once, so calls of f must not share state.
//
// A failing seed is saved in testdata/simtest. Commit it with the fix.
func Run(t *testing.T, f func(w *World)) {
	t.Helper()
	each(t, packageOf(f), func(t *testing.T, a *attempt) {
		ended := make(chan struct{})
		defer close(ended)
		go a.watch(ended)
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, a)
			returned := false
			defer func() {
				if !returned && !t.Failed() && !t.Skipped() { // it panics, and the process ends at once
					a.keep(t)
				}
			}()
			f(w)
			returned = true
		})
	})
}

// packageOf returns the import path of the package that a test function is in.
func packageOf(f func(w *World)) string {
	name := runtime.FuncForPC(reflect.ValueOf(f).Pointer()).Name()
	slash := strings.LastIndex(name, "/") + 1
	element, _, _ := strings.Cut(name[slash:], ".")
	return strings.TrimSuffix(name[:slash]+element, "_test")
}
