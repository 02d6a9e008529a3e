package design

import (
	"encoding/json"
	"errors"
	"fmt"
)

// Extension holds the planned runs that were added to an experiment. The original plan and each
// added run are part of run checksums, so they never change, and are copied without decoding.
type Extension struct {
	First   int               `json:"first"` // the position of the first added run
	Runs    []json.RawMessage `json:"runs"`
	Secrets json.RawMessage   `json:"secret_numbers,omitempty"` // of the whole plan
	End     int               `json:"end,omitempty"`            // see Plan.End
}

// DecodeExtension decodes an extension, which may be empty. A plan is an extension that begins at
// position 0.
func DecodeExtension(document []byte) (e Extension, err error) {
	if len(document) > 0 {
		err = json.Unmarshal(document, &e)
	}
	return e, err
}

// AppendTo returns the document of the original plan with the added runs.
func (e Extension) AppendTo(plan []byte) (_ []byte, err error) {
	var fields map[string]json.RawMessage
	var runs []json.RawMessage
	err = json.Unmarshal(plan, &fields)
	if err == nil {
		err = json.Unmarshal(fields["runs"], &runs)
	}
	if err != nil || len(runs) != e.First {
		return nil, errors.New("the extension does not continue the plan's runs")
	}
	fields["runs"], err = json.Marshal(append(runs, e.Runs...))
	if err != nil {
		return nil, err
	}
	if e.Secrets != nil {
		fields["secret_numbers"] = e.Secrets
	}
	if e.End > 0 {
		fields["end"] = fmt.Append(nil, e.End)
	}
	return json.Marshal(fields)
}
