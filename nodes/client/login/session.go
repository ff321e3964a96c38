package login

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"
)

// paths are the routes for a login, in the order in which they are tried. Nacos 3.2 need not have the first.
var paths = []string{"/nacos/v1/auth/login", v3Path, "/nacos/v1/auth/users/login"}

// errNoRoute means that a node does not have one of the paths.
var errNoRoute = errors.New("the node has no route for logins")

const (
	v3Path = "/nacos/v3/auth/user/login"
	// A token is renewed in the last 1/window of its lifetime (SecurityProxy).
	window = 10
	// retryDelay is how long a new token is kept despite refusals. It is also the pause after a failed renewal.
	retryDelay = 5 * time.Second
	// answerLimit is the maximum size of a login response, in bytes.
	answerLimit = 64 << 10
)

// ErrRefused means that the name or password is wrong.
var ErrRefused = errors.New("the registry rejected the user name or password")

// Options configures a Session.
type Options struct {
	// Nodes are the base URLs of the cluster's nodes, such as http://10.0.0.1:8848.
	Nodes []string
	// Name and Password are the user's.
	Name, Password string
	// Timeout limits one login at one node.
	Timeout time.Duration
	// Dial opens connections. The default is plain TCP.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// TLS is used for nodes whose URL starts with https://. It may be nil.
	TLS *tls.Config
}

// Session holds a client's token. It is safe for concurrent use. A nil Session is anonymous.
type Session struct {
	options Options
	http    *http.Client
	// turn serializes logins. It is a channel so that waiting can be canceled.
	turn chan struct{}
	// first is the index of the node that answered last. turn guards it.
	first int

	mu    sync.Mutex
	token string
	// The token was received at got, is renewed from renew on, and expires at ends.
	got, renew, ends time.Time
}

// New returns a session that logs in on first use. It returns nil, nil if name and password are empty.
func New(options Options) (*Session, error) {
	if options.Name == "" && options.Password == "" {
		return nil, nil
	}
	if options.Name == "" || options.Password == "" {
		return nil, errors.New("login needs both a user name and a password, or neither")
	}
	if len(options.Nodes) == 0 || options.Timeout <= 0 {
		return nil, fmt.Errorf("login needs at least one node and a positive timeout, got %d nodes and %v",
			len(options.Nodes), options.Timeout)
	}
	s := &Session{options: options, turn: make(chan struct{}, 1)}
	dial := options.Dial
	if dial == nil {
		dial = (&net.Dialer{KeepAlive: -1}).DialContext
	}
	s.http = &http.Client{
		Transport: &http.Transport{
			DialContext: dial, DisableKeepAlives: true, DisableCompression: true,
			TLSClientConfig: options.TLS, TLSHandshakeTimeout: options.Timeout,
		},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Timeout:       options.Timeout,
	}
	return s, nil
}

// Token returns a valid token, logging in if necessary. A nil session returns "".
func (s *Session) Token(ctx context.Context) (string, error) {
	if s == nil {
		return "", nil
	}
	if token := s.fresh(); token != "" {
		return token, nil
	}
	select {
	case s.turn <- struct{}{}:
		defer func() { <-s.turn }()
	case <-ctx.Done():
		return "", fmt.Errorf("wait for another login as %s: %w", s.options.Name, ctx.Err())
	}
	if token := s.fresh(); token != "" {
		return token, nil
	}
	now := time.Now()
	token, err := s.logIn(ctx)
	if err == nil {
		return token, nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.token != "" && now.Before(s.ends) {
		s.renew = now.Add(retryDelay)
		return s.token, nil
	}
	return "", err
}

// fresh returns the token, or "" if it is due for renewal.
func (s *Session) fresh() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Now().Before(s.renew) {
		return s.token
	}
	return ""
}

// Refused records that a node refused a token, and reports whether a retry with a new one may help. If the token is
// recent, the refusal is about permissions and the result is false.
func (s *Session) Refused(token string) bool {
	if s == nil || token == "" {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if token != s.token {
		return true
	}
	if time.Since(s.got) < retryDelay {
		return false
	}
	s.token = ""
	return true
}

// logIn asks one node after another for a token, and keeps it.
func (s *Session) logIn(ctx context.Context) (token string, err error) {
	var problems []error
	for range s.options.Nodes {
		token, err := s.logInAt(ctx, s.options.Nodes[s.first])
		if err == nil {
			return token, nil
		}
		problems = append(problems, err)
		if errors.Is(err, ErrRefused) {
			break
		}
		// This comes first, or callers with a short deadline would never get past a silent node.
		s.first = (s.first + 1) % len(s.options.Nodes)
		if ctx.Err() != nil {
			break
		}
	}
	return "", errors.Join(problems...)
}

// logInAt uses the first path that a node has. It does not remember the path, since the node may be upgraded.
func (s *Session) logInAt(ctx context.Context, node string) (token string, err error) {
	for _, path := range paths {
		if token, err = s.post(ctx, node, path); !errors.Is(err, errNoRoute) {
			break
		}
	}
	return token, err
}

func (s *Session) post(ctx context.Context, node, path string) (token string, err error) {
	form := url.Values{"username": {s.options.Name}, "password": {s.options.Password}}
	target := strings.TrimSuffix(node, "/") + path
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, target, strings.NewReader(form.Encode()))
	if err != nil {
		return "", fmt.Errorf("log in: %w", err)
	}
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	response, err := s.http.Do(request)
	if err != nil {
		return "", fmt.Errorf("log in as %s: %w", s.options.Name, err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(io.LimitReader(response.Body, answerLimit))
	if err != nil {
		return "", fmt.Errorf("log in as %s at %s: %w", s.options.Name, node, err)
	}
	var said struct {
		Token string `json:"accessToken"`
		Life  int64  `json:"tokenTtl"`
	}
	switch {
	case response.StatusCode == http.StatusForbidden || response.StatusCode == http.StatusUnauthorized:
		return "", fmt.Errorf("log in as %s at %s: %w", s.options.Name, node, ErrRefused)
	case response.StatusCode == http.StatusNotFound || response.StatusCode == http.StatusGone ||
		response.StatusCode == http.StatusNotImplemented:
		return "", fmt.Errorf("log in as %s at %s: status %d: %w",
			s.options.Name, node, response.StatusCode, errNoRoute)
	case response.StatusCode == http.StatusInternalServerError && path == v3Path:
		return "", fmt.Errorf("log in as %s at %s: status 500, which Nacos 3 also answers to a wrong password: %.200q",
			s.options.Name, node, body)
	case response.StatusCode != http.StatusOK:
		return "", fmt.Errorf("log in as %s at %s: status %d: %.200q", s.options.Name, node, response.StatusCode, body)
	case json.Unmarshal(body, &said) != nil || said.Token == "" || said.Life <= 0:
		return "", fmt.Errorf("log in as %s at %s: the answer (%d bytes) has no valid accessToken and tokenTtl",
			s.options.Name, node, len(body))
	}
	life := time.Duration(said.Life) * time.Second
	s.mu.Lock()
	defer s.mu.Unlock()
	s.token, s.got = said.Token, time.Now()
	s.renew, s.ends = s.got.Add(life-life/window), s.got.Add(life)
	return s.token, nil
}
