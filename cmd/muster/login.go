package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"time"

	"github.com/spf13/cobra"

	"muster/model/run"
	"muster/nodes/client/login"
	"muster/scenarios"
)

// targetLogin is the timeout for logging in to a node of a target.
const targetLogin = 5 * time.Second

// loginFlags hold the credentials for a target that requires authentication.
type loginFlags struct{ username, password string }

func (f *loginFlags) register(command *cobra.Command) {
	command.Flags().StringVar(&f.username, "username", "", "log in to the target as this `user`")
	command.Flags().StringVar(&f.password, "password", "",
		"the user's `password`; prefer $"+run.EnvPassword+", since other users can see command lines")
}

// read validates the flags and returns the login. The password may come from the environment.
func (f loginFlags) read(target bool) (scenarios.Login, error) {
	switch {
	case f.username == "" && f.password == "":
		return scenarios.Login{}, nil
	case !target:
		return scenarios.Login{}, errors.New(
			"--username and --password are for a --target: the nodes that are started here have accounts of their own")
	case f.username == "":
		return scenarios.Login{}, errors.New("--password without --username: want both")
	}
	login := scenarios.Login{Name: f.username, Password: f.password}
	if login.Password == "" {
		login.Password = os.Getenv(run.EnvPassword)
	}
	if login.Password == "" {
		return scenarios.Login{}, fmt.Errorf("--username %s: want --password, or %s in the environment",
			f.username, run.EnvPassword)
	}
	return login, nil
}

// checkAnonymous sends an anonymous query to the node at a base URL, and returns an error if it requires a login. Every
// other request would be refused, too. Nacos answers 403.
func checkAnonymous(ctx context.Context, node string) error {
	ctx, cancel := context.WithTimeout(ctx, targetLogin)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet,
		node+"/nacos/v1/ns/instance/list?serviceName=muster-login", nil)
	if err != nil {
		return fmt.Errorf("--target: %w", err)
	}
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return fmt.Errorf("--target: asking whether it wants a login: %w", err)
	}
	answer.Body.Close()
	if answer.StatusCode == http.StatusForbidden || answer.StatusCode == http.StatusUnauthorized {
		return fmt.Errorf("--target: %s answers %s: the cluster wants a login: --username", node, answer.Status)
	}
	return nil
}

// logIn checks credentials against the nodes at some base URLs. It does nothing for an empty login.
func logIn(ctx context.Context, nodes []string, who scenarios.Login) error {
	session, err := login.New(login.Options{Nodes: nodes, Name: who.Name, Password: who.Password, Timeout: targetLogin})
	if err == nil {
		_, err = session.Token(ctx)
	}
	if err != nil {
		return fmt.Errorf("--target: %w", err)
	}
	return nil
}
