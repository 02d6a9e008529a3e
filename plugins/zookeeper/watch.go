package zookeeper

import (
	"context"
	"errors"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/go-zookeeper/zk"

	"github.com/benchctl/benchctl/core/driver"
)

// watchBuffer is the capacity of a watch's event channel.
const watchBuffer = 1024

// watch follows the znodes below a directory with one-shot watches: one on the children of
// each directory, and one on the data of each key. After a watch fires, the znode is read
// again, which sets a new watch. ZooKeeper's child and data versions show how many changes
// happened between two reads. Changes that the reads did not observe are reported as
// missed.
type watch struct {
	session *session
	dirs    map[string]*dirSeen
	keys    map[string]*keySeen
	missed  int // missed changes that have not been reported yet

	refreshing map[string]zk.EventType // paths that the current refresh reads
	prolong    func() error            // restarts the operation timeout during the initial read; nil afterwards

	mu    sync.Mutex
	dirty map[string]zk.EventType // paths whose watch has fired
	all   bool                    // all znodes must be read again
	wake  chan struct{}
}

// dirSeen is the state of a directory when it was last read.
type dirSeen struct {
	children map[string]bool
	changes  int32 // Cversion: number of child creations and deletions
}

// keySeen is the state of a key when it was last read.
type keySeen struct {
	created int64 // Czxid: the transaction that created the key
	version int32 // number of data changes since its creation
}

// Watch reports the changes below a directory that happen after the call returns.
func (s *session) Watch(ctx context.Context, prefix []byte) (<-chan driver.WatchEvent, error) {
	dir := strings.TrimSuffix(string(prefix), "/")
	w := &watch{
		session: s, dirs: map[string]*dirSeen{}, keys: map[string]*keySeen{},
		dirty: map[string]zk.EventType{}, wake: make(chan struct{}, 1),
	}
	s.mu.Lock()
	s.watches[w] = struct{}{}
	s.mu.Unlock()
	// The initial read finds the existing keys, which are not reported as events.
	if err := w.first(ctx, dir); err != nil {
		w.end()
		return nil, err
	}
	events := make(chan driver.WatchEvent, watchBuffer)
	go func() {
		defer close(events)
		defer w.end()
		w.follow(ctx, events)
	}()
	return events, nil
}

func (w *watch) end() {
	w.session.mu.Lock()
	defer w.session.mu.Unlock()
	delete(w.session.watches, w)
}

// first does the initial read of everything below the directory. It creates the directory
// if it is missing, because only an existing znode can have a child watch. The read takes
// one request per key, and each request gets its own operation timeout. Otherwise large
// directories could not be watched.
func (w *watch) first(ctx context.Context, dir string) error {
	s := w.session
	if err := s.begin(ctx); err != nil {
		return err
	}
	w.prolong = func() error {
		if s.guard.End() != nil {
			return zk.ErrConnectionClosed // the guard has closed the connection
		}
		s.guard.Begin(ctx)
		return nil
	}
	err := s.sync(dir)
	if err == nil {
		err = s.makeParent(dir)
	}
	if err == nil {
		_, err = w.readDir(dir)
	}
	w.missed, w.prolong = 0, nil
	return s.end(err)
}

// touched records that a watch has fired or was lost.
func (w *watch) touched(e zk.Event) {
	w.mu.Lock()
	if e.Type == zk.EventNotWatching {
		w.all = true
	} else if known, ok := w.dirty[e.Path]; !ok || known != zk.EventNodeDataChanged { // gone must still see a data change
		w.dirty[e.Path] = e.Type
	}
	w.mu.Unlock()
	w.signal()
}

func (w *watch) signal() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// follow refreshes the znodes whose watches fire and sends the resulting events, until ctx
// is cancelled.
func (w *watch) follow(ctx context.Context, events chan<- driver.WatchEvent) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-w.session.done:
			return
		case <-w.wake:
		}
		for _, e := range w.refresh(ctx) {
			select {
			case events <- e:
			case <-ctx.Done():
				return
			}
		}
	}
}

// refresh reads the dirty znodes and returns events for their changes. A znode that cannot
// be read stays dirty.
func (w *watch) refresh(ctx context.Context) []driver.WatchEvent {
	w.mu.Lock()
	dirty, all := w.dirty, w.all
	w.dirty, w.all = map[string]zk.EventType{}, false
	w.mu.Unlock()
	if all {
		for dir := range w.dirs {
			dirty[dir] = zk.EventNodeChildrenChanged
		}
		for key := range w.keys {
			if _, ok := dirty[key]; !ok {
				dirty[key] = zk.EventNotWatching
			}
		}
	}
	w.refreshing = dirty
	paths := slices.Sorted(maps.Keys(dirty)) // directories sort before their children
	var events []driver.WatchEvent
	for _, znode := range paths {
		seen, err := w.read(znode, dirty[znode])
		events = append(events, seen...)
		if err != nil && ctx.Err() == nil {
			w.mu.Lock()
			w.dirty[znode] = dirty[znode]
			w.mu.Unlock()
			w.session.pause(ctx)
			w.signal()
		}
	}
	if len(events) > 0 && w.missed > 0 {
		events[0].Missed += w.missed
		w.missed = 0
	}
	return events
}

