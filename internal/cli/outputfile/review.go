package outputfile

import (
	"io"
	"os"
	"path/filepath"

	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/view/reviewfile"
)

// HasEditedReview reports whether the review in a directory is an author's work. A draft has its own checksum, so
// this needs no manifest.
func HasEditedReview(dir string) bool {
	path := filepath.Join(dir, reviewfile.Name)
	text := readReview(path)
	if reviewfile.HasOrigin(text) {
		return !reviewfile.IsDraft(text)
	}
	return exists(path) && !Owns(path)
}

// readReview returns nil unless path is a readable Markdown file.
func readReview(path string) []byte {
	if filepath.Ext(path) != ".md" || !isRegular(path) {
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	text, _ := io.ReadAll(io.LimitReader(file, limits.ChartFileSize.Max)) // a part of a draft does not pass for one
	return text
}
