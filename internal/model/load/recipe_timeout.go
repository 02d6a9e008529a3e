package load

// This file holds the time limit of an operation that takes several requests, for the plugin that enforces
// it and for the code that explains an outage.

// RecipeTimeoutMultiple is that limit as a multiple of the operation timeout.
const RecipeTimeoutMultiple = 12
