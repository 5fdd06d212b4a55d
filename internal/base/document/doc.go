// Package document reads YAML files that people write, and tells where in them something is wrong.
//
//	var d struct {
//		Clients document.Text `yaml:"clients"`
//	}
//	err := document.Decode(source, &d, "a scenario") // 7:3: unknown key "client"
//
// A Text remembers its place, so that what is found wrong later can be told with At.
package document
