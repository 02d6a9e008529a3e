// Package recovery computes the impact of faults on a store's clients from the samples of
// a phase. It is pure and does not depend on the kind of fault.
//
// Each fault has a window from its injection to the next injection or, for the last fault,
// to the end of the phase's last operation. The metrics cover the operations that threads
// execute in that window. A write is any operation that changes the store.
//
//   - The outage is the longest time in which load was sent and no write was acknowledged.
//     It starts with the first request after an acknowledgement, or at the injection, so it
//     can also be measured in a closed loop, where an unresponsive store produces few slow
//     samples. In an open loop (a phase with an offered rate), it starts with the intended
//     start of a write. Outages of 10 ms or more are exact, and shorter ones may be
//     underestimated. The longest outage of any single thread is recorded too.
//   - If a fault was held until a failover, the outage that begins at the injection also ends with the probe's write.
//   - The load ends when a thread leaves the phase after a successful operation and no thread
//     sends another. If all threads are blocked, it ends with their last operation.
//   - The first acknowledgement counts only writes that started after the injection,
//     because a write in flight may have been answered before the fault took effect. There is
//     none if the outage lasted until the end of the load, which makes it a lower bound.
//   - The baseline rate is the median successful throughput over all three-second periods
//     before the injection. With less than three seconds of data it is the mean, and with
//     less than one second there is none. The baseline period starts with the phase, or at
//     the recovery from the previous fault. If throughput did not recover from that fault,
//     its baseline is reused.
//   - Throughput has recovered at the start of the first three-second period in which it
//     averages at least 95% of the baseline, and its running average never falls below 75%.
//     The second condition excludes periods that begin with a short outage. Candidate
//     periods start every 10 ms from the injection, and must fit in the window.
//   - Lost operations are the area of the dip: the operations expected at the baseline rate
//     until recovery or the end of the load, minus those that succeeded.
//   - Latency is measured from the intended start. "Before" covers operations that ended
//     before the injection, "after" those due to start after recovery, and "during" the rest.
//   - Watch metrics cover the changes acknowledged in the window: the number of events that
//     watchers missed, the longest delivery delay, and the number of events delivered later
//     than any in the baseline period (to within 1%).
package recovery
