package main

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/jwt/v2"
	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nkeys"
	"github.com/stretchr/testify/require"

	"muster/internal/search/sweep"
)

// must returns a value that a test cannot do without.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// ownServer starts a NATS server with JetStream, as somebody might run one, at the loopback address.
func ownServer(t *testing.T, o *server.Options) *server.Server {
	o.Host, o.Port, o.NoSigs, o.NoLog = "127.0.0.1", server.RANDOM_PORT, true, true
	o.TLSTimeout, o.AuthTimeout = 600, 600
	o.JetStream, o.JetStreamMaxMemory, o.StoreDir = true, 64<<20, cmp.Or(o.StoreDir, t.TempDir())
	own := must(server.NewServer(o))
	own.Start()
	t.Cleanup(own.WaitForShutdown)
	t.Cleanup(own.Shutdown)
	require.True(t, own.ReadyForConnections(time.Hour))
	return own
}

func fileWith(t *testing.T, content []byte) string {
	path := filepath.Join(t.TempDir(), "file")
	require.NoError(t, os.WriteFile(path, content, 0o600))
	return path
}

// withAccount gives a server an operator and an account, and returns the credentials file of a user.
func withAccount(t *testing.T, o *server.Options) string {
	operator, account, user := must(nkeys.CreateOperator()), must(nkeys.CreateAccount()), must(nkeys.CreateUser())
	o.TrustedKeys, o.AccountResolver = []string{must(operator.PublicKey())}, &server.MemAccResolver{}
	o.SystemAccount = must(must(nkeys.CreateAccount()).PublicKey())
	ours := jwt.NewAccountClaims(must(account.PublicKey()))
	ours.Limits.JetStreamLimits = jwt.JetStreamLimits{MemoryStorage: -1, DiskStorage: -1, Streams: -1, Consumer: -1}
	for _, claims := range []*jwt.AccountClaims{ours, jwt.NewAccountClaims(o.SystemAccount)} {
		require.NoError(t, o.AccountResolver.Store(claims.Subject, must(claims.Encode(operator))))
	}
	token := must(jwt.NewUserClaims(must(user.PublicKey())).Encode(account))
	return fileWith(t, must(jwt.FormatUserConfig(token, must(user.Seed()))))
}

// TestAnyNATSServerIsAQueue: one with mutual TLS and accounts, which accepts only a complete login.
func TestAnyNATSServerIsAQueue(t *testing.T) {
	certified := httptest.NewTLSServer(nil)
	certified.Close()
	pair := certified.TLS.Certificates[0]
	options := &server.Options{
		TLS: true, TLSConfig: &tls.Config{Certificates: []tls.Certificate{pair}, ClientAuth: tls.RequireAnyClientCert},
	}
	credentials := withAccount(t, options)
	certificate := fileWith(t, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: pair.Certificate[0]}))
	key := fileWith(t, pem.EncodeToMemory(
		&pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(pair.PrivateKey))}))
	whole := sweep.Login{Credentials: credentials, Authority: certificate, Certificate: certificate, Key: key}
	address := ownServer(t, options).ClientURL()

	for name, c := range map[string]struct {
		change func(*sweep.Login)
		want   string
	}{
		"no authority": {func(l *sweep.Login) { l.Authority = "" }, "x509"},
		// The error is an alert or a reset, whichever comes first.
		"no certificate": {func(l *sweep.Login) { l.Certificate = "" }, address},
		"no credentials": {func(l *sweep.Login) { l.Credentials = "" }, "Authorization Violation"},
		"a stranger's":   {func(l *sweep.Login) { l.Credentials = withAccount(t, &server.Options{}) }, "Authorization"},
	} {
		login := whole
		c.change(&login)
		_, err := sweep.Connect(address, login)
		require.ErrorContains(t, err, c.want, name)
	}
	reported, err := sweepWith(t, connectTo(t, address, whole), single(3), answering(build), 0)
	require.NoError(t, err)
	require.Len(t, reported, 3)
}

// TestMessagesShowNoSecret, however the address is written. A worker does not wait for such a queue.
func TestMessagesShowNoSecret(t *testing.T) {
	host := ownServer(t, &server.Options{Authorization: "token"}).Addr().String()
	for _, before := range []string{
		"nats://muster:guess@", "nats://guess@", "muster:guess@", "nats://muster:guess%zz@",
	} {
		_, err := sweep.Connect(before+host, sweep.Login{})
		require.ErrorContains(t, err, host)
		require.NotContains(t, err.Error(), "guess")
		require.NotErrorIs(t, err, sweep.ErrUnreachable)
	}
}

// A sweep reaches its own queue with any password, and a worker's address may have a comma as it is.
func TestPasswordsWithCommas(t *testing.T) {
	t.Setenv(roleVariable, "queue")
	for _, password := range []string{"a,b", "4222,x:y", "a, /@%#?é"} {
		own, err := sweep.Start(t.Context(), os.Args[0], t.TempDir(), "127.0.0.1:0", password)
		require.NoError(t, err)
		t.Cleanup(own.Close)
		addresses := []string{own.Address}
		if !strings.Contains(password, "/") {
			addresses = append(addresses, "nats://muster:"+password+own.Address[strings.LastIndex(own.Address, "@"):])
		}
		for _, address := range addresses {
			queue, err := sweep.Connect(address, sweep.Login{})
			require.NoError(t, err, address)
			queue.Close()
		}
	}
}
