package run

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"time"
)

// Delay is a line of delays.jsonl: a fault made one goroutine wait before an operation.
type Delay struct {
	// T is the true time at which the delay began, and For its length.
	T         time.Duration `json:"t"`
	For       time.Duration `json:"for_ns"`
	Machine   string        `json:"machine"`
	Goroutine int64         `json:"goroutine"`
	// Operation is what the goroutine was about to do, such as "Mutex.Lock()".
	Operation string `json:"operation"`
	// Function, File and Line are the innermost frame outside the standard library.
	Function string `json:"function"`
	File     string `json:"file"`
	Line     int    `json:"line"`
	// Visit counts the preemption points of that line at that time, from 1. It is 0 if that is not known.
	Visit int `json:"visit,omitempty"`
	// Fault is the position of the cause in Plan.Injections, from 1.
	Fault int `json:"fault"`
}

// Site returns where the goroutine was delayed, in the form that a fault takes: "example.com/shop/store.go:88".
func (d Delay) Site() string { return fmt.Sprintf("%s:%d", d.File, d.Line) }

// String returns "n2: a goroutine was delayed 12 ms before `Mutex.Lock()` at store.go:88".
func (d Delay) String() string {
	return fmt.Sprintf("%s: a goroutine was delayed %s before `%s` at %s:%d",
		d.Machine, d.Length(), d.Operation, path.Base(d.File), d.Line)
}

// Length returns For with two or three digits: "1.5 ms", "120 ms".
func (d Delay) Length() string {
	length, unit, name := d.For, time.Microsecond, " µs"
	if length >= time.Second {
		unit, name = time.Second, " s"
	} else if length >= time.Millisecond {
		unit, name = time.Millisecond, " ms"
	}
	if length >= 10*unit {
		length = length.Round(unit)
	}
	return strconv.FormatFloat(float64(length.Round(unit/10))/float64(unit), 'f', -1, 64) + name
}

// SiteDelays summarizes the delays at one site.
type SiteDelays struct {
	Count int
	// Machines are sorted.
	Machines []string
	Longest  Delay
}

// DelaysBySite groups delays by site. The site with the most comes first.
func DelaysBySite(delays []Delay) (sites []SiteDelays) {
	index := map[string]int{}
	for _, d := range delays {
		at, known := index[d.Site()]
		if !known {
			at, sites = len(sites), append(sites, SiteDelays{Longest: d})
			index[d.Site()] = at
		}
		site := &sites[at]
		site.Count++
		if d.For > site.Longest.For {
			site.Longest = d
		}
		if i, listed := slices.BinarySearch(site.Machines, d.Machine); !listed {
			site.Machines = slices.Insert(site.Machines, i, d.Machine)
		}
	}
	slices.SortStableFunc(sites, func(a, b SiteDelays) int { return cmp.Compare(b.Count, a.Count) })
	return sites
}
