package scenarios

import (
	"fmt"
	"slices"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// subscribersOver is the number of subscribers in scenarios that have any.
const subscribersOver = 3

// Over returns the scenario with clients that speak another protocol. It adapts bounds and expectations to that
// protocol. For gRPC it also adds subscribers and drops the faults that affect only datagrams. A load that
// [model.Load.KeepsProtocols] stays as it is.
func (s Scenario) Over(protocol model.Protocol) Scenario {
	if s.Load.KeepsProtocols() {
		return s
	}
	if s.Load.Protocol != model.GRPC && protocol == model.GRPC {
		s.Bounds = s.Bounds.OfConnections()
	}
	if s.Load.Protocol == model.GRPC && protocol != model.GRPC {
		s.Bounds.UnhealthyAfter, s.Bounds.RemovedAfter, s.Bounds.ExpirySlack = 0, 0, 0
	}
	s.Load.Protocol = protocol
	if protocol == model.GRPC {
		s.Expect = s.Expect.Without(verdict.Kept) // gRPC clients send no heartbeats
		// gRPC clients receive no datagrams.
		s.Plan = slices.DeleteFunc(slices.Clone(s.Plan), func(step Step) bool {
			return step.Fault.Kind.HasOnly(run.AffectsDatagrams)
		})
	}
	if protocol == model.GRPC && s.Load.Subscribers == 0 && s.Load.EphemeralServices > 0 {
		s.Load.Subscribers = subscribersOver
	}
	if hasSchedule := s.open.derived.patience > 0; !hasSchedule { // as in a search, which derives one in the end
		return s
	}
	return s.Scheduled(OwnNode())
}

// As returns the scenario for one of its Profiles. It fails for any other profile, and for Nacos1 with gRPC clients.
func (s Scenario) As(profile Profile) (Scenario, error) {
	if !slices.Contains(s.Profiles, profile) {
		return s, fmt.Errorf("%s does not support the profile %q; choose one of %v", s.Name, profile, s.Profiles)
	}
	if profile == Nacos1 && s.Load.Protocol == model.GRPC {
		return s, fmt.Errorf("%s cannot use the profile %s: its clients use %s, which needs %s",
			s.Name, profile, model.GRPC, Nacos2)
	}
	s.Profiles = []Profile{profile}
	s.Cluster.Arguments = append(slices.Clone(s.Cluster.Arguments), "--profile", string(profile))
	if profile == Nacos1 {
		s.Plan = slices.Clone(s.Plan)
		for i, step := range s.Plan {
			s.Plan[i].Fault = step.Fault.WithRoles(byService)
		}
	}
	return s, nil
}

// byService adapts a role to nacos1, where nodes are responsible for services instead of instances.
func byService(role Role) []Role {
	if role == ResponsibleFor(firstInstance) {
		return Side(ResponsibleFor(firstService))
	}
	return Side(role)
}
