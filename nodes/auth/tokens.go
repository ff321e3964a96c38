package auth

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"
)

// method selects the signing algorithm by the key's length (Nacos: NacosJwtParser).
func (g *Guard) method() *jwt.SigningMethodHMAC {
	switch bits := 8 * len(g.key); {
	case bits < 384:
		return jwt.SigningMethodHS256
	case bits < 512:
		return jwt.SigningMethodHS384
	}
	return jwt.SigningMethodHS512
}

// sign issues a token for a user.
func (g *Guard) sign(name string) (string, error) {
	token := jwt.NewWithClaims(g.method(), jwt.RegisteredClaims{
		Subject: name, ExpiresAt: jwt.NewNumericDate(time.Now().Add(g.life)),
	})
	delete(token.Header, "typ") // Nacos accepts only "alg"
	text, err := token.SignedString(g.key)
	if err != nil {
		return "", fmt.Errorf("sign a token for %q: %w", name, err)
	}
	return text, nil
}

// read verifies a token and returns its user and expiry.
func (g *Guard) read(text string) (name string, until time.Time, err error) {
	var claims jwt.RegisteredClaims
	_, err = jwt.ParseWithClaims(text, &claims, func(*jwt.Token) (any, error) { return g.key, nil },
		jwt.WithValidMethods([]string{g.method().Alg()}), jwt.WithExpirationRequired())
	if err != nil {
		return "", until, g.refusal(text, err)
	}
	return claims.Subject, claims.ExpiresAt.Time, nil
}

// refusal converts a token error to Nacos's (NacosJwtParser.parse).
func (g *Guard) refusal(text string, problem error) Refusal {
	if errors.Is(problem, jwt.ErrTokenExpired) {
		return TokenExpired
	}
	parts := strings.Split(text, ".")
	if len(parts) != 3 || parts[2] == "" {
		return TokenInvalid
	}
	unread, _, err := jwt.NewParser().ParseUnverified(text, &jwt.RegisteredClaims{})
	switch {
	case err != nil || unread.Method.Alg() != g.method().Alg():
		return TokenForeign
	case errors.Is(problem, jwt.ErrTokenSignatureInvalid):
		return TokenForged
	}
	return TokenInvalid
}
