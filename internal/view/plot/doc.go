// Package plot builds chart figures from comparison results. Each Kind declares the data that
// it needs, the flags that it takes, and either a form for the one builder or how to make its own panels.
// Package chart does the drawing.
//
// Red is for a drawn result that is invalid, not like for like, failing, overloaded or still warming up. Other
// warnings go into the footer if they could change the finding in the title. A disturbance of known size
// could if it could erase the lead: a lead of 1.25× survives the loss of less than 20 % of the cores.
//
// # Map of the files
//
// A file that only one kind needs begins with the kind's name in `benchctl plot`, as timeline*.go do.
// bisection.go draws the chart of `benchctl bisect`. The kinds share the other files:
//   - kinds.go, default_kind.go and options*.go: the table of kinds, the default kind, and the flags.
//   - make.go: choosing the runs, and the steps that build every figure.
//   - forms*.go: the descriptions of the kinds that the builder draws, and their metrics.
//   - builder*.go: the builder, its marks, and the leads and titles from the judged cases.
//   - report_charts.go and slides.go: the charts that a report and its slides show.
//   - setup_main.go: choosing setups.
//   - sizing.go: the common parts of the kinds target, headroom and failover for a sizing experiment.
//   - values*.go and missing_values.go: the drawn values, and the notes on absent ones.
//   - panel*.go: rows of bars, lines, whiskers, targets, and the marks for failed requests and overload.
//   - axis_scales.go: choosing linear or logarithmic axes.
//   - labels*.go: the names of series, metrics, axes and variants.
//   - title_search_steps.go, subtitle.go, footer.go and caption.go: the texts around the panels.
//   - warnings*.go: choosing, placing and wording the warnings.
//   - data_tables.go: the tables behind a timeline and a heatmap.
package plot
