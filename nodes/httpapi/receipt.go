package httpapi

import (
	"encoding/base64"
	"encoding/json"

	"muster/model"
	"muster/nodes/registry"
)

// receiptHeader holds a registry.Receipt as JSON in base 64, in the answer to a forwarded registration, heartbeat or
// deregistration. Older nodes neither send nor read it.
const receiptHeader = "Muster-Receipt"

// addReceipt adds the receipt for an ephemeral instance to the answer, if a peer has forwarded the request.
func (s *Server) addReceipt(r *request, service model.Service, ip string, port int, cluster string) {
	if r.Header.Get(deadlineHeader) == "" {
		return
	}
	state := s.options.Registry
	if receipt, exists := state.Receipt(service, state.InstanceClient(service, ip, port, cluster, true)); exists {
		text, _ := json.Marshal(receipt) // the registry holds only finite weights
		r.answered.Set(receiptHeader, base64.StdEncoding.EncodeToString(text))
	}
}

// applyReceipt applies the value of receiptHeader in an owner's answer, which may be empty.
func (s *Server) applyReceipt(value string) {
	var receipt registry.Receipt
	if text, err := base64.StdEncoding.DecodeString(value); err == nil && json.Unmarshal(text, &receipt) == nil {
		s.options.Registry.ApplyReceipt(receipt)
	}
}

// recordBeat records the heartbeat of a request, and reports whether the instance is known.
func (s *Server) recordBeat(r *request, service model.Service, instance model.InstanceKey) bool {
	isKnown := s.options.Liveness.Beat(service, instance)
	if isKnown {
		s.addReceipt(r, service, instance.IP, instance.Port, instance.Cluster)
	}
	return isKnown
}

// registerEphemeral registers the instance of a request.
func (s *Server) registerEphemeral(r *request, service model.Service, instance registry.Published) error {
	err := s.options.Registry.RegisterEphemeral(service, instance)
	if err == nil {
		s.addReceipt(r, service, instance.IP, instance.Port, instance.Cluster)
	}
	return err
}
