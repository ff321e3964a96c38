package httpapi

// tableMetrics is empty on simulated machines: linking Prometheus's library would slow down every boot.
func (s *Server) tableMetrics() routeTable { return nil }
