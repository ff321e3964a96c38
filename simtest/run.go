package simtest

import (
	"reflect"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
)

// Run simulates a test once for each seed, in a subtest of the seed's name: the seeds with which it has failed before,
// and then those that the flags -muster.seed and -muster.seeds say: 1, unless told otherwise. With -short, there is one
// besides those that have failed. As many run at a time as -parallel says, so f keeps to itself what it remembers.
//
// A seed with which the test fails is kept in testdata/simtest, to be committed with what mends it.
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
