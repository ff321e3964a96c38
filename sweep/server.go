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

// Server is a queue that runs as a program of its own on this computer. It ends with this process, however that ends.
type Server struct {
	// Address has the name and the password in it.
	Address string
	input   io.Closer
	ended   chan struct{}
	said    bytes.Buffer
}

// UserName is what clients of a queue that Start started are called.
const UserName = "muster"

// Start starts the program cmd/queue, which keeps its queue in a folder, listens at an address and lets in who knows
// the password. An empty one stands for a random one. That is kept in the folder, so that workers elsewhere find the
// queue again when it is started anew.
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
	fmt.Fprintln(input, password) // if it cannot read that, it does not get ready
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
	s.Address = at.String()
	return s, nil
}

// passwordIn returns the password that lies in a folder; a new one if there is none.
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

// Ended is closed when the program has ended.
func (s *Server) Ended() <-chan struct{} { return s.ended }

// Err says why the program ended.
func (s *Server) Err() error {
	return fmt.Errorf("the queue ended: %s", bytes.TrimSpace(s.said.Bytes()))
}

// Close ends the program and waits until it has.
func (s *Server) Close() {
	s.input.Close()
	<-s.ended
}
