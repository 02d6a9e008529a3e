package reviewfile

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"

	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// Origin records the runs and the options of a draft, so that its appendix can be computed again.
type Origin struct {
	Selection   string       `json:"selection,omitempty"`
	Experiments []Experiment `json:"experiments"`
	Runs        int          `json:"runs"` // the number of selected runs

	// Charts identifies the runs of each drafted chart. All drafts use the same paths, so a path does not.
	Charts []string `json:"charts,omitempty"`

	Title   string            `json:"title,omitempty"`
	Versus  string            `json:"vs,omitempty"`
	Margin  string            `json:"margin,omitempty"`
	Metrics []string          `json:"metrics,omitempty"`
	Require []string          `json:"require,omitempty"`
	Names   map[string]string `json:"names,omitempty"` // as in the options of a chart file

	// Stores has all stores that need a colour, and Columns the store of each column's name.
	Stores  []string          `json:"stores,omitempty"`
	Columns map[string]string `json:"columns,omitempty"`
}

// Experiment identifies an experiment in any archive, and excludes the runs that were added to it later.
type Experiment struct {
	Number  int64  `json:"number"`   // in the archive of the draft
	LastRun string `json:"last_run"` // a UID
}

// AddChart records a chart of the draft.
func (o *Origin) AddChart(p chart.Provenance) {
	o.Charts = append(o.Charts, keyOfRuns(p))
	slices.Sort(o.Charts)
}

// IsOfAnotherDraft reports whether a chart's file was written for a draft of other runs. The origin may be nil.
func (o *Origin) IsOfAnotherDraft(p chart.Provenance) bool {
	if o == nil || len(o.Charts) == 0 {
		return false
	}
	return p.InDeck.Drafted && p.InDeck.Number == 0 && !slices.Contains(o.Charts, keyOfRuns(p))
}

func keyOfRuns(p chart.Provenance) string {
	return fmt.Sprintf("%.8s", cmp.Or(p.RunsSHA256, p.Digest()))
}

// originStart cannot be reworded, because every release must read the reviews of the others.
const originStart = "<!-- benchctl:origin "

var (
	originComment = regexp.MustCompile(`(?s)^` + originStart + `(.*?)(?:\s+draft:\w*)?\s*-->$`)
	draftChecksum = regexp.MustCompile(`(?s)^(.*` + originStart + `.*)\sdraft:(\w+) -->\s*$`)
)

// Sign ends the text of a draft with its origin and its checksum.
func (o Origin) Sign(text string) []byte {
	encoded, _ := json.Marshal(o) // strings cannot fail, and the encoding escapes the end of a comment
	signed := []byte(text + "\n" + originStart + string(encoded))
	return fmt.Appendf(signed, " draft:%s -->\n", checksum(signed))
}

func checksum(text []byte) string {
	sum := sha256.Sum256(text)
	return fmt.Sprintf("%x", sum[:8])
}

// IsDraft reports whether a file is a draft that nobody has edited. Git may have changed its line endings.
func IsDraft(file []byte) bool {
	text, err := input.Decode(file)
	match := draftChecksum.FindSubmatch(text)
	return err == nil && match != nil && checksum(match[1]) == string(match[2])
}

// HasOrigin reports whether a file began as a draft.
func HasOrigin(file []byte) bool { return bytes.Contains(file, []byte(originStart)) }

// parseOrigin returns nil for any other comment.
func parseOrigin(comment string) (*Origin, error) {
	match := originComment.FindStringSubmatch(comment)
	if match == nil {
		return nil, nil
	}
	var o Origin
	err := json.Unmarshal([]byte(match[1]), &o)
	if err != nil {
		return nil, fmt.Errorf("the comment that records the experiments was changed (%w): restore or delete it", err)
	}
	return &o, nil
}
