package bugs

import (
	"fmt"
	"slices"

	"deps.dev/util/semver"

	"lockchaos/internal/engine/libraries"
)

// Reach says what is known about a bug in one version.
type Reach int

// The reaches.
const (
	Absent    Reach = iota
	Unchecked       // we saw the bug in another version, and do not know when it began or ended
	Inferred        // the history of the library says that this version has it
	Ran             // we saw it in this version
)

var systems = map[string]semver.System{"Maven": semver.Maven, "npm": semver.NPM, "PyPI": semver.PyPI, "Go": semver.NPM, "Packagist": semver.NPM}

// Of returns the bugs that some version of a package has.
func Of(ecosystem, name string) (all []*Bug) {
	for _, b := range All() {
		if b.affected(ecosystem, name) != nil {
			all = append(all, b)
		}
	}
	return all
}

// OfHost returns the bugs with at least some reach in the library, version and form that the command of a host names.
// 0 nodes stand for the usual number, which is odd.
func OfHost(command []string, nodes int, least Reach) []*Bug {
	host, _ := libraries.OfCommand(command) // any other host has no record
	if host == nil {
		return nil
	}
	ecosystem, pkg := host.Library().Ecosystem, host.Library().PackageOf(host.Form())
	return slices.DeleteFunc(Of(ecosystem, pkg), func(b *Bug) bool {
		ruledOut := b.Needs == EvenNodes && (nodes == 0 || nodes%2 == 1)
		return ruledOut || !b.InForm(host.Form()) || b.In(ecosystem, pkg, host.Version()) < least
	})
}

func (b *Bug) affected(ecosystem, name string) *Affected {
	for i, a := range b.Affected {
		if a.Package.Ecosystem == ecosystem && a.Package.Name == name {
			return &b.Affected[i]
		}
	}
	return nil
}

// In says whether a version of a package has the bug. The version has no leading v.
func (b *Bug) In(ecosystem, name, version string) Reach {
	a := b.affected(ecosystem, name)
	if a == nil || slices.Contains(b.Passes, b.Library.Name+"@"+version) {
		return Absent
	}
	reach := a.reach(version)
	if newest := b.newestTested(name); reach == Inferred && newest != "" && systems[ecosystem].Compare(version, newest) > 0 {
		return Unchecked // an open range says nothing about the future
	}
	return reach
}

// newestTested returns the newest version of a package that we ran, or "".
func (b *Bug) newestTested(name string) string {
	for _, l := range libraries.Installable() {
		if l.Ecosystem == b.Library.Ecosystem && l.Packages[0] == name {
			return l.Version
		}
	}
	if b.Library.Version == "" && name == b.Library.Packages[0] {
		return slices.MaxFunc(b.Affected[0].Versions, systems[b.Library.Ecosystem].Compare)
	}
	return b.Library.Version
}

func (a *Affected) reach(version string) Reach {
	system := systems[a.Package.Ecosystem]
	if _, err := system.Parse(version); err != nil {
		return Unchecked
	}
	if slices.ContainsFunc(a.Versions, func(v string) bool { return system.Compare(v, version) == 0 }) {
		return Ran
	}
	if len(a.Ranges) == 0 {
		return Unchecked
	}
	for _, r := range a.Ranges {
		has := false
		for _, e := range r.Events {
			if e.Introduced == "0" || system.Compare(e.version(), version) <= 0 {
				has = e.Introduced != ""
			}
		}
		if has {
			return Inferred
		}
	}
	return Absent
}

// Fixed returns the version that fixed the bug in each branch, the oldest first.
func (b *Bug) Fixed() (versions []string) {
	for _, r := range b.Affected[0].Ranges {
		for _, e := range r.Events {
			if e.Fixed != "" {
				versions = append(versions, e.Fixed)
			}
		}
	}
	return versions
}

func (a *Affected) check() error {
	system, known := systems[a.Package.Ecosystem]
	if !known || a.Package.Name == "" {
		return fmt.Errorf("package %q of the ecosystem %q: expected a name, and Maven, npm, PyPI, Go or Packagist", a.Package.Name, a.Package.Ecosystem)
	}
	versions := slices.Clone(a.Versions)
	for _, r := range a.Ranges {
		if r.Type != "ECOSYSTEM" || len(r.Events) == 0 {
			return fmt.Errorf("range of the type %q: expected ECOSYSTEM with events", r.Type)
		}
		for i, e := range r.Events {
			version := e.version()
			alternates := i%2 == 0 && e.Introduced == version || i%2 == 1 && e.Introduced == ""
			rises := i == 0 || system.Compare(r.Events[i-1].version(), version) < 0
			if !alternates || !rises {
				return fmt.Errorf("event %q: introduced and fixed must alternate, with rising versions", version)
			}
			versions = append(versions, version)
		}
	}
	for _, version := range versions {
		if _, err := system.Parse(version); err != nil || version[0] == 'v' {
			return fmt.Errorf("version %q: expected a version of %s without a leading v", version, a.Package.Ecosystem)
		}
	}
	inferred := Affected{Package: a.Package, Ranges: a.Ranges}
	for _, version := range a.Versions {
		if inferred.reach(version) == Absent {
			return fmt.Errorf("version %s has the bug, but is in none of the ranges", version)
		}
	}
	return nil
}
