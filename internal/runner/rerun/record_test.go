package rerun

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/sim/trace"
)

func TestRecordIsReadAsWritten(t *testing.T) {
	fingerprint := trace.Fingerprint{Step: 4 * time.Millisecond, Sums: []uint32{1, 2, 3}}
	record := Run{Lasted: time.Second, Fingerprint: fingerprint}.Record(t.Context())
	record.SetDelays([]run.Delay{{T: 1, For: 2, Machine: "n1", File: "a.go", Line: 3, Visit: 4}})
	file := filepath.Join(t.TempDir(), "7.rerun")
	read, err := Read(file)
	require.NoError(t, err)
	require.Nil(t, read)

	require.NoError(t, record.Write(file))
	read, err = Read(file)
	require.NoError(t, err)
	require.Equal(t, record, *read)
	for want, sums := range map[string][]uint32{
		"the run stayed the same: its messages, disk writes and faults are identical": {1, 2, 3},
		"the run stayed the same until 8ms, and differs within the next 4ms":          {1, 2, 4},
		"the run differs from its start, within the first 4ms":                        {2},
	} {
		sentence, same := read.Compare(trace.Fingerprint{Step: fingerprint.Step, Sums: sums})
		assert.Equal(t, want, sentence)
		assert.Equal(t, sums[len(sums)-1] == 3, same)
	}
}

var damaged = map[string]string{
	``:                                "the file is empty",
	`{"format": 3, "sums": 1}`:        "unsupported format 3",
	`{"format": 2, "packed": "AAAA"}`: "the compressed data is damaged",
	`{"format": 1}`:                   "step_ns must be a power of two of milliseconds",
	`{"format": 1, "step_ns": 3e6}`:   "step_ns",
	`{"format":1,"step_ns":-1000000}`: "step_ns must be",
	`{"format":1,"step_ns":1000000}`:  "sums must hold",
}

func TestDamagedRecordIsRefused(t *testing.T) {
	file := filepath.Join(t.TempDir(), "7.rerun")
	for text, want := range damaged {
		require.NoError(t, os.WriteFile(file, []byte(text), 0o666))
		_, err := Read(file)
		assert.ErrorContains(t, err, file)
		assert.ErrorContains(t, err, want)
	}
}

func FuzzDecode(f *testing.F) {
	for text := range damaged {
		f.Add(text)
	}
	f.Add(`{"format":1,"step_ns":2000000,"sums":"AAAAAA==","anchors":{"shop/store.go:7":{"text":1},":":{}}}`)
	f.Fuzz(func(t *testing.T, text string) {
		r, err := decode([]byte(text))
		if err != nil {
			return
		}
		_, same := r.Compare(r.Fingerprint())
		require.True(t, same)
		r.Compare(trace.Fingerprint{Step: time.Millisecond, Sums: []uint32{1}})
		sourcesWith(map[string]string{"store.go": store}).find(r.Anchors).Site("store.go:7")
	})
}
