// Command tornlog shows that seaweedfs/raft loses the entries that it appends after it has recovered from a torn log.
//
// It runs a single server without a network. It exits with 1 if an acknowledged write is lost, and with 2 on an error.
//
// Suggested fix: call l.file.Seek(readBytes, io.SeekStart) after the truncation in Log.open. No write is lost then.
// etcd merged goraft/raft#225 into its own copy of the library (etcd-io/etcd#830).
package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/seaweedfs/raft"
)

// appendText is a command that appends to the server's state, a string, and returns the result.
type appendText struct{ Text string }

func (*appendText) CommandName() string { return "append" }

func (a *appendText) Apply(server raft.Server) (any, error) {
	state := server.Context().(*string)
	*state += a.Text
	return *state, nil
}

func main() {
	raft.RegisterCommand(&appendText{})
	switch state, err := run(); {
	case err != nil:
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	case state != "abc":
		fmt.Println("an acknowledged write is lost")
		os.Exit(1)
	}
}

// run appends three letters, each in a new life of the server, and returns the final state.
func run() (state any, err error) {
	folder, err := os.MkdirTemp("", "tornlog")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(folder)
	if _, err := startAndAppend(folder, "a"); err != nil {
		return nil, err
	}
	if err := tear(filepath.Join(folder, "log")); err != nil {
		return nil, err
	}
	if _, err := startAndAppend(folder, "b"); err != nil {
		return nil, err
	}
	return startAndAppend(folder, "c")
}

// tear ends a log with a part of an entry, as a power cut during a write can.
func tear(log string) error {
	fmt.Println("tear the end of the log")
	file, err := os.OpenFile(log, os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(file, "%8x\nfewer than 46 bytes", 46)
	return errors.Join(err, file.Close())
}

// startAndAppend starts the server, commits one command and stops the server. It returns the state after the command.
func startAndAppend(folder, text string) (state any, err error) {
	server, err := raft.NewServer("n1", folder, raft.NewHTTPTransporter("/raft", time.Second), nil, new(string), "")
	if err != nil {
		return nil, err
	}
	if err := server.Start(); err != nil {
		return nil, err
	}
	defer server.Stop()
	if server.IsLogEmpty() {
		if _, err := server.Do(&raft.DefaultJoinCommand{Name: server.Name()}); err != nil {
			return nil, err
		}
	}
	for began := time.Now(); server.State() != raft.Leader; time.Sleep(10 * time.Millisecond) {
		if time.Since(began) > 10*time.Second {
			return nil, errors.New("the server did not become the leader")
		}
	}
	if state, err = server.Do(&appendText{text}); err == nil {
		fmt.Printf("start, append %q, stop: the state is %q\n", text, state)
	}
	return state, err
}
