package live

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"muster/checker/history"
	"muster/internal/runner/execution"
	"muster/model/host"
	"muster/model/run"
	"muster/model/serverlog"
)

// readyWithin is how long a node may take to become ready.
const readyWithin = 30 * time.Second

// lineMax is the length at which an output line is split. Typical records have a few hundred bytes.
const lineMax = 1 << 20

// process is a program that can be stopped and restarted.
type process struct {
	name string
	// arguments is the command line. It is empty if the program cannot be started.
	arguments   []string
	environment []string
	// folder is the working directory; empty means muster's own.
	folder string
	// log is its registries.Command.Log, and logStart the size of that file before the current boot.
	log      string
	logStart int64
	// variables counts the entries of environment that come from a release's command.
	variables int
	// role, if not nil, translates a line that announces a role into an event.
	role func(line string) (event string, ok bool)
	// upgrade, if not nil, switches to the command of another release.
	upgrade func() error
	// since is the origin of true time.
	since time.Time
	// starts is the start-up timeout; 0 means readyWithin.
	starts  time.Duration
	printed func(run.LogLine)
	exited  func(t time.Duration, reason string, orderly bool)
	// isApplication is set for a provider or a consumer.
	isApplication bool
	// untilAccepts, if not nil, waits until the program accepts connections. It is then ready, whatever it logs.
	untilAccepts func(context.Context) error

	mutex   sync.Mutex
	boot    int
	command *exec.Cmd
	// streams are its standard output and standard error.
	streams []io.Closer
	// done is closed when the program has exited and all its output is recorded.
	done chan struct{}
	// spoke is closed at the first line on standard error, and ready at run.EventNodeReady. See also untilAccepts.
	spoke, ready         chan struct{}
	spokeOnce, readyOnce *sync.Once
	// isKilled is set when the stage kills the program, and isAskedToEnd when it sends SIGTERM. The exit is then not
	// reported, unless the program crashes while it shuts down.
	isKilled, isAskedToEnd bool
	used                   time.Duration
	// stopThrottling is nil unless the program is throttled.
	stopThrottling func()
	// stops counts the SIGSTOPs sent by throttle.
	stops  atomic.Int64
	output output
}

// start starts or restarts the program.
func (p *process) start() error {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.runningLocked() {
		return errors.New("the program is already running")
	}
	if len(p.arguments) == 0 {
		return fmt.Errorf("%w: only muster's own node can join a running cluster", execution.ErrUnsupported)
	}
	command := exec.Command(p.arguments[0], p.arguments[1:]...)
	command.Env, command.Dir = p.environment, p.folder
	// A separate session keeps Ctrl-C away, so that the stage can stop its programs in order. Where Linux shares
	// processor time by session (autogroup), it also keeps a node that starts from starving the others.
	command.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	stdout, err := command.StdoutPipe()
	if err != nil {
		return fmt.Errorf("start %s: %w", p.name, err)
	}
	stderr, err := command.StderrPipe()
	if err != nil {
		return fmt.Errorf("start %s: %w", p.name, err)
	}
	if info, err := os.Stat(p.log); err == nil {
		p.logStart = info.Size()
	}
	release, err := host.StartGuarded(command)
	if err != nil {
		return fmt.Errorf("start %s: %w", p.name, err)
	}
	p.boot, p.streams = p.boot+1, []io.Closer{stdout, stderr}
	p.command, p.done, p.output = command, make(chan struct{}), output{}
	p.isKilled = false
	p.isAskedToEnd = false
	p.spoke, p.spokeOnce = make(chan struct{}), new(sync.Once)
	p.ready, p.readyOnce = make(chan struct{}), new(sync.Once)
	go func(boot int, done chan struct{}) {
		defer close(done)
		defer release()
		p.supervise(command, boot, stdout, stderr)
	}(p.boot, p.done)
	return nil
}

// supervise records the output and the exit of one boot of the program.
func (p *process) supervise(command *exec.Cmd, boot int, stdout, stderr io.Reader) {
	ctx, gone := context.WithCancel(context.Background())
	var pumps, probe sync.WaitGroup
	if p.untilAccepts != nil {
		probe.Go(func() {
			if p.untilAccepts(ctx) == nil {
				p.started(true)
			}
		})
	}
	pumps.Go(func() { p.pump(boot, 1, stdout) })
	pumps.Go(func() { p.pump(boot, 2, stderr) })
	pumps.Wait()
	err := command.Wait()
	at := time.Since(p.since)
	gone()
	probe.Wait()

	p.mutex.Lock()
	p.used += command.ProcessState.UserTime() + command.ProcessState.SystemTime()
	reason := p.output.reason(p.arguments, command.ProcessState)
	complies := p.isAskedToEnd && history.Exit{Reason: reason}.Complies()
	isExpected := p.isKilled || complies
	if cause := p.loggedCause(); cause != "" && command.ProcessState.ExitCode() > 0 {
		reason = command.ProcessState.String() + ": " + cause
	}
	p.mutex.Unlock()
	if !isExpected {
		p.exited(at, reason, err == nil)
	}
}

