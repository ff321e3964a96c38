package registry

// PersistentClients counts the addresses of persistent instances.
func (r *Registry) PersistentClients() int {
	return len(r.clientIDs(func(c *client) bool { return !c.isEphemeral && len(c.publications) > 0 }))
}

// Entries returns the sizes of the tables that drain once no client is left. clients counts the ephemeral clients,
// except clients that publish over HTTP, whose instances choose their own lifetime.
func (r *Registry) Entries() (clients, subscriptions int) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	for id, c := range r.clients {
		if c.isEphemeral && (IsConnection(id) || len(c.publications) == 0) {
			clients++
		}
	}
	for _, subscribers := range r.subscribers {
		subscriptions += max(len(subscribers), 1) // an empty index is an entry too
	}
	return clients, subscriptions
}

// ResponsiblePersistent returns the sorted ids of the persistent clients that this node is responsible for.
func (r *Registry) ResponsiblePersistent() []string {
	return r.clientIDs(func(c *client) bool { return !c.isEphemeral && r.responsibleFor(c) })
}
