package protocol

import "github.com/benchctl/benchctl/internal/model/load"

// RecipeTimeouts is the time limit of a multi-request operation, as a multiple of the
// operation timeout. Such operations wait for other sessions.
const RecipeTimeouts = load.RecipeTimeoutMultiple
