package target

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"sync"
	"time"

	"muster/model/words"
	"muster/registries"
)

// ErrAdapterFailed is wrapped by the errors of [RoleReader.Read] that say nothing about the node.
var ErrAdapterFailed = errors.New("the adapter has failed in its method Leads")

// hangingAfter is how long past its deadline an adapter may take to return.
const hangingAfter = 10 * time.Second

// RoleReader asks one node whether it leads, through the registries.RoleReporter of a user's adapter. That is linked
// only into the clients' program, so the reader keeps such a process. It is safe for concurrent use.
type RoleReader struct {
	node    int
	command *exec.Cmd
	stderr  bytes.Buffer
	// redact hides the login in what the process prints.
	redact func(string) string

	// mutex guards the exchange with the process. failure, once set, is the result of every call.
	mutex     sync.Mutex
	questions io.Writer
	answers   *json.Decoder
	failure   error
}

// NewRoleReader starts the program workload for the node with an index. The caller must close the reader.
func (c Cluster) NewRoleReader(workload string, node int) (_ *RoleReader, err error) {
	r := &RoleReader{node: node, redact: c.Access.Redactor()}
	r.command = c.command(context.Background(), workload, "--roles")
	r.command.Stderr = &r.stderr
	if r.questions, err = r.command.StdinPipe(); err != nil {
		return nil, err
	}
	answers, err := r.command.StdoutPipe()
	if err != nil {
		return nil, err
	}
	r.answers = json.NewDecoder(answers)
	if err := r.command.Start(); err != nil {
		return nil, err
	}
	return r, nil
}

// Read returns the node's state, or an error if it does not answer within a timeout.
func (r *RoleReader) Read(timeout time.Duration) (registries.State, error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.failure != nil {
		return registries.State{}, r.failure
	}
	watchdog := time.AfterFunc(timeout+hangingAfter, func() { _ = r.command.Process.Kill() })
	var answer struct {
		Leads bool
		Term  uint64
		Error string
	}
	_, err := fmt.Fprintln(r.questions, r.node, int64(timeout))
	if err == nil {
		err = r.answers.Decode(&answer)
	}
	hasHung := !watchdog.Stop()
	switch {
	case hasHung:
		r.failure = fmt.Errorf("%w: it must return when its context ends", ErrAdapterFailed)
	case err != nil:
		r.Close()
		printed := words.Truncated(r.redact(string(bytes.TrimSpace(r.stderr.Bytes()))), 500)
		r.failure = fmt.Errorf("%w: its process has ended: %s", ErrAdapterFailed, printed)
	case answer.Error != "":
		return registries.State{}, errors.New(answer.Error)
	default:
		return registries.State{Serves: true, Leads: answer.Leads, Term: answer.Term}, nil
	}
	return registries.State{}, r.failure
}

// Close ends the process.
func (r *RoleReader) Close() {
	_ = r.command.Process.Kill() // it only reads, and may have exited
	_ = r.command.Wait()
}
