package sweep

import (
	"bufio"
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/google/renameio/v2"
)

// Server is a local queue in a child process. It ends with this process, even if that is killed.
type Server struct {
	// Address includes the user name and password.
	Address string
	input   io.Closer
	ended   chan struct{}
	said    bytes.Buffer
}

// UserName is the user of a queue started by Start.
const UserName = "muster"

// Start runs program (cmd/queue) with a data folder and a listen address. If password is empty, a random one is
// generated and saved in the folder, so that remote workers can reconnect after a restart.
func Start(ctx context.Context, program, folder, listen, password string) (*Server, error) {
	if password = strings.TrimSpace(password); password == "" {
		var err error
		if password, err = passwordIn(folder); err != nil {
			return nil, fmt.Errorf("queue: %w", err)
		}
	}
	s := &Server{ended: make(chan struct{})}
	command := exec.Command(program, folder, listen)
	command.Stderr = &s.said
	input, err := command.StdinPipe()
	if err != nil {
		return nil, fmt.Errorf("queue: %w", err)
	}
	output, err := command.StdoutPipe()
	if err != nil {
		return nil, fmt.Errorf("queue: %w", err)
	}
	if err := command.Start(); err != nil {
		return nil, fmt.Errorf("queue: %w", err)
	}
	s.input = input
	stop := context.AfterFunc(ctx, func() { input.Close() })
	defer stop()
	fmt.Fprintln(input, password) // a failure shows up in the next read
	address, err := bufio.NewReader(output).ReadString('\n')
	go func() {
		if err := command.Wait(); err != nil {
			fmt.Fprint(&s.said, err)
		}
		close(s.ended)
	}()
	if err != nil {
		input.Close()
		<-s.ended
		return nil, errors.Join(ctx.Err(), s.Err())
	}
	at := url.URL{Scheme: "nats", User: url.UserPassword(UserName, password), Host: strings.TrimSpace(address)}
	s.Address = strings.ReplaceAll(at.String(), ",", "%2C") // a comma would separate two addresses
	return s, nil
}

// passwordIn returns the password saved in a folder, creating one if necessary.
func passwordIn(folder string) (string, error) {
	path := filepath.Join(folder, "password")
	password, err := os.ReadFile(path)
	if err == nil && len(password) > 0 {
		return string(password), nil
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return "", err
	}
	fresh := rand.Text()
	return fresh, renameio.WriteFile(path, []byte(fresh), 0o600)
}

// Ended returns a channel that is closed when the process has ended.
func (s *Server) Ended() <-chan struct{} { return s.ended }

// Err returns why the process ended.
func (s *Server) Err() error {
	return fmt.Errorf("the queue exited: %s", bytes.TrimSpace(s.said.Bytes()))
}

// Close stops the program and waits for it to exit.
func (s *Server) Close() {
	s.input.Close()
	<-s.ended
}
