package picklock

import (
	"context"
	"fmt"
	"net"

	"github.com/redis/go-redis/v9"
)

// Cluster connects go-redis to the Redis Cluster of a test that sets Cluster. Protocol and timeouts are those of
// [Machine.Redis]. Like any ClusterClient it follows redirections and resends after network errors, up to MaxRedirects
// times. Other cluster clients take [Machine.Servers] and [Machine.Dial].
func (m *Machine) Cluster(change ...func(*redis.ClusterOptions)) *redis.ClusterClient {
	o := linkedRedis().Options(m.env, "")
	options := &redis.ClusterOptions{
		Addrs: m.Servers(),
		Dialer: func(ctx context.Context, network, address string) (net.Conn, error) {
			return linkedRedis().Options(m.env, address).Dialer(ctx, network, address)
		},
		Protocol: o.Protocol, DisableIdentity: true, PoolSize: o.PoolSize, DialerRetries: o.DialerRetries,
		PipelinePoolSize: o.PipelinePoolSize, MinRetryBackoff: o.MinRetryBackoff, MaxRetryBackoff: o.MaxRetryBackoff,
		ReadTimeout: o.ReadTimeout, WriteTimeout: o.WriteTimeout, DialTimeout: o.DialTimeout,
		MaintNotificationsConfig: o.MaintNotificationsConfig,
	}
	for _, f := range change {
		f(options)
	}
	client := redis.NewClusterClient(options)
	m.Cleanup(func() { _ = client.Close() })
	return client
}

// checkRedis validates the fields that describe the Redis deployment.
func (l Lock) checkRedis(subject string) error {
	const mostServers = 15
	switch {
	case l.ZooKeeper && l.Cluster:
		return fmt.Errorf("the %s has ZooKeeper and Cluster, which is for Redis: leave Cluster out", subject)
	case l.ZooKeeper && l.Servers > 1:
		return fmt.Errorf("the %s has ZooKeeper and several Servers, which are for Redis: leave Servers out", subject)
	case l.Cluster && l.Servers > 1:
		return fmt.Errorf("the %s has Cluster and several Servers: a cluster counts as one, so leave Servers out", subject)
	case l.Servers < 0 || l.Servers > mostServers:
		return fmt.Errorf("the %s has %d Servers: want 1 to %d", subject, l.Servers, mostServers)
	}
	return nil
}
