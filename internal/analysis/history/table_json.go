package history

import (
	"encoding/json"
	"slices"
)

// MarshalJSON adds the comparisons, which no view prints, and the notes of the list.
func (t *Table) MarshalJSON() ([]byte, error) {
	type fields Table
	document := struct {
		fields
		Comparisons []*OldAndNew `json:"comparisons,omitempty"`
	}{fields(*t), t.comparisons}
	if t.List != nil && t.List.Unusual != "" {
		document.Notes = append(slices.Clip(document.Notes), t.List.Unusual+".")
	}
	if t.List != nil && t.List.Ignored != "" {
		document.Notes = append(slices.Clip(document.Notes), t.List.Ignored+".")
	}
	return json.Marshal(document)
}
