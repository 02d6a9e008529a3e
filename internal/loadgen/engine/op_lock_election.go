package engine

import (
	"context"
	"fmt"
	"slices"
	"strconv"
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
	c := r.lockClaim(lock)
	if !r.conclude(ctx, c, sample.OpLock, r.acquire(ctx, c)) {
		return
	}
	r.hold()
	r.conclude(ctx, c, sample.OpUnlock, r.release(ctx, c))
}

// lockClaim returns a claim on a lock, which is native if the phase and the session allow that.
func (r *recipe) lockClaim(lock []byte) claim {
	c := r.queued(string(lock) + "/")
	if locker := r.able.locker; r.meeting.nativeLock && locker != nil {
		c.acquire, c.release = locker.Lock, locker.Unlock
	}
	return c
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
	if !r.conclude(ctx, c, sample.OpElection, err) {
		return
	}
	r.hold()
	r.meeting.resigned.Store(int64(time.Since(r.zero)))
	err = r.release(ctx, c)
	if err == nil {
		return
	}
	r.noteCleanup(step("resign", err))
	// A resignation has no sample, so the other candidates' samples show its outage. A lone
	// candidate blocks nobody, and leaves the queue within the sample of its next campaign.
	if r.meeting.threads == 1 && unanswered(err) {
		unreleased := c
		r.unreleased = &unreleased
		return
	}
	r.withdraw(ctx, c)
}

// conclude records the sample of a step, and reports whether the step succeeded. The sample of a failed step
// includes leaving the queue, because a time in which no thread has a sample does not count as an outage.
func (r *recipe) conclude(ctx context.Context, c claim, op sample.Op, err error) bool {
	if err != nil {
		r.withdraw(ctx, c)
	}
	return r.part(op, err)
}

func (r *recipe) acquire(ctx context.Context, c claim) error {
	if err := r.leaveQueue(); err != nil {
		return step("leave the queue of an earlier attempt", err)
	}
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

// withdraw leaves the queue after a failed acquisition or release. The thread's entry may exist, and would block
// the other threads for as long as its session lives. So the thread tries until the store answers or ctx ends.
// If it fails, its next acquisition tries again first.
func (r *recipe) withdraw(ctx context.Context, c claim) {
	if r.run.Err() != nil {
		return
	}
	if r.unreleased == nil { // otherwise acquire has not even begun this claim
		r.unreleased = &c
	}
	err := untilAnswered(ctx, r.leaveQueue)
	if err != nil {
		r.noteCleanup(err)
	}
}

// leaveQueue tries once to release the claim that the thread has given up, if there is one.
// It has the run's context, because the operation's may have ended. The driver limits each request.
func (r *recipe) leaveQueue() error {
	c := r.unreleased
	if c == nil {
		return nil
	}
	err := c.release(r.run, []byte(c.prefix))
	if err != nil && driver.Classify(err) != sample.NotFound {
		return err
	}
	r.unreleased = nil
	return nil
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
	var entry struct {
		place   string
		unknown bool // the store may have created an entry without saying so
	}
	return claim{
		prefix: prefix,
		acquire: func(ctx context.Context, _ []byte) (_ int64, err error) {
			entry.place, err = r.queue(ctx, prefix)
			entry.unknown = entry.place == "" && (unanswered(err) || ctx.Err() != nil)
			return 0, err
		},
		release: func(ctx context.Context, _ []byte) error {
			switch {
			case entry.unknown:
				return r.removeOwnEntries(ctx, prefix)
			case entry.place == "":
				return driver.ErrNotFound
			}
			return r.session.Delete(ctx, []byte(entry.place))
		},
	}
}

// signature returns the value of the thread's queue entries. Their keys cannot name the thread,
// because keys share a sequence only if they have the same prefix.
func (r *recipe) signature() string { return strconv.Itoa(r.thread) }

// join adds an entry to the queue below a prefix.
func (r *recipe) join(ctx context.Context, keyPrefix string) (place string, err error) {
	place, err = r.able.ephemeralSequential.CreateEphemeralSequential(ctx, []byte(keyPrefix+"n-"), []byte(r.signature()))
	if err != nil {
		return "", step("join the queue", err) // a key that comes with an error may be another thread's
	}
	return place, nil
}

// removeOwnEntries deletes the entries that have the thread's signature. It first adds another, because a
// listing alone could precede the create that got no answer, or come from a replica that lacks it.
func (r *recipe) removeOwnEntries(ctx context.Context, keyPrefix string) error {
	last, err := r.join(ctx, keyPrefix)
	if err != nil {
		return err
	}
	places, err := r.listQueue(ctx, keyPrefix, last)
	if err != nil {
		return err
	}
	for _, place := range slices.Clone(places[:len(places)-1]) { // the next request may reuse the listing
		value, err := r.session.Get(ctx, []byte(place))
		if err == nil && string(value) == r.signature() {
			err = r.session.Delete(ctx, []byte(place))
		}
		if err != nil && driver.Classify(err) != sample.NotFound {
			return step("remove the thread's entries", err)
		}
	}
	return r.session.Delete(ctx, []byte(last))
}

// queue joins the queue below a prefix, and returns once the thread's key is the first.
func (r *recipe) queue(ctx context.Context, keyPrefix string) (place string, err error) {
	place, err = r.join(ctx, keyPrefix)
	if err != nil {
		return "", err
	}
	for {
		places, err := r.listQueue(ctx, keyPrefix, place)
		if err != nil || len(places) == 1 {
			return place, err
		}
		if err := r.able.awaiter.AwaitAbsent(ctx, []byte(places[len(places)-2])); err != nil {
			return place, step("wait for the predecessor", err)
		}
	}
}

// listQueue returns the queue in order, up to and including the thread's entry `own`.
func (r *recipe) listQueue(ctx context.Context, keyPrefix, own string) ([]string, error) {
	places, err := r.listAfterCreate(ctx, keyPrefix, own)
	if err != nil {
		return nil, step("list the queue", err)
	}
	slices.SortFunc(places, func(a, b string) int { return strings.Compare(number(a), number(b)) })
	at := slices.Index(places, own)
	if at < 0 {
		return nil, driver.Classed(sample.Unavailable, fmt.Errorf("queue entry %s is gone: its session has expired", own))
	}
	return places[:at+1], nil
}

// number returns the sequence number that the store appended to a queue key.
func number(place string) string { return place[strings.LastIndexByte(place, '-')+1:] }
