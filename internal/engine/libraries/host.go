package libraries

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/text/nearest"
)

// Host is the host of a library at one version, in one form.
type Host struct {
	library       Library
	version, form string

	// Nodes is the layout of the servers, in the format of lock.nodes in a scenario.
	Nodes string
	// Settings are the other options, as the host gets them. Durations are in milliseconds.
	Settings map[string]any
}

// exactVersion admits no range, address, path or flag. So a version is safe in each build file.
var exactVersion = regexp.MustCompile(`^[0-9]+\.[0-9][0-9A-Za-z.+-]{0,60}$`)

// Choose returns the host for NAME or NAME@VERSION. The option kind selects the form, and nodes the
// servers. It installs nothing.
func Choose(text string, options map[string]any) (*Host, error) {
	name, version, versioned := strings.Cut(text, "@")
	l, ok := find(name)
	switch {
	case !ok:
		return nil, fmt.Errorf("unknown library %q%s", name, suggest(name))
	case l.Version == "":
		return nil, fmt.Errorf("%s cannot be installed by version: use --lock %[1]s", name)
	case !versioned:
		version = l.Version
	}
	h := &Host{library: l, version: strings.TrimPrefix(version, "v")}
	if !exactVersion.MatchString(h.version) {
		return nil, fmt.Errorf("%s: version %q: expected an exact version, such as %[1]s@%[3]s", name, version, l.Version)
	}
	if err := h.apply(options); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return h, nil
}

// suggest returns the end of the error for an unknown name, which may be that of the library's package.
func suggest(name string) string {
	var names []string
	for _, l := range Installable() {
		if slices.Contains(l.Packages, name) {
			return fmt.Sprintf(", did you mean %s? That is our name for the %s package %s", l.Name, l.Ecosystem, name)
		}
		names = append(names, l.Name)
	}
	return nearest.Instead(name, names)
}

func (h *Host) apply(options map[string]any) error {
	given := func(name, otherwise string) string {
		if value, ok := options[name]; ok {
			return fmt.Sprint(value)
		}
		return otherwise
	}
	r, forms := h.library.recipe, h.library.Forms()
	h.form = given("kind", forms[0])
	if !slices.Contains(forms, h.form) {
		return fmt.Errorf("kind %q%s", h.form, nearest.Instead(h.form, forms))
	}
	layouts := r.layouts(h.form)
	if slices.Contains(layouts, "1") {
		layouts = append(slices.Clone(layouts), "managed")
	}
	h.Nodes = given("nodes", layouts[0])
	if !slices.Contains(layouts, h.Nodes) {
		return fmt.Errorf("nodes %q: the kind %s runs on %s", h.Nodes, h.form, strings.Join(layouts, " or "))
	}
	names := append([]string{"kind", "nodes"}, h.library.Options()...)
	for _, name := range slices.Sorted(maps.Keys(options)) {
		if !slices.Contains(names, name) {
			return fmt.Errorf("option %q%s", name, nearest.Instead(name, names))
		}
		if t, isSetting := r.Options[name]; isSetting {
			value, err := t.read(given(name, ""))
			if err != nil {
				return fmt.Errorf("option %s: %w", name, err)
			}
			h.set(name, value)
		}
	}
	return nil
}

func (h *Host) set(name string, value any) {
	if h.Settings == nil {
		h.Settings = map[string]any{}
	}
	h.Settings[name] = value
}

// Lease returns the lease that the library takes by default, or 0 if its caller must name one.
func (h *Host) Lease() time.Duration {
	if h.library.recipe.form(h.form).Leased {
		return 0
	}
	return h.library.recipe.Lease
}

// Client names the Redis client of the library, or is "".
func (h *Host) Client() string { return h.library.recipe.Client }

// EndsWithSession reports whether the lock lasts as long as its connection, and has no lease.
func (h *Host) EndsWithSession() bool { return h.library.recipe.form(h.form).Session }

// IsElection reports whether the host is a leader election.
func (h *Host) IsElection() bool { return h.library.IsElection(h.form) }

