package runner

import (
	"fmt"

	"github.com/go-zookeeper/zk"
)

// These writes are not part of impl.ZooKeeper. The built-in locks use them if the client has them.

func (s settledZooKeeper) Multi(ops ...any) ([]zk.MultiResponse, error) {
	results, err := s.Conn.Multi(ops...)
	if err != nil {
		s.client.settleCall("multi "+fmt.Sprint(ops...), err)
	}
	return results, err
}

func (s settledZooKeeper) CreateContainer(path string, data []byte, flags int32, acl []zk.ACL) (string, error) {
	created, err := s.Conn.CreateContainer(path, data, flags, acl)
	s.client.settleCall("create "+path, err)
	return created, err
}
