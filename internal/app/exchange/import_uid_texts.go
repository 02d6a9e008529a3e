package exchange

import (
	"bytes"
	"compress/gzip"
	_ "embed"
	"encoding/json"
	"fmt"
	"sync"

	"github.com/benchctl/benchctl/internal/model/record"
)

// packedUIDTexts holds the files of the built-in workloads of 0.14.0, by name@version. That release hashed them into the
// UIDs of imported runs, and an archive may hold another text of the same workload. Never change this file.
//
//go:embed import_uid_texts.json.gz
var packedUIDTexts []byte

var uidTexts = sync.OnceValues(func() (texts map[string]string, err error) {
	unpacked, err := gzip.NewReader(bytes.NewReader(packedUIDTexts))
	if err != nil {
		return nil, err
	}
	err = json.NewDecoder(unpacked).Decode(&texts)
	return texts, err
})

// uidTextOf returns what a UID covers in place of a workload's text, which may change while the workload stays the same.
// It is empty for a workload that 0.14.0 did not ship.
func uidTextOf(load record.Workload) (string, error) {
	if load.Version == 0 { // an unknown workload has a constant text
		return load.Source, nil
	}
	texts, err := uidTexts()
	return texts[fmt.Sprintf("%s@%d", load.Name, load.Version)], err
}
