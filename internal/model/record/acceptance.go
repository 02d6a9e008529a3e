package record

import "time"

// Acceptance records that a user accepted the level of one result of a series, or retired the
// series. The acceptances of one command share an ID.
type Acceptance struct {
	ID          string    `json:"id"`
	CreatedAt   time.Time `json:"created_at"`
	WithdrawnAt time.Time `json:"withdrawn_at,omitzero"`
	Reason      string    `json:"reason"`
	Run         int64     `json:"run"`              // a run of the series' newest result at that time
	Metric      string    `json:"metric,omitempty"` // empty if the series was retired
	Part        string    `json:"part,omitempty"`   // the phase, client group and operation, joined by slashes
	Results     int       `json:"results"`          // how many results, up to that of Run, form the accepted level
}
