package zookeeper

import (
	"context"
	"errors"
	"path"

	"github.com/go-zookeeper/zk"

	"github.com/benchctl/benchctl/core/driver"
)

// Share returns a handle that uses the session's connection. The client library pipelines
// the requests of all handles.
func (s *session) Share() (driver.Session, error) { return s.newHandle(), nil }

func (s *session) newHandle() *session {
	handle := &session{link: s.link, handle: true, made: map[string]bool{}}
	handle.guard = driver.NewGuard(s.store.setup.Timeout, handle.abort)
	return handle
}

// firstVersion is the version of a new znode. Versions of driver.VersionedWriter are
// positive, whereas ZooKeeper's data versions start at 0.
const firstVersion = 1

// CreateVersioned creates a znode.
func (s *session) CreateVersioned(ctx context.Context, key, value []byte) (int64, error) {
	if err := s.Create(ctx, key, value); err != nil {
		return 0, err
	}
	return firstVersion, nil
}

// Update writes a znode if it has the given version.
func (s *session) Update(ctx context.Context, key, value []byte, version int64) (int64, error) {
	if err := s.begin(ctx); err != nil {
		return 0, err
	}
	if version < firstVersion { // ZooKeeper would accept -1 as any version
		return s.conflict(string(key))
	}
	stat, err := s.zk().Set(string(key), value, int32(version-firstVersion))
	if errors.Is(err, zk.ErrBadVersion) {
		return s.conflict(string(key))
	}
	if err := s.end(err); err != nil {
		return 0, err
	}
	return int64(stat.Version) + firstVersion, nil
}

// DeleteVersion deletes a znode if it has the given version.
func (s *session) DeleteVersion(ctx context.Context, key []byte, version int64) (int64, error) {
	if err := s.begin(ctx); err != nil {
		return 0, err
	}
	znode := string(key)
	if version < firstVersion {
		return s.conflict(znode)
	}
	err := s.zk().Delete(znode, int32(version-firstVersion))
	if errors.Is(err, zk.ErrBadVersion) {
		return s.conflict(znode)
	}
	if err == nil {
		s.disown(znode)
	}
	return 0, s.end(err)
}

// conflict ends an operation whose version did not match. It reads the current version,
// which ZooKeeper's error does not include.
func (s *session) conflict(znode string) (int64, error) {
	exists, stat, err := s.zk().Exists(znode)
	switch err := s.end(err); {
	case err != nil:
		return 0, err
	case !exists:
		return 0, driver.ErrNotFound
	}
	return int64(stat.Version) + firstVersion, driver.ErrConflict
}

// Multi sends one multi request. If the parent of a znode to be created is missing, Multi
// creates the parents and sends the request again, as Create does.
func (s *session) Multi(ctx context.Context, steps []driver.Step) error {
	if err := s.begin(ctx); err != nil {
		return err
	}
	requests := make([]any, len(steps))
	for i, step := range steps {
		switch znode := string(step.Key); step.Kind {
		case driver.StepCreate:
			requests[i] = &zk.CreateRequest{Path: znode, Data: step.Value, Acl: s.store.acl, Flags: zk.FlagPersistent}
		case driver.StepSet:
			requests[i] = &zk.SetDataRequest{Path: znode, Data: step.Value, Version: -1}
		case driver.StepDelete:
			requests[i] = &zk.DeleteRequest{Path: znode, Version: -1}
		default:
			requests[i] = &zk.CheckVersionRequest{Path: znode, Version: -1}
		}
	}
	responses, err := s.zk().Multi(requests...)
	if lacksParent(steps, responses) {
		if err = s.makeParents(steps); err == nil {
			_, err = s.zk().Multi(requests...)
		}
	}
	for _, step := range steps {
		if err == nil && step.Kind == driver.StepDelete {
			s.disown(string(step.Key))
		}
	}
	return s.end(err)
}

func lacksParent(steps []driver.Step, responses []zk.MultiResponse) bool {
	for i, response := range responses {
		if errors.Is(response.Error, zk.ErrNoNode) {
			return i < len(steps) && steps[i].Kind == driver.StepCreate
		}
	}
	return false
}

func (s *session) makeParents(steps []driver.Step) error {
	for _, step := range steps {
		if step.Kind != driver.StepCreate {
			continue
		}
		if err := s.makeParent(path.Dir(string(step.Key))); err != nil {
			return err
		}
	}
	return nil
}
