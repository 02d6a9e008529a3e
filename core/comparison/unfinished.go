package comparison

import (
	"fmt"
)

// Unfinished identifies an experiment that has runs left to execute.
type Unfinished struct {
	Experiment int64  `json:"experiment"`
	Command    string `json:"command,omitempty"` // resumes the experiment; empty while it is running
}

// Advice is like [Summary.Advice].
func (u *Unfinished) Advice() string {
	if u.Command == "" {
		return fmt.Sprintf("Experiment %d is still running.", u.Experiment)
	}
	return fmt.Sprintf("Experiment %d is unfinished. To resume it:", u.Experiment)
}
