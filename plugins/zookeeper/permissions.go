package zookeeper

import (
	"context"
	"errors"
	"fmt"
	"path"

	"github.com/go-zookeeper/zk"

	"github.com/benchctl/benchctl/core/driver"
)

// CheckAccess tries each permission that a run needs, without changing any znode. This is the
// only way to detect a wrong password, because the server accepts any password and treats a
// wrong one as an identity without permissions. The trial passes through the leader and a
// majority, so it also shows that the ensemble accepts writes.
func (s *store) CheckAccess(ctx context.Context) error {
	opened, err := s.session(ctx, 0)
	if err != nil {
		return err
	}
	defer opened.Close()
	root := s.setup.Root()
	probe := fmt.Sprintf("%s/open-%d", root, opened.zk().SessionID())
	created, err := opened.tryCreate(ctx, probe)
	switch {
	case errors.Is(err, errNeedsSASL):
		return driver.Refused(errNeedsSASL)
	case errors.Is(err, zk.ErrNoAuth) && s.user == "":
		return driver.Refused(fmt.Errorf("a user and password are required to write below %s: see the option zookeeper.credentials", root))
	case errors.Is(err, zk.ErrNoAuth):
		return driver.Refused(fmt.Errorf("the password is wrong, or the user may not write below %s: see the option zookeeper.credentials", root))
	case errors.Is(err, driver.ErrNoSpace):
		return nil // the server checks the ACL first, and cleanup must work when the quota is used up
	case err != nil || created != probe: // a missing key prefix will get the user's own ACL
		return err
	}
	err = opened.try(ctx, probe, &zk.CheckVersionRequest{Path: root, Version: -1}, &zk.DeleteRequest{Path: probe, Version: -1})
	if errors.Is(err, zk.ErrNoAuth) {
		return driver.Refused(fmt.Errorf("the ACL of %s must grant create, read and delete, but read or delete is missing", root))
	}
	return err
}

// tryCreate tries to create a znode, or else its first missing ancestor, and returns which.
func (s *session) tryCreate(ctx context.Context, znode string) (string, error) {
	for {
		err := s.try(ctx, znode)
		if !errors.Is(err, driver.ErrNotFound) || path.Dir(znode) == "/" {
			return znode, err
		}
		znode = path.Dir(znode)
	}
}

// try returns the error that creating a znode and then sending the requests would have. It
// puts them in a transaction whose last step always fails, so the server applies none of them.
func (s *session) try(ctx context.Context, znode string, requests ...any) error {
	const noSuchVersion = -2
	steps := append([]any{&zk.CreateRequest{Path: znode, Acl: s.store.acl}}, requests...)
	last := znode
	if len(requests) > 0 { // they may have deleted the znode
		last = path.Dir(znode)
	}
	err := s.multi(ctx, append(steps, &zk.CheckVersionRequest{Path: last, Version: noSuchVersion})...)
	if errors.Is(err, zk.ErrBadVersion) {
		return nil
	}
	return err
}
