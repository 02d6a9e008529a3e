package exchange

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/text/input"
)

// This file reads the headings and units of other tools' tables as the columns of exported summaries.

// These columns are not among those of exported summaries.
const (
	errorRateColumn = "error_rate" // the percentage of requests that failed
	unstoredColumn  = "unstored"   // a statistic of the latency that archives do not have, such as the minimum
)

// headingMeaning is what a heading says about its column.
type headingMeaning struct {
	Column string // as in exported summaries; empty if the heading is not understood
	Unit   string // as written; it may not suit the column
	Vague  bool   // the heading has other uses, so it counts only if nothing else gives the column
}

// common lists the headings that need no grammar, as keys.
var common = []struct{ column, clear, vague string }{
	{"store", "store datastore database", "system db backend"},
	{"store_version", "version", ""},
	{"nodes", "nodes members clustersize nodecount", "servers replicas"},
	{"threads", "threads clients workers concurrency users vus threadcount clientcount usercount numclients numthreads", "connections conns"},
	{"op", "op operation command", "test name label kind type method benchmark"},
	{"ops", "ops requests operations samples requestcount totalrequests totalops numrequests", "count"},
	{"errors", "errors failures failed fails failurecount errorcount", ""},
	{errorRateColumn, "errorrate failurerate error% errors% failures% failed% %errors", ""},
	{"seconds", "seconds totalseconds duration runtime", ""},
	{"started_at", "date timestamp", ""},
}

const (
	latencyWords = `(?:latency|lat|responsetime|time|line|percentile|pct|in)*`
	timeUnit     = `(?:[nuμm]?s|[nuμm]?secs?|(?:nano|micro|milli)?seconds?|nanos|micros|millis)`
	requestNoun  = `(?:ops?|operations?|reqs?|requests?|queries|txns?|tx|transactions|commands)`
	rateUnit     = `([km]?)(?:[rqt]ps|` + requestNoun + `?(?:1?/|per)(` + timeUnit + `|min|minute|h|hr|hour))`
)

var (
	innerMark  = regexp.MustCompile(`(\d)[._,](\d)`)
	perSecond  = regexp.MustCompile(`(` + requestNoun + `)[_ -](?:s|sec)\b`)
	bracketed  = regexp.MustCompile(`^(.*?)[\s,]*[(\[]([^()\[\]]*)[)\]]$`)
	throughput = regexp.MustCompile(`^(?:avg|average|mean|total)?(?:(?:throughput|tput)(?:in)?([km]?(?:ops)?)|(?:throughput|tput)?(?:in)?(` + rateUnit + `))$`)
	latency    = regexp.MustCompile(`^(service)?` + latencyWords +
		`(p\d+(?:·\d+)?(?:th)?|\d+(?:·\d+)?(?:%|th|percentile|pct)|median|med|mean|avg|average|maximum|max|slowest|minimum|min|fastest|stddev|stdev|std)` +
		latencyWords + `[/,]?(` + timeUnit + `)?` + latencyWords + `$`)
)

// keyOf removes case and punctuation from a heading. A decimal mark becomes a middle dot, so that p9.9 differs from p99.
func keyOf(title string) string {
	key := innerMark.ReplaceAllString(input.Fold(title), "$1·$2")
	key = perSecond.ReplaceAllString(key, "$1/s")
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(" _-.()[]#:", r) {
			return -1
		}
		return r
	}, key)
}

// parseHeading returns the meaning of a heading such as clients, Requests/sec or "p99 (ms)".
func parseHeading(title string) headingMeaning {
	const longest = 100
	if len(title) > longest {
		return headingMeaning{}
	}
	if m := parseWithFinalUnit(title); m.Column != "" {
		return m
	}
	for _, at := range word.FindAllStringIndex(title, -1) {
		unit := title[at[0]:at[1]]
		if !isUnit(unit) {
			continue
		}
		m := parseKey(keyOf(title[:at[0]] + strings.TrimLeft(title[at[1]:], ")],")))
		if m.Unit == "" && innerUnit(m.Column, title) == unit {
			return headingMeaning{Column: m.Column, Unit: unit, Vague: true}
		}
	}
	return headingMeaning{}
}

func parseWithFinalUnit(title string) headingMeaning {
	whole := parseKey(keyOf(title))
	parts := bracketed.FindStringSubmatch(title)
	if whole.Column != "" || parts == nil {
		return whole
	}
	m := parseKey(keyOf(parts[1]))
	if !takesUnit(m.Column) && m.Column != unstoredColumn || !isUnit(parts[2]) {
		return headingMeaning{}
	}
	m.Unit = parts[2]
	return m
}

func parseKey(key string) headingMeaning {
	for _, c := range common {
		vague := slices.Contains(strings.Fields(c.vague), key)
		if vague || slices.Contains(strings.Fields(c.clear), key) {
			m := headingMeaning{Column: c.column, Vague: vague}
			if strings.HasSuffix(key, "seconds") {
				m.Unit = "s"
			}
			return m
		}
	}
	if parts := duration.FindStringSubmatch(key); parts != nil {
		return headingMeaning{Column: "seconds", Unit: parts[1]}
	}
	if parts := throughput.FindStringSubmatch(key); parts != nil {
		unit := parts[1] + parts[2]
		if unit == "m" { // the key has lost the case
			unit = "M"
		}
		return headingMeaning{Column: "throughput", Unit: unit}
	}
	parts := latency.FindStringSubmatch(key)
	if parts == nil {
		return headingMeaning{}
	}
	statistic := statisticOf(parts[2])
	switch {
	case statistic == "":
		return headingMeaning{Column: unstoredColumn}
	case parts[1] != "":
		statistic = "service_" + statistic
	}
	return headingMeaning{Column: statistic + "_ns", Unit: parts[3]}
}

var (
	duration    = regexp.MustCompile(`^(?:duration|runtime)(` + timeUnit + `)$`)
	percentiles = map[float64]string{50: "p50", 90: "p90", 95: "p95", 99: "p99", 99.9: "p999", 999: "p999", 100: "max"}
)

// statisticOf returns the stored statistic that a word names, or "".
func statisticOf(word string) string {
	switch word {
	case "median", "med":
		return "p50"
	case "mean", "avg", "average":
		return "mean"
	case "max", "maximum", "slowest":
		return "max"
	}
	digits := strings.TrimFunc(word, func(r rune) bool { return r < '0' || r > '9' })
	percent, err := strconv.ParseFloat(strings.Replace(digits, "·", ".", 1), 64)
	if err != nil {
		return ""
	}
	return percentiles[percent]
}

// isLatencyColumn reports whether a column holds nanoseconds.
func isLatencyColumn(column string) bool { return strings.HasSuffix(column, "_ns") }

// headingName returns the name of a column without its unit.
func headingName(column string) string { return strings.TrimSuffix(column, "_ns") }
