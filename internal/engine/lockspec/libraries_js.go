package lockspec

// A browser cannot run a library, so the playground is built without the catalogue.

func libraryNames() []string { return nil }
