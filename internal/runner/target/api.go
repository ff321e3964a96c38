package target

import (
	"fmt"

	"muster/model"
	"muster/registries/access"
)

// describeAPI says which of Nacos's APIs a run uses, and what follows from that.
func describeAPI(a access.Access, protocol model.Protocol) string {
	const limited = "clients update an instance by registering it again, and empty services are left to expire"
	if a.API == access.GRPCOnly {
		return "using Nacos's gRPC API alone, since no HTTP API works at every node\n" + limited
	}
	text := "HTTP API v1"
	if a.API.IsV3() {
		text = "HTTP API v3"
	}
	if protocol == model.GRPC {
		text = "gRPC API, and its " + text + " for the other clients and the clean-up"
	}
	if a.API == access.V3Client {
		text += "\nthe admin API is closed, so " + limited + "\nto use it, " + a.LoginAdvice()
	}
	return "using Nacos's " + text
}

// Supports returns an error if a load needs a part of Nacos's API that a contacted cluster does not offer.
func (c Cluster) Supports(load model.Load) error {
	api, variety := c.Access.API, load.Variety
	if !api.IsV3() && api != access.GRPCOnly {
		return nil
	}
	lacks := func(who, what string) error {
		return fmt.Errorf("%s needs %s, which the target does not offer", who, what)
	}
	const admin = "access to the admin API"
	switch {
	case variety.FullHeartbeats:
		return lacks("load.variety.full_heartbeats", "HTTP API v1")
	case variety.AlwaysFullHeartbeats:
		return lacks("load.variety.always_full_heartbeats", "HTTP API v1")
	case variety.NewestAPI > 1:
		return lacks("load.variety.newest_api", "HTTP API v1")
	case (variety.Probe.OverHTTP() || variety.Probe == model.ProbeNone) && !api.Administers():
		return lacks("load.variety.probe", admin)
	}
	for _, script := range load.Scripted {
		who, overHTTP := fmt.Sprintf("the scripted client %q", script.Name), script.Protocol != model.GRPC
		for _, action := range script.Actions {
			switch action.Do {
			case model.DeleteService, model.CreateNamespace, model.DeleteNamespace, model.ListNamespaces:
				if !api.Administers() {
					return lacks(who, admin)
				}
			case model.Pushed:
				if overHTTP {
					return lacks(who, "the UDP pushes of HTTP API v1")
				}
			default:
				if overHTTP && api == access.GRPCOnly {
					return lacks(who, "an HTTP API")
				}
			}
		}
	}
	return nil
}
