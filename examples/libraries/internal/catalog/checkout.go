package catalog

import (
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// Checkout is the root directory of picklock's source.
type Checkout string

// FindCheckout asks the go command, so the working directory must be in the module of the examples.
func FindCheckout() (Checkout, error) {
	dir, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/picklock-dev/picklock").Output()
	if err != nil {
		return "", fmt.Errorf("go list: %w; run this in picklock's directory examples", err)
	}
	return Checkout(strings.TrimSpace(string(dir))), nil
}

// Path resolves a path of the checkout.
func (c Checkout) Path(name string) string { return filepath.Join(string(c), name) }

// Cells is the data file of the table.
func (c Checkout) Cells() string { return c.Path("examples/libraries/cells.jsonl") }

// ecosystem says how a language pins and installs its packages.
type ecosystem struct {
	manifests []string
	version   string // finds the version of a package in the first manifest
	install   string
}

var ecosystems = map[Language]ecosystem{
	Go: {manifests: []string{"examples/go.mod"}, version: `\s%s v(\S+)`},
	Python: {
		manifests: []string{"examples/guests/python/requirements.txt"}, version: `(?m)^%s==(\S+)`,
		install: "bin/python -m pip install -r requirements.txt",
	},
	Node: {
		manifests: []string{"examples/guests/node/package.json", "examples/guests/node/package-lock.json"},
		version:   `"%s": "(?:npm:\S+@)?([^"]+)"`,
		install:   "npm ci --ignore-scripts --no-audit --no-fund",
	},
	Java: {
		manifests: []string{"examples/guests/maven/pom.xml"}, version: `>%s</artifactId>\s*<version>([^<]+)`,
		install: "mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies -DoutputDirectory=lib",
	},
}

// Version returns the pinned version of a library, or "" for picklock's own.
func (c Checkout) Version(l Library) (string, error) {
	if l.Package == "" {
		return "", nil
	}
	e := ecosystems[l.Language]
	text, err := os.ReadFile(c.Path(e.manifests[0]))
	if err != nil {
		return "", err
	}
	match := regexp.MustCompile(fmt.Sprintf(e.version, regexp.QuoteMeta(l.Package))).FindSubmatch(text)
	if match == nil {
		return "", fmt.Errorf("%s pins no version of %s", e.manifests[0], l.Package)
	}
	return string(match[1]), nil
}

// Installation is where a library in Python, Node or Java can be run.
type Installation struct {
	Adapters  string // the file
	Python    string // the interpreter
	Classpath string
}

// Install installs a library in Python, Node or Java, unless the user's cache has it. Node finds packages only above
// the file that needs them, so the adapters are copied into dir, beside a link to the packages.
func (c Checkout) Install(l Library, dir string) (Installation, error) {
	packages, err := c.installPackages(l.Language)
	if err != nil {
		return Installation{}, fmt.Errorf("installing %s: %w", l.Title, err)
	}
	in := Installation{
		Adapters: filepath.Join(dir, l.File),
		Python:   filepath.Join(packages, "bin/python"), Classpath: filepath.Join(packages, "lib/*"),
	}
	if err := c.copyInto(dir, "examples/guests/table/"+l.File); err != nil || l.Language != Node {
		return in, err
	}
	link := filepath.Join(dir, "node_modules")
	_ = os.Remove(link) // that of an earlier run
	return in, os.Symlink(filepath.Join(packages, "node_modules"), link)
}

// installPackages returns a directory of the cache. It appears complete or not at all, since the table and the test on
// real servers may run at the same time.
func (c Checkout) installPackages(language Language) (string, error) {
	e := ecosystems[language]
	pinned, err := os.ReadFile(c.Path(e.manifests[len(e.manifests)-1]))
	if err != nil {
		return "", err
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	commands, err := installCommands(language)
	if err != nil {
		return "", err
	}
	key := sha256.Sum256(fmt.Append(pinned, commands))
	dir := filepath.Join(cache, "picklock", "libraries", fmt.Sprintf("%s-%.8x", language, key))
	if _, err := os.Stat(dir); err == nil {
		return dir, nil
	}
	partial := fmt.Sprint(dir, ".", os.Getpid())
	defer os.RemoveAll(partial)
	if err := c.copyInto(partial, e.manifests...); err != nil {
		return "", err
	}
	for _, command := range commands {
		if err := Run(partial, command...); err != nil {
			return "", err
		}
	}
	if err := os.Rename(partial, dir); err != nil && !os.IsExist(err) {
		return "", err
	}
	return dir, nil
}

// installCommands names Python by its real path. A virtual environment links to its interpreter, and the cache can
// outlive a link on PATH.
func installCommands(language Language) (commands [][]string, err error) {
	if language == Python {
		path, err := exec.Command("python3", "-c", "import os, sys; print(os.path.realpath(sys.executable))").Output()
		if err != nil {
			return nil, fmt.Errorf("python3: %w", err)
		}
		commands = append(commands, []string{strings.TrimSpace(string(path)), "-m", "venv", "."})
	}
	return append(commands, strings.Fields(ecosystems[language].install)), nil
}

func (c Checkout) copyInto(dir string, files ...string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for _, file := range files {
		text, err := os.ReadFile(c.Path(file))
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(dir, filepath.Base(file)), text, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// Run runs a command in a directory. An error includes its output.
func Run(dir string, words ...string) error {
	command := exec.Command(words[0], words[1:]...)
	command.Dir = dir
	output, err := command.CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s: %w%s", strings.Join(words, " "), err, strings.TrimRight("\n"+string(output), "\n"))
	}
	return nil
}
