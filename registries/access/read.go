package access

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"muster/model/run"
)

// Read returns the access to a cluster of the named registry; "" stands for Nacos. It reads variables with getenv, and
// checks the files that they name. A login in nodes takes the place of the user and password of the environment.
//
// TLS is on if nodes or a variable asks for it, or if nodes have no scheme and a TLS setting is given.
func Read(registry string, nodes Addresses, getenv func(string) string) (Access, error) {
	a := Access{registry: family(registry)}
	for _, v := range variables(a.registry) {
		if v.value = getenv(v.name); v.value != "" && a.given[v.setting].name == "" {
			a.given[v.setting] = v
		}
	}
	if nodes.Username != "" {
		a.given[user] = variable{name: run.EnvUsername, value: nodes.Username}
	}
	if nodes.Password != "" {
		a.given[password] = variable{name: run.EnvPassword, value: nodes.Password}
	}
	var on [settings]bool
	for _, s := range []setting{useTLS, grpcTLS, handshakeFirst, skipVerify, sasl} {
		if v := a.given[s]; v.name != "" {
			value, err := strconv.ParseBool(v.value)
			if err != nil {
				return Access{}, fmt.Errorf("%s must be true or false, got %q", v.name, v.value)
			}
			on[s] = value != v.negated
		}
	}
	a.SASL, a.HandshakeFirst = on[sasl], on[handshakeFirst]
	a.Namespace, a.Partition = a.given[namespace].value, a.given[partition].value
	if err := cmp.Or(a.readLogin(), a.readTLS(nodes.Scheme, on)); err != nil {
		return Access{}, err
	}
	return a, nil
}

// readLogin sets the user, the password and the token, and checks the files of a NATS login.
func (a *Access) readLogin() error {
	named, secret := a.given[user], a.given[password]
	a.Username, a.Password, a.Token = named.value, secret.value, a.given[token].value
	// As in etcdctl, a name may contain a colon if the password has its own variable.
	if name, after, found := strings.Cut(named.value, ":"); found && named.paired && secret.name != "ETCDCTL_PASSWORD" {
		a.Username, a.Password = name, after
	}
	switch {
	case a.Username == "": // a password alone is for another command
		a.Password, a.given[password] = "", variable{}
	case a.Password == "" && a.registry == nats: // as in the nats command
		a.Username, a.Token = "", a.Username
	case a.Password == "":
		return fmt.Errorf("the user %s has no password; set %s", a.Username, a.name(password))
	}
	if a.SASL && a.Username == "" {
		return fmt.Errorf("%s needs %s and %s", a.name(sasl), a.name(user), a.name(password))
	}
	for _, s := range []setting{tokenFile, credentials, nkey} {
		if a.given[s].name == "" {
			continue
		}
		content, err := a.given[s].file()
		if err != nil {
			return err
		}
		if s == tokenFile {
			a.Token = cmp.Or(strings.TrimSpace(string(content)), a.Token)
		}
	}
	a.Credentials, a.NKey = a.given[credentials].value, a.given[nkey].value
	return nil
}

// readTLS sets TLS and GRPC. on holds the settings that are true.
func (a *Access) readTLS(scheme string, on [settings]bool) error {
	configured := on[skipVerify] || on[handshakeFirst]
	for _, s := range []setting{authority, authorityFolder, certificate, key, serverName} {
		configured = configured || a.given[s].name != ""
	}
	secure := scheme == "https" || on[useTLS] || scheme == "" && configured
	grpc := on[grpcTLS] || secure && a.given[grpcTLS].name == ""
	if !secure && !grpc {
		return nil
	}
	config := &tls.Config{
		MinVersion: tls.VersionTLS12, ServerName: a.given[serverName].value, InsecureSkipVerify: on[skipVerify],
	}
	if err := cmp.Or(a.readAuthorities(config), a.readCertificate(config)); err != nil {
		return err
	}
	if secure {
		a.TLS = config
	}
	if grpc {
		a.GRPC = config.Clone()
		a.GRPC.NextProtos = []string{"h2"}
	}
	return nil
}

// readAuthorities replaces the system's certificate authorities, if a variable names others.
func (a *Access) readAuthorities(config *tls.Config) error {
	from := cmp.Or(a.given[authority], a.given[authorityFolder])
	if from.name == "" {
		return nil
	}
	files := []variable{from}
	if from.setting == authorityFolder {
		entries, err := os.ReadDir(from.value)
		if err != nil {
			return fmt.Errorf("%s: %w", from.name, err)
		}
		files = nil
		for _, entry := range entries {
			path := filepath.Join(from.value, entry.Name())
			if info, err := os.Stat(path); err != nil || !info.IsDir() {
				files = append(files, variable{name: from.name, value: path})
			}
		}
	}
	config.RootCAs = x509.NewCertPool()
	found := false
	for _, v := range files {
		content, err := v.file()
		if err != nil {
			return err
		}
		found = config.RootCAs.AppendCertsFromPEM(content) || found
	}
	if !found {
		return fmt.Errorf("%s: %s holds no certificate in PEM format", from.name, from.value)
	}
	return nil
}

// readCertificate adds the client's certificate, if a variable names one.
func (a *Access) readCertificate(config *tls.Config) error {
	public, private := a.given[certificate], a.given[key]
	if public.name == "" && private.name == "" {
		return nil
	}
	if public.name == "" || private.name == "" {
		return fmt.Errorf("mutual TLS needs both %s and %s, but only %s is set",
			a.name(certificate), a.name(key), public.name+private.name)
	}
	chain, chainErr := public.file()
	secret, secretErr := private.file()
	if err := cmp.Or(chainErr, secretErr); err != nil {
		return err
	}
	if strings.Contains(string(secret), "ENCRYPTED") {
		return fmt.Errorf("%s: the key has a passphrase; decrypt it with openssl pkey", private.name)
	}
	pair, err := tls.X509KeyPair(chain, secret)
	if err != nil {
		return fmt.Errorf("%s and %s must be a certificate and its key in PEM format: %w", public.name, private.name,
			err)
	}
	if leaf, now := pair.Leaf, time.Now(); leaf != nil && (now.Before(leaf.NotBefore) || now.After(leaf.NotAfter)) {
		return fmt.Errorf("%s: the certificate is valid only from %s to %s", public.name,
			leaf.NotBefore.Format(time.RFC3339), leaf.NotAfter.Format(time.RFC3339))
	}
	config.Certificates = []tls.Certificate{pair}
	return nil
}

// fileLimit is the size of the largest file that is read, in bytes. All public authorities together take 300 kB.
const fileLimit = 16 << 20

// file reads the file that the variable names. Errors leave out the value, which may be a secret in place of a path.
func (v variable) file() ([]byte, error) {
	if strings.Contains(v.value, "-----BEGIN") {
		return nil, fmt.Errorf("%s must be the path of a file, not its content", v.name)
	}
	var content []byte
	file, err := os.Open(v.value)
	if err == nil {
		defer file.Close()
		content, err = io.ReadAll(io.LimitReader(file, fileLimit+1))
	}
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		err = failed.Err
	}
	switch {
	case err != nil:
		return nil, fmt.Errorf("%s: cannot read the file that it names: %w", v.name, err)
	case len(content) > fileLimit:
		return nil, fmt.Errorf("%s: the file that it names is larger than %d MiB", v.name, fileLimit>>20)
	}
	return content, nil
}
