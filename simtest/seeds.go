package simtest

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"muster/model/pool"
	"muster/model/run"
	"muster/model/text"
	"muster/sim/disk"
	"muster/simtest/simtestcore"
)

var (
	firstSeed = flag.Uint64("muster.seed", 1, "the first `seed` of simulated tests")
	count     = flag.Int("muster.seeds", 1, "the `number` of seeds to simulate each test with")
	// forcedDisk is the value of -muster.disk, or nil.
	forcedDisk *disk.Mode
)

func init() {
	const usage = "the `mode` of simulated disks: ext4, common or strict (default: by the seed)"
	flag.Func("muster.disk", usage, func(name string) error {
		mode, err := disk.ParseMode(name)
		forcedDisk = &mode
		return err
	})
}

// attempt is one run of a test with one seed.
type attempt struct {
	pack      string // the import path of the test's package
	test      string
	seed      uint64
	disk      disk.Mode
	chosen    bool // disk was set by chooseDisk
	blameless bool // the test failed before the seed mattered
	kinds     *failureKinds
	repeats   bool // another seed has failed in the same way
	// failure is nil unless the seed's failure has been described. next, if not empty, is a command that writes the
	// report of its run folder.
	failure *screen
	next    string
	// screen, if not empty, replaces both.
	screen string
}

// maxSeeds limits -muster.seeds. Package testing keeps every subtest in memory.
const maxSeeds = 10_000_000

// seedsByTest holds the arguments of Seeds, by the name of the test.
var seedsByTest sync.Map

// Seeds sets the number of seeds that later calls of [Run] and [Catalog] use, in this test and its subtests. The
// commands muster shrink and muster explain say how many confirm a fix. The flag -muster.seeds overrides the number,
// and -short limits it to 1.
func Seeds(t *testing.T, count int) {
	t.Helper()
	if count < 1 || count > maxSeeds {
		t.Fatalf("simtest.Seeds: the number of seeds must be from 1 to %d, got %d", maxSeeds, count)
	}
	seedsByTest.Store(t.Name(), count)
	t.Cleanup(func() { seedsByTest.Delete(t.Name()) })
}

// each runs a subtest per seed, up to -parallel at a time, and waits for all.
func each(t *testing.T, pack string, kinds *failureKinds, simulate func(*testing.T, *attempt)) {
	t.Helper()
	if *count > maxSeeds {
		t.Fatalf("-muster.seeds must be at most %d, got %d; split the seeds with -muster.seed", maxSeeds, *count)
	}
	kept, err := keptSeeds(t.Name())
	if err != nil {
		t.Fatal(err)
	}
	// The saved seeds finish first, so that no other seed is saved for one of their failures.
	seeds := chooseSeeds(kept, seedCount(t), flag.Lookup("test.run").Value.String())
	for _, group := range [][]uint64{seeds[:len(kept)], seeds[len(kept):]} {
		pool.Each(parallel(), group, func(seed uint64) { runSeed(t, pack, seed, kinds, simulate) })
	}
}

// runSeed runs the subtest of a seed, and reports whether it has passed.
func runSeed(t *testing.T, pack string, seed uint64, kinds *failureKinds, simulate func(*testing.T, *attempt)) bool {
	return t.Run(fmt.Sprintf("seed=%d", seed), func(inner *testing.T) {
		defer takeSlot()()
		a := &attempt{pack: pack, test: t.Name(), seed: seed, kinds: kinds}
		defer func() {
			if inner.Failed() && !a.blameless {
				a.keep(inner)
			}
		}()
		simulate(inner, a)
	})
}

// takeSlot waits until another world may run. It returns the function that frees the slot.
func takeSlot() (free func()) {
	slots() <- struct{}{}
	return func() { <-slots() }
}

// slots is the semaphore of running worlds, across all tests.
var slots = sync.OnceValue(func() chan struct{} { return make(chan struct{}, parallel()) })

// parallel returns the value of -parallel.
func parallel() int {
	n, err := strconv.Atoi(flag.Lookup("test.parallel").Value.String())
	if err != nil || n < 1 {
		return runtime.GOMAXPROCS(0)
	}
	return n
}

// wanted matches the seeds named in -run.
var wanted = regexp.MustCompile(`seed=(\d+)`)

// picksSeeds reports whether -run names seeds.
func picksSeeds() bool { return wanted.MatchString(flag.Lookup("test.run").Value.String()) }

