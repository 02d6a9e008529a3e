// Package format formats numbers, durations, sizes, percentages and counts consistently
// for all tables, charts, pages and progress lines. It also words dates, and joins the parts of sentences.
//
// Measured values have three significant digits, or all their integer digits from 1,000
// up. The rounded value determines the format: 99.96 becomes 100, and 999.6 becomes 1,000.
// Axis ticks and configured values have no trailing zeros; their functions are in exact_values.go.
package format
