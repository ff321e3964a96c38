package natsclient

import (
	"errors"
	"fmt"
	"strings"

	natsgo "github.com/nats-io/nats.go"

	"muster/registries/access"
)

// loginOptions returns the library's options for TLS and a login.
func loginOptions(a access.Access) ([]natsgo.Option, error) {
	// The library would print the server's errors. forbidden returns them instead.
	options := []natsgo.Option{natsgo.ErrorHandler(func(*natsgo.Conn, *natsgo.Subscription, error) {})}
	if a.TLS != nil {
		if options = append(options, natsgo.Secure(a.TLS)); a.HandshakeFirst {
			options = append(options, natsgo.TLSHandshakeFirst())
		}
	}
	options = append(options, natsgo.UserInfo(a.Username, a.Password), natsgo.Token(a.Token))
	switch {
	case a.Credentials != "":
		options = append(options, natsgo.UserCredentials(a.Credentials))
	case a.NKey != "":
		option, err := natsgo.NkeyOptionFromSeed(a.NKey)
		if err != nil {
			return nil, fmt.Errorf("%w: NATS_NKEY must name a file with a user's seed: %w", access.ErrDenied, err)
		}
		options = append(options, option)
	}
	return options, nil
}

// refused wraps access.ErrDenied around the error of a connection attempt, if the login was at fault.
func refused(err error) error {
	for _, reason := range []error{
		natsgo.ErrAuthorization, natsgo.ErrAuthExpired, natsgo.ErrAuthRevoked, natsgo.ErrAccountAuthExpired,
		natsgo.ErrNkeysNotSupported,
	} {
		if errors.Is(err, reason) {
			return fmt.Errorf("%w: %w", access.ErrDenied, err)
		}
	}
	if strings.Contains(err.Error(), "error signing nonce") { // the credentials file has no valid seed
		return fmt.Errorf("%w: %w", access.ErrDenied, err)
	}
	return err
}

// forbidden adds the server's complaint about a permission to the error of a request, which merely times out.
func forbidden(socket *natsgo.Conn, err error) error {
	if last := socket.LastError(); err != nil && errors.Is(last, natsgo.ErrPermissionViolation) {
		return fmt.Errorf("%w: %v: %w", access.ErrDenied, last, err)
	}
	return err
}
