package exchange

import (
	"regexp"
	"strings"
)

// Others stands for every heading that is neither understood nor named by the user.
const Others = "*"

var (
	wordStart = regexp.MustCompile(`(\p{Ll})(\p{Lu})`)
	wordGap   = regexp.MustCompile(`[^\pL\d%]+`)

	rowName = regexp.MustCompile(`^(test )?(rep|repeat|repetition|replicate|run|trial|iter|iteration|round|attempt|pass|try|sample|seed|` +
		`row|seq|index|id|uuid|job|(git )?(commit|sha)|notes?|comments?|remarks?|) ?(id|no|nr|num|number|idx|index)?$`)
	settingWord = regexp.MustCompile(`\b(size|payload|batch|nodes|servers|replicas|ensemble|shards|clients|threads|conns|connections|` +
		`mode|mix|depth|limit|target|offered|timeout|interval|delay|rtt|injected)\b`)
	statisticWord = regexp.MustCompile(`\b(p\d\d+\w*|\d+th|percentile|avg|average|mean|median|std|stdd?ev|latency|lat|throughput|[rqt]ps|` +
		`errors?|failed|failures|retries|timeouts|elapsed|used|usage|util|peak)\b`)
	quantityWord = regexp.MustCompile(`%|\b(min|max|total|count|time|rate|ops|cpu|mem|rss|gc|pct|percent|` + timeUnit + `)\b`)
)

// settingScore is positive if the words of an unknown heading suggest a setting, and negative if they suggest a result
// or the number of a repeat.
func settingScore(title string) int {
	words := strings.ToLower(wordStart.ReplaceAllString(title, "$1 $2"))
	words = strings.TrimSpace(wordGap.ReplaceAllString(words, " "))
	isSetting := settingWord.MatchString(words)
	isStatistic := statisticWord.MatchString(words)
	switch {
	case rowName.MatchString(words), isStatistic && !isSetting:
		return -4 // outweighs the weaker signs of a setting
	case isSetting && !isStatistic:
		return 1
	case isStatistic, quantityWord.MatchString(words):
		return -1
	}
	return 0
}
