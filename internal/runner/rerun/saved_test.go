package rerun

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/sim"
	"muster/sim/guest"
	"muster/sim/trace"
)

func TestSavedRecordKeepsWhatFits(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	fingerprint := trace.Fingerprint{Step: time.Millisecond}
	for range savedSums {
		fingerprint.Sums = append(fingerprint.Sums, random.Uint32())
	}
	record := Run{Lasted: time.Hour, Fingerprint: fingerprint}.Record(t.Context())
	record.Anchors, record.Names = Anchors{}, []string{"./shop"}
	var sites []string
	for line := 1; line <= 400; line++ {
		sites = append(sites, fmt.Sprint("store.go:", line))
		record.Anchors["shop/"+sites[line-1]] = Anchor{Text: random.Uint32(), Before: random.Uint32()}
		at := time.Duration(random.Int64())
		record.SetDelays([]run.Delay{{T: at, Machine: "n1", File: "shop/store.go", Line: line}})
	}
	record.Followed = &record.Delays
	for name, c := range map[string]struct {
		limit, faults int
		// anchors is how many are left without the cache.
		anchors int
		partial bool
	}{
		"plain":            {limit: 200_000, anchors: 400},
		"compressed":       {limit: 50_000, anchors: 400},
		"without delays":   {limit: 4000, faults: 2, anchors: 2, partial: true},
		"only fingerprint": {limit: 4000, faults: 400, partial: true},
	} {
		t.Run(name, func(t *testing.T) {
			cache, file := t.TempDir(), filepath.Join(t.TempDir(), "7.rerun")
			t.Setenv("HOME", cache)
			t.Setenv("XDG_CACHE_HOME", cache)
			note, err := record.Save(file, c.limit, sites[:c.faults], nil)
			require.NoError(t, err)
			require.Equal(t, c.partial, note != "", note)
			info, err := os.Stat(file)
			require.NoError(t, err)
			require.LessOrEqual(t, info.Size(), int64(c.limit))
			read, err := Read(file)
			require.NoError(t, err)
			require.Equal(t, record, *read)

			require.NoError(t, os.RemoveAll(cache))
			read, err = Read(file)
			require.NoError(t, err)
			require.Len(t, read.Anchors, c.anchors)
			_, same := read.Compare(fingerprint)
			require.True(t, same)
			if c.partial {
				sentence, _ := read.Compare(trace.Fingerprint{Step: time.Millisecond, Sums: []uint32{1}})
				require.Contains(t, sentence, "not in this computer's cache")
				read.Anchors = nil // the program has no sources
				require.Nil(t, read.Plan(t.Context(), []guest.Program{{SHA256: "edited"}}).Follow, "the seed draws")
			}
		})
	}
}

func TestSavedRecordLeavesTheDelaysOfARegistryToTheSeed(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	record := Run{Fingerprint: trace.Fingerprint{Step: time.Millisecond, Sums: []uint32{1}}}.Record(t.Context())
	record.SetDelays([]run.Delay{{T: 1, Machine: "shop"}})
	for range 1000 {
		record.SetDelays([]run.Delay{{T: time.Duration(random.Int64()), Machine: "etcd1"}})
	}
	file := filepath.Join(t.TempDir(), "7.rerun")
	note, err := record.Save(file, 4000, nil, []string{"etcd1"})
	require.NoError(t, err)
	require.Empty(t, note)
	read, err := Read(file)
	require.NoError(t, err)
	require.Equal(t,
		&sim.Recorded{Machines: map[string][]sim.RecordedDelay{"shop": {{At: 1}}}, Drawn: []string{"etcd1"}},
		read.Plan(t.Context(), []guest.Program{{SHA256: "edited"}}).Follow)
}

func TestRecordOfFormat1IsRead(t *testing.T) {
	const released = `{"format":1,"programs":["ab"],"names":["./shop"],"step_ns":2000000,"sums":"AQAAAA==",
		"anchors":{"shop/a.go:3":{"text":1,"function":2,"nth":3,"of":4,"in_package":5,"others":6,"before":7,"after":8}},
		"delays":{"until_ns":9,"machines":{"n1":[{"t":1,"for_ns":2,"file":"shop/a.go","line":3,"visit":4}]}},
		"followed":{"until_ns":5}}`
	file := filepath.Join(t.TempDir(), "7.rerun")
	require.NoError(t, os.WriteFile(file, []byte(released), 0o666))
	read, err := Read(file)
	require.NoError(t, err)
	want := Record{
		Format: 1, Programs: []string{"ab"}, Names: []string{"./shop"}, Step: 2 * time.Millisecond,
		Sums: []byte{1, 0, 0, 0}, Anchors: Anchors{"shop/a.go:3": {1, 2, 3, 4, 5, 6, 7, 8}},
		Delays: sim.Recorded{Until: 9}, Followed: &sim.Recorded{Until: 5},
	}
	want.SetDelays([]run.Delay{{T: 1, For: 2, Machine: "n1", File: "shop/a.go", Line: 3, Visit: 4}})
	require.Equal(t, want, *read)
}