func (r recipe) form(name string) form {
	return r.Forms[slices.IndexFunc(r.Forms, func(f form) bool { return f.Name == name })]
}

func (r recipe) layouts(formName string) []string {
	switch f := r.form(formName); {
	case f.Nodes != nil:
		return f.Nodes
	case r.Nodes != nil:
		return r.Nodes
	}
	return []string{"1"}
}

// optionType is the type of an option of a host: duration, count or flag.
type optionType string

func (t optionType) read(text string) (any, error) {
	switch t {
	case "duration":
		d, err := time.ParseDuration(text)
		if err != nil || d < time.Millisecond || d > 24*time.Hour {
			return nil, fmt.Errorf("%q: expected a duration from 1ms to 24h, such as 500ms", text)
		}
		return d.Milliseconds(), nil
	case "count":
		n, err := strconv.ParseUint(text, 10, 16)
		if err != nil {
			return nil, fmt.Errorf("%q: expected a number from 0 to 65535", text)
		}
		return int64(n), nil
	}
	if text != "true" && text != "false" {
		return nil, fmt.Errorf("%q: expected true or false", text)
	}
	return text == "true", nil
}

// Spell writes a value of Settings as --option takes it. h may be nil.
func (h *Host) Spell(name string, value any) string {
	text := fmt.Sprint(value)
	if h == nil || h.library.recipe.Options[name] != "duration" {
		return text
	}
	ms, _ := strconv.ParseFloat(text, 64) // a saved file has the number as a float
	return (time.Duration(ms) * time.Millisecond).String()
}

// Command returns the command of the host. Its first word stands for this program.
func (h *Host) Command() []string {
	return []string{cluster.Self, "host", h.library.Name + "@" + h.version, h.form}
}

// OfCommand returns the host with a command, without its nodes and settings. It returns nil for the
// command of any other host, and an error if this program lacks the library or the form.
func OfCommand(command []string) (*Host, error) {
	if len(command) != 4 || command[0] != cluster.Self || command[1] != "host" {
		return nil, nil
	}
	return Choose(command[2], map[string]any{"kind": command[3]})
}

// String names library, version and form for a reader.
func (h *Host) String() string {
	if len(h.library.recipe.Forms) == 1 {
		return h.Release()
	}
	return h.Release() + ", " + h.form
}

// Release names library and version for a reader.
func (h *Host) Release() string { return h.library.Title + " " + h.version }

// Library returns the entry of the catalogue.
func (h *Host) Library() Library { return h.library }

// Version has no leading v.
func (h *Host) Version() string { return h.version }

// Form is the value of the option kind.
func (h *Host) Form() string { return h.form }

// At returns the same host at another version.
func (h *Host) At(version string) *Host {
	other := *h
	other.version = version
	return &other
}

// Newer returns the newest version of the library that we ran, or "" if the host has that or a later one.
func (h *Host) Newer() string {
	if !IsOlder(h.version, h.library.Version) {
		return ""
	}
	return h.library.Version
}

// Explain adds to the error of a host that its version may be too old for it.
func (h *Host) Explain(err error) error {
	oldest := cmp.Or(h.library.Oldest, h.library.Version)
	if !IsOlder(h.version, oldest) {
		return err
	}
	return fmt.Errorf("%w\nThe oldest version that our adapter is known to support is %s", err, oldest)
}

func (h *Host) needs() needs {
	all := h.library.recipe.Needs
	if own := h.library.recipe.form(h.form).Needs; own != nil {
		all = own
	}
	for _, n := range all {
		if !IsOlder(h.version, n.Since) {
			return n
		}
	}
	return needs{}
}

// IsOlder compares the numbers with which two versions begin.
func IsOlder(version, than string) bool { return slices.Compare(numbers(version), numbers(than)) < 0 }

// numbers returns the numbers with which a version begins.
func numbers(version string) (all []int) {
	for part := range strings.FieldsFuncSeq(version, func(r rune) bool { return r == '.' || r == '-' }) {
		n, err := strconv.Atoi(part)
		if err != nil {
			break
		}
		all = append(all, n)
	}
	return all
}
