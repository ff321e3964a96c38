//go:build !lean

package main

import (
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"muster/model/run"
	"muster/scenarios"
)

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
			"--username and --password need --target; the nodes that muster starts have their own accounts")
	case f.username == "":
		return scenarios.Login{}, errors.New("--password needs --username")
	}
	login := scenarios.Login{Name: f.username, Password: f.password}
	if login.Password == "" {
		login.Password = os.Getenv(run.EnvPassword)
	}
	if login.Password == "" {
		return scenarios.Login{}, fmt.Errorf("--username %s needs --password, or %s in the environment",
			f.username, run.EnvPassword)
	}
	return login, nil
}
