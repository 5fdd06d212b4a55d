package runner

import "github.com/go-zookeeper/zk"

func (s settledZooKeeper) ChildrenW(path string) ([]string, *zk.Stat, <-chan zk.Event, error) {
	children, stat, events, err := s.Conn.ChildrenW(path)
	s.client.settleCall("childrenw "+path, err)
	return children, stat, events, err
}
