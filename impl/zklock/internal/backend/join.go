package backend

import (
	"slices"
	"strings"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl/zklock/internal/recipe"
)

// triesDirectories is how often a try creates a directory that is removed again before the node is in it.
const triesDirectories = 3

// join puts a node into the queue. After a create without a reply it first looks for that node, to keep its place.
func (c *contender) join() error {
	if c.doubtful {
		found, err := c.findNodes()
		if len(found) > 0 {
			c.node = node{path: found[0]}
		}
		if err != nil || len(found) > 0 || c.ctx.Err() != nil {
			return err
		}
	}
	b := c.backend
	s := b.session()
	path, err := c.client.createNode(c.dir+"/"+b.nodeName(c.id), nodeData(c.id, b.Holder))
	c.creates.session = b.session()
	switch {
	case err == nil:
		c.creates.sent++
		c.creates.saw(path)
		c.node, c.madeDirectories = node{path: path}, 0
		if s == c.creates.session {
			c.node.session = s
		}
	case err == zk.ErrNodeExists && c.doubtful:
		return nil // at the counter's end, an earlier create that arrives late gets the same name
	case err == zk.ErrNoNode && (c.try == nil || c.madeDirectories < triesDirectories):
		c.madeDirectories++
		return ignoreNoNode(b.makeDirectory(c.dir)) // the server may remove an empty parent meanwhile
	case !recipe.Refused(err) && err != zk.ErrNoServer: // the client library has not sent that request
		c.creates.sent++
		c.doubtful = true
	}
	return err
}

// findNodes returns the paths of all nodes of this contender, ordered by their names.
func (c *contender) findNodes() (paths []string, err error) {
	names, err := c.client.latestChildren(c.dir)
	return c.ownNodes(names), ignoreNoNode(err)
}

// ownNodes finds the contender's nodes in a listing, and accounts for them.
func (c *contender) ownNodes(names []string) (paths []string) {
	for _, name := range names {
		if strings.HasPrefix(name, c.id) {
			paths = append(paths, c.dir+"/"+name)
			c.creates.saw(c.dir + "/" + name)
		}
	}
	slices.Sort(paths)
	return paths
}

// makeDirectory creates a container node and its missing parents.
func (b *Backend) makeDirectory(path string) error {
	created, err := b.createPath(path)
	b.mutex.Lock()
	b.directories = append(b.directories, created...)
	surplus := slices.Clone(b.directories[:max(len(b.directories)-b.limits.directories, 0)])
	b.directories = b.directories[len(surplus):]
	b.mutex.Unlock()
	if len(surplus) > 0 {
		b.runtime.Go(func() {
			for _, dir := range surplus {
				// The server refuses if the directory is in use. It removes what is left, in its own time.
				_ = b.client.delete(dir)
			}
		})
	}
	return err
}

// createPath returns the directories that it has created, children before their parents.
func (b *Backend) createPath(path string) (created []string, err error) {
	err = b.client.createDirectory(path)
	if parent := path[:strings.LastIndex(path, "/")]; err == zk.ErrNoNode && parent != "" {
		if created, err = b.createPath(parent); err == nil {
			err = b.client.createDirectory(path)
		}
	}
	switch err {
	case nil:
		return slices.Insert(created, 0, path), nil
	case zk.ErrNodeExists:
		return created, nil
	}
	return created, err
}
