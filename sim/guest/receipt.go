package guest

import (
	"bytes"
	"os"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"muster/model/cache"
)

// receipt records what a module was built from. While it holds, Build needs neither the go command nor the module's
// content.
type receipt struct {
	Inputs inputs
	// Sum is the fingerprint of the inputs.
	Sum string
	// SHA256 is the module's hash. It was verified when the module's file had Stamp.
	SHA256 string
	Stamp  stamp
}

// watch is called before go build. The function that it returns is called afterwards, and returns a receipt without the
// module's part. That is nil if it is not certain what the go command has read.
func (j *job) watch(p *plan) func() *receipt {
	// Outside a module, and for a pattern, any new folder may change which packages are meant.
	if j.tools.setting.sum == "" || !j.tools.inModule() || strings.Contains(j.pack, "...") {
		return func() *receipt { return nil }
	}
	start := time.Now()
	in := j.inputsOf(p)
	before := j.fingerprint(in, start)
	current := p.Modules == j.hashModules(p.Packages) && len(p.edited()) == 0
	return func() *receipt {
		after := j.fingerprint(in, start)
		untouched := after.sum() == before.sum() && bytes.Equal(after.touches.Sum(nil), before.touches.Sum(nil))
		if !current || !untouched || after.sum() == "" || settingOf(j.given, j.tools.named) != j.tools.setting {
			return nil
		}
		return &receipt{Inputs: in, Sum: after.sum()}
	}
}

// receiptOf returns the file of a module's receipt.
func receiptOf(module string) string { return strings.TrimSuffix(module, ".wasm") + ".receipt" }

// issue completes a receipt with the module that has just been stored, and writes it.
func (j *job) issue(r *receipt, module []byte, sum string) {
	r.SHA256 = sum
	// Where locks do not work, another process may have replaced the file already.
	if stamp := stampOf(j.module); hasContent(j.module, module) {
		r.Stamp = stamp
		verified.LoadOrStore(verification{sum, stamp}, &mapping{})
	}
	_ = writeJSON(receiptOf(j.module), r) // it only saves the next call a build
}

// upToDate returns the result of the last build, if another would give the same.
func (j *job) upToDate() (Program, bool) {
	var r receipt
	if !readJSON(receiptOf(j.module), &r) || r.Sum != j.fingerprint(r.Inputs, time.Now()).sum() || r.Sum == "" {
		return Program{}, false
	}
	if j.module != j.compiled() && !noted(j.module, r.SHA256) {
		return Program{}, false // Find would not find it
	}
	// Marking the file as used changes its stamp, so that is done only as often as pruning requires.
	if stampOf(j.module) != r.Stamp || time.Since(time.Unix(0, r.Stamp.Modified)) > cache.Spared/2 {
		cache.Use(j.module)
		r.Stamp = stampOf(j.module)
		if content, err := os.ReadFile(j.module); err != nil || hashOf(content) != r.SHA256 {
			return Program{}, false
		}
		_ = writeJSON(receiptOf(j.module), r) // it only saves the next call a hash
	}
	verified.LoadOrStore(verification{r.SHA256, r.Stamp}, &mapping{})
	return j.program(r.SHA256, r.Stamp.Size), true
}

// verification says that the file with a stamp has a hash.
type verification struct {
	sum   string
	stamp stamp
}

// mapping is the content of a verified file, from its first use until the process exits.
type mapping struct {
	once    sync.Once
	content []byte // nil if the file cannot be mapped
}

// verified holds a *mapping for each verification from this process's receipts.
var verified sync.Map

// mapVerified returns a file's content without copying or hashing it, if a receipt vouches for its hash. Builds replace
// a module's file and never write to it, so the content stays the same.
func mapVerified(path, sum string) ([]byte, bool) {
	file, err := os.Open(path)
	if err != nil {
		return nil, false
	}
	defer file.Close()
	var status unix.Stat_t
	if unix.Fstat(int(file.Fd()), &status) != nil {
		return nil, false
	}
	found, ok := verified.Load(verification{sum, stampFrom(&status)})
	if !ok {
		return nil, false
	}
	m := found.(*mapping)
	m.once.Do(func() {
		m.content, _ = unix.Mmap(int(file.Fd()), 0, int(status.Size), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE)
	})
	return m.content, m.content != nil
}
