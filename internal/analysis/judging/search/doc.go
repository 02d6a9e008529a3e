// Package search computes the result and the next runs of a search from the statuses of its steps. A [Capacity]
// seeks the largest value of a parameter that passes, and a [Headroom] seeks the largest multiple of a sizing's load.
//
// With a [ramp.Method], the runs of a sizing's step are judged together:
//
//   - A limit on a percentile is judged by the share of slow requests: see [Locate].
//   - A latency that rises during the stated load rules out a pass: see [FindRise].
//   - Any other target is missed if most runs miss it. One run is enough to miss a limit on the
//     maximum, on errors or on lost leases.
//   - Requests that are too rare for the percentile are measured at a higher rate. A pass there is
//     a pass, but a miss is not judged.
//   - If the store breaks down in a step, that step fails and the earlier ones still count. If a run
//     fails for another reason, the candidate cannot pass until the experiment is resumed.
//
// Without a Method, as with a plain list of multiples, every operation of every run must meet the targets.
package search
