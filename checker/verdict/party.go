package verdict

// Party is who is at fault for an incident of a team's own applications.
type Party string

// The parties.
const (
	ProviderLibrary Party = "provider"
	Registry        Party = "registry"
	ConsumerLibrary Party = "consumer"
)

// String returns the party as the subject of a sentence, such as "the provider's library".
func (p Party) String() string {
	if p == Registry {
		return "the registry"
	}
	return "the " + string(p) + "'s library"
}