// pump timestamps and records the lines of one stream.
func (p *process) pump(boot, stream int, from io.Reader) {
	lines := bufio.NewReaderSize(from, 1<<16)
	var long strings.Builder
	for {
		part, more, err := lines.ReadLine()
		if err != nil {
			return
		}
		at := time.Since(p.since)
		long.Write(part)
		if more && long.Len() < lineMax {
			continue
		}
		line := run.LogLine{T: at, Boot: boot, Stream: stream, Text: long.String()}
		long.Reset()
		p.mutex.Lock()
		p.output.add(line)
		role := p.role
		p.mutex.Unlock()
		p.notice(line)
		p.printed(line)
		if role != nil {
			if event, ok := role(line.Text); ok {
				p.says(boot, event)
			}
		}
	}
}

// notice updates spoke and ready from a line of output.
func (p *process) notice(line run.LogLine) {
	if line.Stream != 2 {
		return
	}
	event, ok := run.ParseNodeEvent(p.name, line)
	p.started(ok && event.Name == run.EventNodeReady)
}

// started records that the program has shown a sign of life, and whether it is ready.
func (p *process) started(ready bool) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.spokeOnce.Do(func() { close(p.spoke) })
	if ready {
		p.readyOnce.Do(func() { close(p.ready) })
	}
}

// boots returns how often the program has been started, and whether it is running.
func (p *process) boots() (int, bool) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return p.boot, p.runningLocked()
}

