//go:build unix

package fastengine

import (
	"fmt"
	"io"
	"math"

	"golang.org/x/sys/unix"
)

// The limits below which Go's runtime runs out of memory even in a small scenario, and the limit on data from which a
// large one is likely to fit, in bytes.
const (
	minAddresses = 3 << 30
	minData      = 768 << 20
	ampleData    = 8 << 30
)

// CheckLimits fails if a limit on memory is too low to simulate. It warns in log of one that a run may reach, because
// Go's runtime does not name the limit when it runs out of memory. The engine itself explains a shortage of addresses.
func CheckLimits(log io.Writer) error {
	addresses, data := limitOn(unix.RLIMIT_AS), limitOn(unix.RLIMIT_DATA)
	switch {
	case addresses < minAddresses:
		return fmt.Errorf("ulimit -v is %s, too little address space to simulate; %s is enough for a small scenario "+
			"on the slower engine, and ulimit -v unlimited for any", asLimit(addresses), asLimit(minAddresses))
	case data < minData:
		return fmt.Errorf("ulimit -d is %s, too little memory to simulate; %s is enough for a small scenario, "+
			"and ulimit -d unlimited for any", asLimit(data), asLimit(minData))
	case data < ampleData:
		fmt.Fprintf(log, "muster: ulimit -d is %s; if memory runs out, lower --jobs or set ulimit -d unlimited\n",
			asLimit(data))
	}
	return nil
}

// asLimit formats a size in bytes as ulimit does, and for people.
func asLimit(size uint64) string {
	return fmt.Sprintf("%d (%.2f GiB)", size>>10, float64(size)/(1<<30))
}

// noLimit is the least value that stands for no limit on any system.
const noLimit = math.MaxInt64

func limitOn(resource int) uint64 {
	var limit unix.Rlimit
	if unix.Getrlimit(resource, &limit) != nil {
		return noLimit
	}
	return uint64(limit.Cur)
}

func hasAddressLimit() bool { return limitOn(unix.RLIMIT_AS) < noLimit }
