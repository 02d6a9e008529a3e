package zookeeper

import (
	"context"
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/go-zookeeper/zk"
)

// A directory is a znode that the driver created as a parent. Its value is dirMark. A
// directory with subdirectories also has a child named dirSign, so that List needs to
// descend only where that marker exists. The key prefix and its parents may belong to the
// cluster's operator, so they never get the marker.
const (
	dirMark = "\x00benchctl directory"
	dirSign = "benchctl.tree"
)

// makeParent creates a directory and its parents.
func (s *session) makeParent(dir string) error {
	if dir == "/" || s.made[dir] {
		return nil
	}
	root := s.store.setup.Root()
	if dir == root {
		return s.makeRoot()
	}
	above := path.Dir(dir)
	if err := s.makeParent(above); err != nil {
		return err
	}
	for _, znode := range []string{path.Join(above, dirSign), dir} {
		if s.made[znode] || znode == "/"+dirSign || znode == path.Join(root, dirSign) {
			continue
		}
		if _, err := s.zk().Create(znode, []byte(dirMark), zk.FlagPersistent, s.store.acl); err != nil && !errors.Is(err, zk.ErrNodeExists) {
			return err
		}
		s.made[znode] = true
	}
	return nil
}

// makeRoot creates the key prefix if it is missing. An existing prefix needs no permission
// on its parent.
func (s *session) makeRoot() error {
	root := s.store.setup.Root()
	exists, _, err := s.zk().Exists(root)
	if err != nil || exists {
		return err
	}
	return s.makeMissing(root)
}

// makeMissing creates a directory and its missing parents, without modifying existing
// ones.
func (s *session) makeMissing(dir string) error {
	_, err := s.zk().Create(dir, []byte(dirMark), zk.FlagPersistent, s.store.acl)
	if errors.Is(err, zk.ErrNoNode) {
		if err = s.makeMissing(path.Dir(dir)); err == nil {
			_, err = s.zk().Create(dir, []byte(dirMark), zk.FlagPersistent, s.store.acl)
		}
	}
	if errors.Is(err, zk.ErrNodeExists) {
		return nil
	}
	return err
}

// deep reports whether a directory with these children may have subdirectories.
func (s *session) deep(dir string, children []string) bool {
	root := s.store.setup.Root()
	return dir == "/" || dir == root || strings.HasPrefix(root, dir+"/") || slices.Contains(children, dirSign)
}

// List returns the keys below a directory. This takes one request if there are no
// subdirectories. Otherwise it takes another request for each child, recursively.
func (s *session) List(ctx context.Context, prefix []byte) ([]string, error) {
	if err := s.begin(ctx); err != nil {
		return nil, err
	}
	dir := strings.TrimSuffix(string(prefix), "/")
	if dir == "" {
		dir = "/"
	}
	var keys []string
	err := s.sync(dir)
	if err == nil {
		keys, err = s.list(dir, nil)
	}
	if err := s.end(err); err != nil {
		return nil, err
	}
	slices.Sort(keys)
	return keys, nil
}

func (s *session) list(dir string, keys []string) ([]string, error) {
	children, _, err := s.zk().Children(dir)
	if err != nil {
		if errors.Is(err, zk.ErrNoNode) {
			return keys, nil
		}
		return nil, err
	}
	deep := s.deep(dir, children)
	for _, child := range children {
		znode := path.Join(dir, child)
		if !deep {
			keys = append(keys, znode)
			continue
		}
		if child == dirSign || znode == "/zookeeper" {
			continue
		}
		if keys, err = s.visit(znode, keys); err != nil {
			return nil, err
		}
	}
	return keys, nil
}

// visit appends a znode to `keys` unless the znode is a directory, and then appends the
// keys below the znode.
func (s *session) visit(znode string, keys []string) ([]string, error) {
	value, stat, err := s.zk().Get(znode)
	if errors.Is(err, zk.ErrNoNode) {
		return keys, nil // deleted concurrently
	}
	if err != nil {
		return nil, err
	}
	if string(value) != dirMark {
		keys = append(keys, znode)
	}
	if stat.NumChildren == 0 {
		return keys, nil
	}
	return s.list(znode, keys)
}