// awaitReady waits until the node is ready.
func (p *process) awaitReady(ctx context.Context) error {
	within := cmp.Or(p.starts, readyWithin)
	p.mutex.Lock()
	ready, done := p.ready, p.done
	p.mutex.Unlock()
	select {
	case <-ready:
		return nil
	case <-done:
		return fmt.Errorf("%s exited before it was ready: %s", p.name, p.last())
	case <-time.After(within):
		if p.untilAccepts != nil {
			return fmt.Errorf("%s did not accept connections at its --addr within %v: %s", p.name, within, p.last())
		}
		return fmt.Errorf("%s was not ready within %v: %s", p.name, within, p.last())
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (p *process) last() string {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if cause := cmp.Or(p.loggedCause(), serverlog.Cause(strings.Join(p.output.first, "\n"))); cause != "" {
		return cause
	}
	if p.output.last() == "" {
		return "it logged nothing"
	}
	return "its last log line: " + p.output.last()
}

// loggedCause returns the fatal error that the current boot has written to the program's own log, or "".
func (p *process) loggedCause() string { return serverlog.Cause(serverlog.Tail(p.log, p.logStart)) }

// refusedFlag returns the flag that made the program exit and the line that names it, or empty strings.
func (p *process) refusedFlag() (flag, line string) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.runningLocked() || p.command.ProcessState.Success() {
		return "", ""
	}
	return serverlog.RefusedFlag(p.arguments, p.output.first)
}

// firstLines returns the beginning of what the program has printed since its last start.
func (p *process) firstLines() []string {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return slices.Clone(p.output.first)
}

// restart stops the program, which may still be shutting down, and starts it again.
func (p *process) restart() error {
	if err := p.end(orderlyEnd); err != nil {
		return err
	}
	return p.start()
}

// running reports whether the program runs, paused or not.
func (p *process) running() bool {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return p.runningLocked()
}

func (p *process) runningLocked() bool {
	select {
	case <-p.done:
		return false
	default:
		return p.command != nil
	}
}

// kill sends SIGKILL and waits for the program to exit.
func (p *process) kill() error {
	p.unthrottle()
	p.mutex.Lock()
	if !p.runningLocked() {
		p.mutex.Unlock()
		return nil
	}
	p.isKilled = true
	done, streams := p.done, p.streams
	err := p.send(syscall.SIGKILL)
	p.mutex.Unlock()
	if err != nil && !errors.Is(err, os.ErrProcessDone) {
		return err
	}
	select {
	case <-done:
	case <-time.After(orderlyEnd): // a child in a session of its own keeps the output open; the run's mark finds it
		for _, stream := range streams {
			stream.Close()
		}
		<-done
	}
	return nil
}

func (p *process) pause() error  { return unlessDone(p.signal(syscall.SIGSTOP)) }
func (p *process) resume() error { return unlessDone(p.signal(syscall.SIGCONT)) }

// throttlePeriod is the length of one stop-and-continue cycle of a throttled program.
const throttlePeriod = 50 * time.Millisecond

// throttle imitates a CPU quota: the program runs only for a share of each period, until unthrottle.
func (p *process) throttle(share float64) {
	p.unthrottle()
	stop, stopped := make(chan struct{}), make(chan struct{})
	runs := time.Duration(share * float64(throttlePeriod))
	go func() {
		defer close(stopped)
		for {
			for _, phase := range []struct {
				signal os.Signal
				lasts  time.Duration
			}{{syscall.SIGSTOP, throttlePeriod - runs}, {syscall.SIGCONT, runs}} {
				// The signal fails, harmlessly, while the program is down.
				if p.signal(phase.signal) == nil && phase.signal == syscall.SIGSTOP {
					p.stops.Add(1)
				}
				select {
				case <-stop:
					_ = p.signal(syscall.SIGCONT)
					return
				case <-time.After(phase.lasts):
				}
			}
		}
	}()
	p.stopThrottling = func() { close(stop); <-stopped }
}

// unthrottle lets the program run at full speed.
func (p *process) unthrottle() {
	if p.stopThrottling != nil {
		p.stopThrottling()
		p.stopThrottling = nil
	}
}

// terminate sends SIGTERM, if the program runs, and does not wait.
func (p *process) terminate() error {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if !p.runningLocked() {
		return nil
	}
	p.isAskedToEnd = !p.isApplication // the run waits for an application's exit
	p.output.beginShutdown()
	return unlessDone(p.send(syscall.SIGTERM))
}

// unlessDone returns the error of a signal, unless the program had ended.
func unlessDone(err error) error {
	if errors.Is(err, os.ErrProcessDone) {
		return nil
	}
	return err
}

func (p *process) signal(signal os.Signal) error {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if !p.runningLocked() {
		return os.ErrProcessDone
	}
	return p.send(signal)
}

// send sends a signal to the program. One that stops or resumes it also goes to its children, because a script may
// have started the server.
func (p *process) send(signal os.Signal) error {
	whole := []syscall.Signal{syscall.SIGKILL, syscall.SIGTERM, syscall.SIGSTOP, syscall.SIGCONT}
	if number, _ := signal.(syscall.Signal); slices.Contains(whole, number) &&
		syscall.Kill(-p.command.Process.Pid, number) == nil {
		return nil
	}
	return p.command.Process.Signal(signal)
}

// reread sends SIGHUP, which makes a running node reload its files. A node that is down reads them when it starts. One
// that is starting gets the signal once it is ready: it would die without a handler, even if it has logged something.
func (p *process) reread() error {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if !p.runningLocked() {
		return nil
	}
	program, ready, done := p.command.Process, p.ready, p.done
	select {
	case <-ready:
		if err := program.Signal(syscall.SIGHUP); err != nil && !errors.Is(err, os.ErrProcessDone) {
			return fmt.Errorf("cannot make %s reload its files: %w", p.name, err)
		}
	default:
		go func() { // the plan must not wait: a later step may be the one that lets the node start
			select {
			case <-ready:
				_ = program.Signal(syscall.SIGHUP) // it may have exited meanwhile
			case <-done:
			}
		}()
	}
	return nil
}

// notify sends a signal that makes a running program do something. It first waits for the program's first log line:
// before that, no handler is installed and the signal would kill it.
func (p *process) notify(signal os.Signal, do string) error {
	p.mutex.Lock()
	running, spoke, done := p.runningLocked(), p.spoke, p.done
	p.mutex.Unlock()
	if !running {
		return nil
	}
	select {
	case <-spoke:
	case <-done:
		return nil
	case <-time.After(readyWithin):
		return fmt.Errorf("cannot make %s %s: it logged nothing within %v of its start", p.name, do, readyWithin)
	}
	if err := p.signal(signal); err != nil && !errors.Is(err, os.ErrProcessDone) && p.running() {
		return fmt.Errorf("cannot make %s %s: %w", p.name, do, err)
	}
	return nil
}

// end sends SIGTERM and waits. It kills the program, and returns an error, if that takes longer than timeout.
func (p *process) end(timeout time.Duration) error {
	p.unthrottle()
	p.mutex.Lock()
	if !p.runningLocked() {
		p.mutex.Unlock()
		return nil
	}
	p.isAskedToEnd = true
	p.output.beginShutdown()
	done := p.done
	err := p.send(syscall.SIGTERM)
	if err == nil {
		err = p.send(syscall.SIGCONT)
	}
	p.mutex.Unlock()
	if err != nil && !errors.Is(err, os.ErrProcessDone) {
		return fmt.Errorf("terminate %s: %w", p.name, err)
	}
	select {
	case <-done:
		return nil
	case <-time.After(timeout):
		return errors.Join(fmt.Errorf("%s did not exit within %v of SIGTERM", p.name, timeout), p.kill())
	}
}

// spent returns the processor time of all boots that have ended.
func (p *process) spent() time.Duration {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return p.used
}
