package comparison

// Review is the scorecard with which a report begins.
type Review struct {
	Scorecard
	Title   string `json:"title"`
	Finding string `json:"finding"` // the first sentence of the sizing's answer, or else of the comparison's
	// Doubts holds the reasons not to rely on some cells.
	Doubts []string `json:"doubts,omitempty"`
	// Caveat is the condition that changes the meaning of the speeds most, unless there are Doubts.
	Caveat string `json:"caveat,omitempty"`
	// Notes names the machines, the clients and their settings, the most important first.
	Notes       []string `json:"notes,omitempty"`
	Experiments []int64  `json:"experiments"`
	// Unfinished is set if one of these experiments has runs left.
	Unfinished *Unfinished `json:"unfinished,omitempty"`
	// Command adds the rows that nothing has measured. Its words in capitals are placeholders.
	Command string `json:"command,omitempty"`
}
