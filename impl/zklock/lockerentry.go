package zklock

import (
	"math"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/zklock/internal/backend"
)

// lockerEntry is the [Locker] in the catalogue. It runs on the environment's connection, or else on one as
// [Connect] opens it. It takes the knobs of [Repaired].
func lockerEntry() impl.Entry {
	entry := repairedEntry()
	entry.Name = "zk/locker"
	entry.About = "zklock.Locker, the ZooKeeper lock for production: fair, reentrant, renewed and fenced"
	entry.Guarantees.CleansUp, entry.CanConnect = true, true
	entry.Ablations = locker.Ablations()
	for _, ablation := range repairedAblations {
		if backend.HasMutant(ablation.Name) {
			entry.Ablations = append(entry.Ablations, ablation)
		}
	}
	entry.New = newLockerHandle
	return entry
}

func newLockerHandle(env impl.Environment, settings impl.Settings) (impl.Lock, error) {
	connects := env.ZooKeeper == nil && env.Dial != nil && env.Context != nil && len(env.Servers) > 0
	if connects {
		env.ZooKeeper = completeClient{} // newSite asks for one
	}
	s, err := newSite(lockerEntry(), env, settings)
	if err != nil {
		return nil, err
	}
	runtime := locker.NewRuntime(env, locker.Options{})
	config := backend.Config{
		Client: completeClient{env.ZooKeeper}, Events: env.SessionEvents, Random: env.Random, Timing: s.timing,
		ACL: s.acl, Prefix: s.name, Retry: s.retry, RetryMax: s.retryMax, Dialed: env.Dialed,
	}
	var b locker.Backend
	if connects {
		ensemble := backend.Ensemble{Servers: env.Servers, Dial: (&environmentDialer{env: env}).dial, ReplyBytes: 64 << 10}
		b, err = backend.ConnectMutant(runtime, config, ensemble, settings.Ablations)
	} else {
		b = backend.NewMutant(runtime, config, settings.Ablations)
	}
	if err != nil {
		return nil, err
	}
	return locker.New("zklock", runtime, b).MutantHandle(settings.Name, settings.Ablations), nil
}

// completeClient supplies the methods of *zk.Conn that impl.ZooKeeper lacks, if the client does not have them.
type completeClient struct{ impl.ZooKeeper }

func (c completeClient) CreateContainer(path string, data []byte, flags int32, acl []zk.ACL) (string, error) {
	if client, ok := c.ZooKeeper.(interface {
		CreateContainer(path string, data []byte, flags int32, acl []zk.ACL) (string, error)
	}); ok {
		return client.CreateContainer(path, data, flags, acl)
	}
	return c.Create(path, data, 0, acl)
}

// Multi takes checks and deletes. Without transactions it sends them one by one, up to the first that fails.
func (c completeClient) Multi(ops ...any) (results []zk.MultiResponse, err error) {
	if client, ok := c.ZooKeeper.(interface {
		Multi(ops ...any) ([]zk.MultiResponse, error)
	}); ok {
		return client.Multi(ops...)
	}
	for i := 0; i < len(ops) && err == nil; i++ {
		switch op := ops[i].(type) {
		case *zk.DeleteRequest:
			err = c.Delete(op.Path, op.Version)
		case *zk.CheckVersionRequest:
			// A quorum also commits the failure of a write, and no node has this version.
			if err = c.Delete(op.Path, math.MaxInt32); err == zk.ErrBadVersion {
				err = nil
			}
		}
		results = append(results, zk.MultiResponse{Error: err})
	}
	return results, err
}

// ChildrenW returns a watch that has already fired, if the client cannot watch children.
func (c completeClient) ChildrenW(path string) ([]string, *zk.Stat, <-chan zk.Event, error) {
	if client, ok := c.ZooKeeper.(interface {
		ChildrenW(path string) ([]string, *zk.Stat, <-chan zk.Event, error)
	}); ok {
		return client.ChildrenW(path)
	}
	fired := make(chan zk.Event)
	close(fired)
	names, stat, err := c.Children(path)
	return names, stat, fired, err
}
