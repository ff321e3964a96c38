package trace_test

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/seeded"
	"muster/sim/trace"
)

func fingerprintOf(records []trace.Record) trace.Fingerprint {
	recorder := trace.NewRecorder(nil)
	for i, r := range records {
		if recorder.Add(r); i%7 == 0 {
			fork := recorder.Clone(nil)
			recorder.Add(trace.Record{At: r.At + time.Minute, Kind: trace.Send})
			recorder = fork
		}
	}
	return recorder.Fingerprint()
}

func TestFingerprintCoversDisks(t *testing.T) {
	for _, pair := range [][2]trace.Record{
		{{Kind: trace.Write, Content: []byte("1")}, {Kind: trace.Write, Content: []byte("2")}},
		{{Kind: trace.Sync, Number: 1}, {Kind: trace.Sync, Number: 2}},
		{{Kind: trace.Disk, Text: "create a"}, {Kind: trace.Disk, Text: "unlink a"}},
	} {
		require.NotEqual(t, fingerprintOf(pair[:1]), fingerprintOf(pair[1:]))
	}
}

func TestFingerprintShowsWhenRunsDiffer(t *testing.T) {
	random := rand.New(rand.NewPCG(seeded.Salted(1), 0))
	for range 300 {
		var records []trace.Record
		gap := int64(time.Microsecond) << random.IntN(24)
		for at := time.Duration(0); len(records) < 50; at += time.Duration(random.Int64N(gap)) {
			records = append(records, trace.Record{At: at, Kind: trace.Delivered, Machine: "n1", Sum: random.Uint64()})
		}
		original, i := fingerprintOf(records), random.IntN(len(records))
		if random.IntN(2) == 0 {
			original = original.AtMost(16)
			require.LessOrEqual(t, len(original.Sums), 16)
		}
		at := records[i].At

		logged := slices.Insert(slices.Clone(records), i, trace.Record{At: at, Kind: trace.Console, Text: "debug"})
		_, _, differs := original.Differs(fingerprintOf(logged))
		require.False(t, differs)

		changed := slices.Clone(records)
		changed[i].Sum++
		for _, other := range [][]trace.Record{changed, records[:i], slices.Delete(slices.Clone(records), i, i+1)} {
			later := fingerprintOf(other)
			for _, pair := range [][2]trace.Fingerprint{{original, later}, {later, original}} {
				from, to, differs := pair[0].Differs(pair[1])
				require.True(t, differs)
				require.True(t, from <= at && at < to, "%v is not from %v to %v", at, from, to)
				require.LessOrEqual(t, to-from, max(time.Millisecond, records[len(records)-1].At/4))
			}
		}
	}
}
