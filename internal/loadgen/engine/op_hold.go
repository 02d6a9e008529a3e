package engine

import "time"

// hold keeps the lock or leadership that the thread has just acquired for the time that the phase
// states. The next step starts afterwards, so that time is in none of the thread's samples.
//
// The end of the phase does not shorten it, because the last waiters would get their locks too soon.
func (r *recipe) hold() {
	if r.phase.HoldFor == 0 {
		return
	}
	until := r.end + r.phase.HoldFor
	now := time.Since(r.zero)
	for now < until && r.run.Err() == nil {
		r.alarm.sleepUntil(min(until, now+naps))
		now = time.Since(r.zero)
	}
	r.intended, r.start = now, now
}
