package storage

// clusterKey is the name of the stable value that holds the folder's Cluster. Older releases keep it without reading
// it.
const clusterKey = "Cluster"

// Cluster identifies the cluster that a data folder belongs to.
type Cluster struct {
	ID string `json:"id"`
	// Replaces is the ID that the folder had before it was reset to a cluster of one, if it was.
	Replaces string `json:"replaces,omitempty"`
}

// Cluster returns the stored cluster, or the zero value if there is none.
func (s *Stable) Cluster() (cluster Cluster, err error) {
	err = s.getJSON(clusterKey, &cluster)
	return cluster, err
}

// SetCluster stores the cluster durably.
func (s *Stable) SetCluster(cluster Cluster) error { return s.setJSON(clusterKey, cluster) }
