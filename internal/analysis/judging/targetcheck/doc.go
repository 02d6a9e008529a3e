// Package targetcheck checks runs against absolute targets, such as "p99<20ms". It finds a target's value in
// each run, and any limit of the test bed or of benchctl's own settings that explains a miss. Package judge
// turns that evidence into a status.
//
// Start at [Judge], which judges the targets of a comparison. Package sizing judges single steps, with
// [ReadRuns] and the methods of [CheckedRun].
package targetcheck
