// Package chart renders figures as SVG, PNG or PDF. A figure has panels, a panel has axes
// and marks, and a mark holds estimates. A "place" is a position on the x axis. The
// package knows nothing of archives, and uses store names only to choose colours. Package
// plot builds figures from results. Each file embeds its provenance, which can be
// read back.
//
// gonum/plot provides the canvases, fonts and marker shapes. Its plots, bar charts and
// error bars are not used, because they have one legend per plot, rotated y labels, ticks
// at values other than 1, 2 and 5 times a power of ten, and single-colour whiskers that
// vanish on dark bars. In this package, panels label their series directly, put the y
// label above the axis, and drop x labels that do not fit.
//
// # Map of the files
//
//   - figure.go and panel.go: the description of a chart.
//   - mark*.go: the interface [Mark], a file for each mark, and clipping.
//   - axis*.go: ranges, ticks, units, dates, and the user's overrides.
//   - labels*.go: the labels at the ends of lines, above a panel and inside it.
//   - series_styles.go and colour_bar.go: shades, dashes, markers and colour scales. Package slide has the colours.
//   - split*.go: dividing a large figure into parts or small multiples.
//   - layout*.go: arranging panels and pictures on a page.
//   - frame*.go: the words and marks around any drawing.
//   - to_slide*.go: handing bars and tables to package slide, which draws them.
//   - theme_presets.go and zoom_canvas.go: page sizes, text styles and scaling.
//   - text*.go: fonts, shaping and line breaks.
//   - render.go, svg*.go, png.go and pdf.go: the file formats.
//   - provenance.go, alt_text.go and values_table.go: the data and texts that accompany a picture.
package chart
