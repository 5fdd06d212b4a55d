package main

import (
	"go/types"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
)

// followAliases corrects apidiff for a type that has moved to another package and left an alias. It is the same type
// for its users, so the changes that only say that it has moved are dropped, and it is compared in its new place.
func followAliases(changes []apidiff.Change, before, after *apidiff.Module) []apidiff.Change {
	var qualifiers []string
	for _, old := range before.Packages {
		i := slices.IndexFunc(after.Packages, func(p *types.Package) bool { return p.Path() == old.Path() })
		if i < 0 {
			continue
		}
		now, homes := after.Packages[i], map[*types.Package]bool{}
		for _, name := range old.Scope().Names() {
			home := movedTo(old, now, name)
			if home == nil {
				continue
			}
			qualifiers = append(qualifiers, old.Path()+"."+name, name, home.Path()+"."+name, name)
			if !homes[home] {
				homes[home] = true
				changes = append(changes, changesIn(old, now, home, before.Path)...)
			}
		}
	}
	unqualified := strings.NewReplacer(qualifiers...)
	return slices.DeleteFunc(changes, func(c apidiff.Change) bool {
		_, both, _ := strings.Cut(c.Message, ": changed from ")
		from, to, found := strings.Cut(unqualified.Replace(both), " to ")
		return found && from == to && slices.ContainsFunc(qualifiers, func(s string) bool {
			return strings.Contains(both, s)
		})
	})
}

// movedTo is the package that now defines a type of the old one; nil if the type has not moved.
func movedTo(old, now *types.Package, name string) *types.Package {
	was, isType := old.Scope().Lookup(name).(*types.TypeName)
	is, stays := now.Scope().Lookup(name).(*types.TypeName)
	if !isType || !stays || !was.Exported() || was.IsAlias() || !is.IsAlias() {
		return nil
	}
	if target, named := types.Unalias(is.Type()).(*types.Named); named && target.Obj().Pkg() != now {
		return target.Obj().Pkg()
	}
	return nil
}

var firstName = regexp.MustCompile(`\w+`)

// changesIn compares a package with the new home of some of its declarations, and names them as users do.
func changesIn(old, now, home *types.Package, module string) (changes []apidiff.Change) {
	prefix := ""
	if old.Path() != module {
		prefix = "./" + strings.TrimPrefix(old.Path(), module+"/") + "."
	}
	for _, c := range apidiff.Changes(old, home).Changes {
		if name := firstName.FindString(c.Message); home.Scope().Lookup(name) != nil && now.Scope().Lookup(name) != nil {
			c.Message = prefix + c.Message
			changes = append(changes, c)
		}
	}
	return changes
}