func (w *watch) read(znode string, why zk.EventType) ([]driver.WatchEvent, error) {
	if w.dirs[znode] != nil {
		return w.readDir(znode)
	}
	if w.keys[znode] != nil {
		return w.readKey(znode, why)
	}
	return nil, nil
}

// readDir reads a directory's list of children, and then each new child.
func (w *watch) readDir(dir string) ([]driver.WatchEvent, error) {
	names, stat, _, err := w.session.zk().ChildrenW(dir)
	if err != nil && !errors.Is(err, zk.ErrNoNode) {
		return nil, err
	}
	before := w.dirs[dir]
	first := before == nil
	if first {
		before = &dirSeen{}
	}
	now := &dirSeen{children: map[string]bool{}}
	if err == nil {
		now.changes = stat.Cversion
	} else {
		now.changes = before.changes // the directory and its contents were deleted
	}
	for _, name := range names {
		now.children[name] = true
	}
	w.dirs[dir] = now

	var events []driver.WatchEvent
	explained := int32(0) // creations and deletions that this read has observed
	for name := range before.children {
		if now.children[name] {
			continue
		}
		explained++
		events = append(events, w.gone(path.Join(dir, name))...)
	}
	slices.SortFunc(names, strings.Compare)
	for i, name := range names {
		znode := path.Join(dir, name)
		var seen []driver.WatchEvent
		var err error
		switch {
		case !before.children[name]:
			explained++
			seen, err = w.appeared(znode, first)
		case w.keys[znode] != nil && w.keys[znode].created == 0: // it vanished before its first read, and exists again
			seen, err = w.readKey(znode, zk.EventNodeCreated)
		}
		events = append(events, seen...)
		if err != nil { // forget the unread children, so that the next refresh finds them as new
			for _, later := range names[i:] {
				if !before.children[later] {
					delete(now.children, later)
					now.changes--
				}
			}
			return events, err
		}
	}
	if unexplained := now.changes - before.changes - explained; !first && unexplained > 0 {
		w.missed += int(unexplained)
	}
	return events, nil
}

// gone forgets a deleted znode, and returns a deletion event if it was a key.
func (w *watch) gone(znode string) []driver.WatchEvent {
	if w.dirs[znode] != nil {
		delete(w.dirs, znode)
		return nil
	}
	if w.keys[znode] == nil {
		return nil
	}
	delete(w.keys, znode)
	e := driver.WatchEvent{Type: driver.Deleted, Key: znode}
	w.mu.Lock()
	if w.dirty[znode] == zk.EventNodeDataChanged || w.refreshing[znode] == zk.EventNodeDataChanged {
		e.Missed = 1 // a lower bound: the watch fired for a change before the deletion
	}
	delete(w.dirty, znode)
	w.mu.Unlock()
	return []driver.WatchEvent{e}
}

// appeared reads a new znode and sets a watch on it.
func (w *watch) appeared(znode string, first bool) ([]driver.WatchEvent, error) {
	if path.Base(znode) == dirSign {
		return nil, nil
	}
	if w.prolong != nil {
		if err := w.prolong(); err != nil {
			return nil, err
		}
	}
	value, stat, _, err := w.session.zk().GetW(znode)
	switch {
	case errors.Is(err, zk.ErrNoNode): // already deleted again; the directory's watch will report that
		w.keys[znode] = &keySeen{}
		return []driver.WatchEvent{{Type: driver.Created, Key: znode}}, nil
	case err != nil:
		return nil, err
	case string(value) == dirMark:
		return w.readDir(znode)
	}
	w.keys[znode] = &keySeen{created: stat.Czxid, version: stat.Version}
	if first {
		return nil, nil
	}
	return created(znode, value, stat.Version), nil
}

// created returns the events for a new key that has already changed the given number of
// times. The key's initial value is known only if the key has not changed.
func created(znode string, value []byte, changes int32) []driver.WatchEvent {
	if changes == 0 {
		return []driver.WatchEvent{{Type: driver.Created, Key: znode, Value: value}}
	}
	return []driver.WatchEvent{
		{Type: driver.Created, Key: znode},
		{Type: driver.Changed, Key: znode, Value: value, Missed: int(changes) - 1},
	}
}

// readKey reads a key whose watch has fired. Deletions are reported by readDir.
func (w *watch) readKey(znode string, why zk.EventType) ([]driver.WatchEvent, error) {
	value, stat, _, err := w.session.zk().GetW(znode)
	if errors.Is(err, zk.ErrNoNode) {
		if why == zk.EventNodeDataChanged { // keep it dirty until its directory is read
			w.mu.Lock()
			w.dirty[znode] = why
			w.mu.Unlock()
		}
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	before := w.keys[znode]
	w.keys[znode] = &keySeen{created: stat.Czxid, version: stat.Version}
	if stat.Czxid != before.created {
		// The key was deleted and created again. readDir counts both changes as missed,
		// but the creation is reported here.
		w.missed--
		return created(znode, value, stat.Version), nil
	}
	if changes := int(stat.Version - before.version); changes > 0 {
		return []driver.WatchEvent{{Type: driver.Changed, Key: znode, Value: value, Missed: changes - 1}}, nil
	}
	return nil, nil
}
