package target

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"muster/registries/access"
)

// This file finds out which of Nacos's APIs a cluster offers. It only reads. The default settings offer:
//
//	release   HTTP v1, v2            HTTP v3 for clients, gRPC   HTTP v3 for administrators
//	2.x       yes                    only gRPC                   no
//	3.0, 3.1  v1's client routes     yes                         with a login
//	3.2       no                     yes                         with a login
//	3.3       no                     with a login                with a login

// The requests that show whether a family of routes exists. They stay in a namespace that the login must be able to
// read anyway.
const (
	scope      = "?namespaceId=muster-check&groupName=DEFAULT_GROUP"
	v1List     = "/nacos/v1/ns/instance/list" + scope + "&serviceName=check"
	v1Metrics  = "/nacos/v1/ns/operator/metrics"
	v1Self     = "/nacos/v1/core/cluster/self"
	v3List     = "/nacos/v3/client/ns/instance/list" + scope + "&serviceName=check"
	v3Services = "/nacos/v3/admin/ns/service/list" + scope + "&pageNo=1&pageSize=1"
)

// NacosAPI is a running cluster.
type NacosAPI struct {
	// URLs are the nodes' base URLs.
	URLs []string
	// Access must have a Session if it has a login.
	Access access.Access
	// Dial opens connections. The default is plain TCP.
	Dial access.Dial
}

// Detect returns the best API that all nodes offer. The error for a missing login or permission matches
// access.ErrDenied.
func (c NacosAPI) Detect(ctx context.Context) (access.API, error) {
	api, err := c.detectHTTP(ctx)
	if err == nil || errors.Is(err, access.ErrDenied) || errors.Is(err, errNotReady) {
		return api, err
	}
	if grpcErr := c.CheckGRPC(ctx); grpcErr != nil {
		if errors.Is(err, errNoAnswer) {
			return "", err
		}
		return "", fmt.Errorf("the target offers no API of Nacos that muster can use: %w; %w; "+
			"if it is another registry, name it with --registry", err, grpcErr)
	}
	return access.GRPCOnly, nil
}

var (
	errNoAnswer = errors.New("the target does not answer")
	errNotReady = errors.New("the target is not ready")
)

func (c NacosAPI) detectHTTP(ctx context.Context) (access.API, error) {
	metrics := c.get(ctx, v1Metrics)
	for _, a := range metrics {
		if a.err != nil {
			return "", fmt.Errorf("%w: %w", errNoAnswer, a.err)
		}
	}
	v1 := c.get(ctx, v1List)
	if err := c.denial(v1); err != nil && !c.Access.HasLogin() {
		return "", err
	}
	// Nacos 3.0 keeps only the clients' part of version 1.
	if v1.all(answer.ok) && !c.get(ctx, v1Self).some(answer.absent) {
		return access.V1, nil
	}
	v3 := c.get(ctx, v3List)
	switch {
	case v3.all(answer.ok) && c.get(ctx, v3Services).all(answer.ok):
		return access.V3, nil
	case v3.all(answer.ok):
		return access.V3Client, nil
	case v1.all(answer.ok):
		return access.V1, nil
	}
	if err := cmp.Or(c.denial(v1), c.denial(v3)); err != nil {
		return "", err
	}
	// A node that has the routes but fails is for the run to judge. r-nacos requires a login for its metrics too.
	likeNacos := metrics.all(func(a answer) bool { return a.status == http.StatusOK || a.denied() })
	switch {
	case v3.some(answer.ok) && !v3.some(answer.absent) && !v1.some(answer.ok):
		if c.get(ctx, v3Services).some(answer.ok) {
			return access.V3, nil
		}
		return access.V3Client, nil
	case likeNacos && !v1.some(answer.absent):
		return access.V1, nil
	}
	for _, a := range slices.Concat(v1, v3) {
		if a.status == http.StatusServiceUnavailable {
			return "", fmt.Errorf("%w: %v; try again when all nodes serve", errNotReady, a)
		}
	}
	return "", fmt.Errorf("HTTP v1: %v; HTTP v3: %v", v1.firstFailure(), v3.firstFailure())
}

// denial returns an error with advice if a node has denied a request.
func (c NacosAPI) denial(all answers) error {
	for _, a := range all {
		if a.denied() {
			return fmt.Errorf("%w: %v; %s", access.ErrDenied, a, c.Access.LoginAdvice())
		}
	}
	return nil
}
