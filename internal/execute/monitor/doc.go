// Package monitor has the meters that watch a run from outside its load. The executor tells a meter when
// phases begin and end, and archives the values and warnings that it returns. No meter knows the plan or
// the archive.
//
//   - [Sampling], [HostUsage] and [CPUAccount] measure the CPU time of the run's own processes.
//   - [Interference] and [RemoteInterference] measure the background load of its machines.
//   - [OpCount], [Trend] and [SlowestSeconds] follow its throughput.
//   - [Losses] tracks the nodes that exit or hang, and [Profiling] captures the nodes' profiles.
//   - [RemoteStart] finds the run start of a remote load generator on this machine's clock.
package monitor
