package node_test

import (
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/crypto/bcrypt"

	"muster/nodes/auth"
	"muster/nodes/loopback"
	"muster/nodes/node"
)

// After a restart all clients behind a balancer log in at once: hundreds that share a user, and dozens that have one
// each.
func TestAllLogInAtOnce(t *testing.T) {
	const clients, users = 500, 60
	shared, err := bcrypt.GenerateFromPassword([]byte("secret"), bcrypt.DefaultCost)
	require.NoError(t, err)
	own, err := bcrypt.GenerateFromPassword([]byte("secret"), bcrypt.MinCost)
	require.NoError(t, err)
	accounts := auth.Accounts{
		SecretKey: strings.Repeat("a2tr", 11), Identity: auth.Identity{Key: "member", Value: "known"},
		Users: []auth.User{{Name: "nacos", Password: string(shared), Roles: []string{auth.AdminRole}}},
	}
	for i := range users {
		accounts.Users = append(accounts.Users, auth.User{Name: fmt.Sprint("user", i), Password: string(own)})
	}
	addresses, err := loopback.Addresses(1)
	require.NoError(t, err)
	n, err := node.Start(t.Context(), node.Options{
		Address: addresses[0], Data: t.TempDir(), Accounts: &accounts, Log: slog.New(slog.DiscardHandler),
	})
	require.NoError(t, err)
	defer func() { require.NoError(t, n.Stop(t.Context())) }()

	answers := make(chan string, clients+users)
	login := func(name string) {
		response, err := http.Post("http://"+addresses[0]+"/nacos/v1/auth/login?password=secret&username="+name, "",
			nil)
		if err != nil {
			answers <- err.Error()
			return
		}
		defer response.Body.Close()
		body, _ := io.ReadAll(response.Body)
		answers <- fmt.Sprint(response.StatusCode, " ", string(body))
	}
	for range clients {
		go login("nacos")
	}
	for i := range users {
		go login(fmt.Sprint("user", i))
	}
	for range clients + users {
		require.Contains(t, <-answers, `200 {"accessToken":`)
	}
}
