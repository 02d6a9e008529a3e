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
func DecodeExtension(document []byte) (x Extension, err error) {
	if len(document) > 0 {
		err = json.Unmarshal(document, &x)
	}
	return x, err
}

// AppendTo returns the document of the original plan with the added runs.
func (x Extension) AppendTo(plan []byte) (_ []byte, err error) {
	var fields map[string]json.RawMessage
	var runs []json.RawMessage
	err = json.Unmarshal(plan, &fields)
	if err == nil {
		err = json.Unmarshal(fields["runs"], &runs)
	}
	if err != nil || len(runs) != x.First {
		return nil, errors.New("the extension does not continue the plan's runs")
	}
	fields["runs"], err = json.Marshal(append(runs, x.Runs...))
	if err != nil {
		return nil, err
	}
	if x.Secrets != nil {
		fields["secret_numbers"] = x.Secrets
	}
	if x.End > 0 {
		fields["end"] = fmt.Append(nil, x.End)
	}
	return json.Marshal(fields)
}
