package progress

import (
	"fmt"
	"slices"
	"sync"
	"time"
)

// task is work that describes its own progress.
type task struct {
	describe func() string

	mutex       sync.Mutex // guards the other fields
	description string
	described   time.Time
}

// tasks holds the tasks of the process, oldest first. A build begins many calls below the step that has a writer.
var tasks struct {
	sync.Mutex
	all []*task
}

// Track adds the result of describe to the periodic lines of every IfSlow, until stop is called. While there is none,
// it prints such lines to [Stderr] itself. describe may be slow.
func Track(describe func() string) (stop func()) {
	t := &task{describe: describe}
	tasks.Lock()
	defer tasks.Unlock()
	tasks.all = append(tasks.all, t)
	stopped := make(chan struct{})
	go t.report(stopped)
	return func() {
		close(stopped)
		tasks.Lock()
		defer tasks.Unlock()
		tasks.all = slices.DeleteFunc(tasks.all, func(other *task) bool { return other == t })
	}
}

// report prints the lines that no IfSlow prints.
func (t *task) report(stopped <-chan struct{}) {
	began := time.Now()
	for {
		select {
		case <-stopped:
			return
		case <-time.After(repeatEvery):
		}
		if reporters.Load() == 0 {
			fmt.Fprintf(Stderr(), "… %v so far: %s\n", time.Since(began).Round(time.Second), t.recentDescription())
		}
	}
}

// tracked describes the tasks that are under way.
func tracked() (descriptions []string) {
	tasks.Lock()
	all := slices.Clone(tasks.all)
	tasks.Unlock()
	for _, t := range all {
		descriptions = append(descriptions, t.recentDescription())
	}
	return descriptions
}

// recentDescription lets steps that report at about the same time share one call of describe.
func (t *task) recentDescription() string {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if time.Since(t.described) > repeatEvery/4 {
		t.description, t.described = t.describe(), time.Now()
	}
	return t.description
}
