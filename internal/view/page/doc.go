// Package page builds reports as sections, and writes them as self-contained HTML.
//
// Start at [New], which builds the [Page] of a [Review]. [NewAccount] builds the page of one run, and a [OnePager]
// sums up a suite. The web UI embeds single sections, such as [SummarySection]. The tables come from packages
// tables and compose.
package page
