package realserver

import (
	"slices"
	"time"
)

// AddShard adds a primary without slots to the Cluster, with a replica.
func (c *Cluster) AddShard(nodeTimeout time.Duration) *Redis {
	network := c.Replica.network
	primary, replica := network.clusterNode(nodeTimeout), network.clusterNode(nodeTimeout)
	for _, s := range []*Redis{primary, replica} {
		for _, other := range append(slices.Clone(c.Primaries), primary) {
			id, otherID := s.Do("CLUSTER", "MYID").(string), other.Do("CLUSTER", "MYID").(string)
			Await(network.t, "the nodes to meet", func() bool {
				known := s.clusterReports("NODES", otherID) && other.clusterReports("NODES", id)
				if !known {
					s.Do("CLUSTER", "MEET", other.ip, clientPort, busPort)
				}
				return known
			})
		}
	}
	replica.Do("CLUSTER", "REPLICATE", primary.Do("CLUSTER", "MYID"))
	primary.awaitReplica()
	Await(network.t, "the shard to serve", func() bool { return primary.clusterReports("INFO", "cluster_state:ok") })
	return primary
}
