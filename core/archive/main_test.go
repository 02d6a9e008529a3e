package archive_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestMain(m *testing.M) { testenv.RunWithArchive(m, "compat/787fbf97/archive.db") }
