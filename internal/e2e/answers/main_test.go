// These tests cover the commands and pages that answer from an archive: reports, comparisons, gates, histories, charts and `serve`.
package answers_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
)

func TestMain(m *testing.M) { clitest.Main(m) }

func TestScripts(t *testing.T) { clitest.RunScripts(t) }
