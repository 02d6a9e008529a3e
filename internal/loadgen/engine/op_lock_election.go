package engine

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
)

// claim is one attempt to acquire a lock or a leadership.
type claim struct {
	prefix  string
	acquire func(ctx context.Context, prefix []byte) (token int64, err error)
	release func(ctx context.Context, prefix []byte) error
}

// lockAndUnlock acquires a lock and releases it immediately.
func (r *recipe) lockAndUnlock(ctx context.Context, lock []byte) {
	c := r.queued(string(lock) + "/")
	if locker := r.able.locker; r.meeting.nativeLock && locker != nil {
		c.acquire, c.release = locker.Lock, locker.Unlock
	}
	if !r.part(sample.OpLock, r.acquire(ctx, c)) {
		r.withdraw(c)
		return
	}
	r.hold()
	r.part(sample.OpUnlock, r.release(ctx, c))
}

// elect campaigns for leadership and resigns as soon as the thread is the leader, so that
// the next candidate takes over. It measures the hand-over. If the thread was already a
// candidate when the previous leader began to resign, latency is measured from that time.
func (r *recipe) elect(ctx context.Context, prefix []byte) {
	c := r.queued(string(prefix))
	if elector := r.able.elector; r.meeting.nativeElection && elector != nil {
		c.acquire, c.release = elector.Campaign, elector.Resign
	}
	err := r.acquire(ctx, c)
	if resigned := time.Duration(r.meeting.resigned.Load()); resigned > r.start {
		r.start, r.intended = resigned, resigned
	}
	if !r.part(sample.OpElection, err) {
		r.withdraw(c)
		return
	}
	r.hold()
	r.meeting.resigned.Store(int64(time.Since(r.zero)))
	if err := r.release(ctx, c); err != nil {
		r.noteCleanup(step("resign", err))
	}
}

func (r *recipe) acquire(ctx context.Context, c claim) error {
	token, err := c.acquire(ctx, []byte(c.prefix))
	if err == nil {
		r.meeting.exclusion.acquired(c.prefix, r.thread, token)
	}
	return err
}

func (r *recipe) release(ctx context.Context, c claim) error {
	r.meeting.exclusion.releasing(c.prefix, r.thread)
	err := c.release(ctx, []byte(c.prefix))
	r.meeting.exclusion.released(c.prefix, r.thread, err)
	return err
}

// withdraw leaves the queue after a failed attempt. If leaving fails too, the other
// threads are blocked until this session ends, so the run gets a warning.
func (r *recipe) withdraw(c claim) {
	if r.run.Err() != nil {
		return
	}
	ctx, cancel := context.WithTimeout(r.run, r.setup.Timeout)
	defer cancel()
	if err := c.release(ctx, []byte(c.prefix)); err != nil && driver.Classify(err) != sample.NotFound {
		r.noteCleanup(err)
	}
}

// noteCleanup records a failure to leave a queue. It has no sample, because the workload asked for no such operation.
func (r *recipe) noteCleanup(err error) {
	if r.run.Err() == nil {
		r.end = time.Since(r.zero)
		r.failedCleanups.note(0, driver.Classify(err), r.end, err)
	}
}

// queued returns a claim that uses the generic recipe: the "lock without herd effect" from
// Hunt et al. (2010), in which each thread waits only for its predecessor.
func (r *recipe) queued(prefix string) claim {
	var place string
	return claim{
		prefix: prefix,
		acquire: func(ctx context.Context, _ []byte) (_ int64, err error) {
			place, err = r.queue(ctx, prefix)
			return 0, err
		},
		release: func(ctx context.Context, _ []byte) error {
			if place == "" {
				return driver.ErrNotFound
			}
			return r.session.Delete(ctx, []byte(place))
		},
	}
}

// queue joins the queue below a prefix, and returns once the thread's key is the first.
func (r *recipe) queue(ctx context.Context, keyPrefix string) (place string, err error) {
	place, err = r.able.ephemeralSequential.CreateEphemeralSequential(ctx, []byte(keyPrefix+"n-"), nil)
	if err != nil {
		return place, step("join the queue", err)
	}
	for {
		places, err := r.listAfterCreate(ctx, keyPrefix, place)
		if err != nil {
			return place, step("list the queue", err)
		}
		slices.SortFunc(places, func(a, b string) int { return strings.Compare(number(a), number(b)) })
		at := slices.Index(places, place)
		switch {
		case at == 0:
			return place, nil
		case at < 0:
			return place, driver.Classed(sample.Unavailable, fmt.Errorf("queue entry %s is gone: its session has expired", place))
		}
		if err := r.able.awaiter.AwaitAbsent(ctx, []byte(places[at-1])); err != nil {
			return place, step("wait for the predecessor", err)
		}
	}
}

// number returns the sequence number that the store appended to a queue key.
func number(place string) string { return place[strings.LastIndexByte(place, '-')+1:] }