// chooseSeeds lists the seeds to be run, in order.
func chooseSeeds(kept []uint64, count uint64, pattern string) []uint64 {
	var seeds []uint64
	chosen := map[uint64]bool{}
	add := func(seed uint64) {
		if !chosen[seed] {
			seeds, chosen[seed] = append(seeds, seed), true
		}
	}
	for _, seed := range kept {
		add(seed)
	}
	for _, found := range wanted.FindAllStringSubmatch(pattern, -1) {
		if seed, err := strconv.ParseUint(found[1], 10, 64); err == nil {
			add(seed)
		}
	}
	for i := range count {
		add(*firstSeed + i)
	}
	return seeds
}

// seedCount returns how many seeds a test runs from -muster.seed on.
func seedCount(t *testing.T) uint64 {
	seeds, isGiven := max(*count, 0), false
	flag.Visit(func(f *flag.Flag) { isGiven = isGiven || f.Name == "muster.seeds" })
	for name, hasMore := t.Name(), !isGiven; hasMore; name, _, hasMore = strings.CutLast(name, "/") {
		if set, isSet := seedsByTest.Load(name); isSet {
			seeds = set.(int)
			break
		}
	}
	if testing.Short() {
		seeds = min(seeds, 1)
	}
	return uint64(seeds)
}

// diskFlag precedes the disk's mode in the command that repeats a seed.
const diskFlag = " -muster.disk="

// chooseDisk sets the disk's mode: by -muster.disk, by the saved seed, or else by the seed's value. A saved seed that
// names no mode failed on disk.Ext4.
func (a *attempt) chooseDisk() error {
	a.disk, a.chosen = disk.ModeOf(a.seed), true
	if forcedDisk != nil {
		a.disk = *forcedDisk
		return nil
	}
	saved, err := text.ReadAtMost(a.file(), maxCaseBytes)
	if os.IsNotExist(err) {
		return nil
	} else if err != nil {
		return err
	}
	a.disk = disk.Ext4
	if at := strings.LastIndex(string(saved), diskFlag); at >= 0 {
		if a.disk, err = disk.ParseMode(strings.TrimSpace(string(saved[at+len(diskFlag):]))); err != nil {
			return fmt.Errorf("%s: %w", a.file(), err)
		}
	}
	return nil
}

// file returns where the seed is saved if it fails.
func (a *attempt) file() string {
	return filepath.Join(seedFolder(a.test), strconv.FormatUint(a.seed, 10))
}

// command returns the command that repeats the seed, and judges it in the same way. The disk's mode comes last.
func (a *attempt) command() string {
	pattern := strings.ReplaceAll(simtestcore.Pattern(a.test), "'", `'\''`)
	again := fmt.Sprintf("go test %s -run '%s/^seed=%d$'", a.pack, pattern, a.seed)
	if len(buildTags) > 0 {
		again += " -muster.tags=" + strings.Join(buildTags, ",")
	}
	if testing.Short() {
		again += " -short"
	}
	if *knownFile != "" {
		again += " " + run.CommandLine("-muster.known="+*knownFile)
	}
	if a.chosen && (a.disk != disk.Ext4 || disk.ModeOf(a.seed) != disk.Ext4) {
		again += diskFlag + a.disk.String()
	}
	return again
}

func (a *attempt) save() error {
	if err := os.MkdirAll(filepath.Dir(a.file()), 0o755); err != nil {
		return err
	}
	return os.WriteFile(a.file(), []byte(a.command()+"\n"), 0o644)
}

// keep saves a failing seed unless its kind of failure has one, and ends its log with the next command.
func (a *attempt) keep(t *testing.T) {
	if !a.repeats {
		if err := a.save(); err != nil {
			t.Logf("saving the seed: %v", err)
		} else {
			t.Log("go test now runs this seed first, because it is saved in " + a.file())
		}
	}
	t.Log(a.ending())
}

// seedOf returns the seed that a saved file belongs to.
func seedOf(file string) (uint64, bool) {
	number, _, _ := strings.Cut(file, ".")
	seed, err := strconv.ParseUint(number, 10, 64)
	return seed, err == nil && (number == file || strings.HasSuffix(file, ".json"))
}

func seedFolder(test string) string {
	return filepath.Join("testdata", "simtest", filepath.FromSlash(test))
}

func keptSeeds(test string) ([]uint64, error) {
	files, err := os.ReadDir(seedFolder(test))
	if err != nil && !os.IsNotExist(err) {
		return nil, fmt.Errorf("reading the saved seeds: %w", err)
	}
	var seeds []uint64
	for _, f := range files {
		if seed, ok := seedOf(f.Name()); ok {
			seeds = append(seeds, seed)
		}
	}
	slices.Sort(seeds)
	return slices.Compact(seeds), nil
}
