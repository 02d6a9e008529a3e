package web

import (
	"bytes"
	"crypto/sha256"
	"encoding/gob"
	"fmt"
	"os"
	"path/filepath"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/view/page"
)

// minCachedSamples is the minimum number of samples for which a run's charts are cached.
const minCachedSamples = 2_000_000

// cachedChart returns a run's chart, using the cache if the run has many samples. The cache is per user
// rather than in the archive's directory, because cached charts are embedded unescaped and files
// that come with an archive cannot be trusted.
func (s *Server) cachedChart(a record.Account, kind string, draw func() ([]page.Chart, error)) ([]page.Chart, error) {
	samples := int64(0)
	for _, p := range a.Phases {
		samples += p.Samples
	}
	if samples < minCachedSamples || s.Cache == "" {
		return draw()
	}
	key := fmt.Sprint(kind, s.Program, s.Archive.Path(), a.ID, a.UID, a.EndedAt, samples, a.PrunedAt)
	file := filepath.Join(s.Cache, fmt.Sprintf("run-%x.figures", sha256.Sum256([]byte(key))))
	var drawn []page.Chart
	if content, err := os.ReadFile(file); err == nil && gob.NewDecoder(bytes.NewReader(content)).Decode(&drawn) == nil {
		return drawn, nil
	}
	drawn, err := draw()
	if err != nil {
		return nil, err
	}
	var content bytes.Buffer
	if gob.NewEncoder(&content).Encode(drawn) == nil {
		writeCache(file, content.Bytes())
	}
	return drawn, nil
}

// writeCache writes a cache file atomically. It ignores errors, which only cause a cache miss.
func writeCache(file string, content []byte) {
	if os.MkdirAll(filepath.Dir(file), 0o700) != nil {
		return
	}
	temp, err := os.CreateTemp(filepath.Dir(file), "*.tmp")
	if err != nil {
		return
	}
	_, err = temp.Write(content)
	closeErr := temp.Close()
	if err != nil || closeErr != nil || os.Rename(temp.Name(), file) != nil {
		_ = os.Remove(temp.Name()) // a leftover temporary file is never read
	}
}
