# shellcheck shell=bash
# What the checks share: their environment, the programs that they need, and the built commands. Sourced from the root
# of the repository.

export CI=true # a test fails instead of skipping if a program is missing
export PICKLOCK_TIER=change # see internal/dev/long; .ci/full raises it for its release tests
export GOGC=400 # the compiler and the linters then need less time, and more memory
scratch=${PICKLOCK_CI_SCRATCH:-$(mktemp -d)}
export PICKLOCK_CI_SCRATCH=$scratch
cache=${XDG_CACHE_HOME:-$HOME/.cache}
tools=$cache/picklock/ci
picklock=$scratch/bin/picklock
# shellcheck disable=SC2034 # for the scripts that source this one
programs=internal/tests/programs # the module of the programs that test picklock
python_tests=$tools/python-tests python_linters=$tools/python-linters
export PATH=$python_tests/bin:$PATH:$tools/bin
mkdir -p "$scratch/bin" "$scratch/tree"

build() {
	go build ./...
	go build -o "$picklock" ./cmd/picklock
	go -C queue build -o "$scratch/bin" ./picklock-queue
}

packages() {
	apt_install chromium iproute2 junit5 libcurator-recipes-java liblogback-java libxml2-utils redis-server shellcheck \
		zookeeper
	pip_install "$python_tests" -r examples/guests/python/requirements.txt

	# The guests' libraries go into a copy, so nothing is left in the tree.
	tar -c --exclude node_modules --exclude maven/lib internal/harness/guest internal/release examples/guests \
		internal/tests/programs/comparison internal/tests/programs/generated/program/guests \
		examples/findings internal/tests/programs/releases/{node,python,releases.py} cmd/picklock/internal/{starter/templates,fixes/examples} | tar -x -C "$scratch/tree"
	npm_install examples/guests/node
	maven_install examples/guests/maven
}

# with_guests COMMAND...: runs it with the built commands and the guests' libraries.
with_guests() {
	PATH=$scratch/bin:$PATH PICKLOCK_GUEST_EXAMPLES=$scratch/tree/examples/guests \
		CLASSPATH=/usr/share/java/slf4j-nop.jar:/usr/share/java/curator-recipes.jar "$@"
}

# go_test DIRECTORY ARGUMENT...: go test there. It fails if -run matches nothing in a package, as after a rename.
# The linters include vet.
go_test() {
	local directory=$1 log
	shift
	log=$(mktemp -p "$scratch")
	go -C "$directory" test -vet=off -timeout 40m "$@" | tee "$log" || return
	! grep -F '[no tests to run]' "$log" >/dev/null
}

# is_shown FILE IMAGE: a figure must be the one that the manual shows.
is_shown() {
	cmp "$1" "docs/images/$2" || {
		echo "$2 has changed; if that is meant, run .ci/regenerate compare" >&2
		return 1
	}
}

# lint_modules DIRECTORY...: in the modules beside the main one, only code that is newer than their check is linted.
# They share a workspace, since each run of the linter analyzes all of picklock and its dependencies.
lint_modules() {
	local linter work modules=("${@/#/$PWD/}")
	linter=$(go -C internal/dev/lint tool -n golangci-lint)
	work=$(mktemp -d -p "$scratch")
	go -C "$work" work init "${modules[@]}"
	git diff --find-renames -l0 f77446a -- '*.go' >"$work/patch"
	GOWORK=$work/go.work "$linter" run --config .ci/modules.yml --new-from-patch "$work/patch" "${modules[@]/%//...}"
}

apt_install() {
	if [ "$(dpkg-query --show --showformat '${db:Status-Status}\n' "$@" 2>/dev/null | grep -cx installed)" -lt $# ]; then
		apt-get update -qq
		DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >/dev/null
	fi
	dpkg-query --show "$@"
}

# conda_install PREFIX PROGRAM ARGUMENT...: creates an environment from conda-forge, unless it has the program.
conda_install() {
	[ -x "$1/bin/$2" ] || micromamba create --quiet --yes --prefix "$1" --override-channels --channel conda-forge "${@:3}"
}

# pip_install ENVIRONMENT ARGUMENT...: installs packages in a virtual environment, which is kept between runs.
pip_install() {
	[ -x "$1/bin/pip" ] || python3 -m venv "$1"
	"$1/bin/pip" install --quiet --disable-pip-version-check "${@:2}"
}

install_python_linters() { pip_install "$python_linters" ruff==0.17.9 mypy==2.5.0; }

# npm_install DIRECTORY: gives the copy of a directory its packages, which are kept between runs.
npm_install() {
	local kept
	kept=$tools/npm-$(sha256sum <"$1/package-lock.json" | cut -c1-16)
	if [ ! -e "$kept/node_modules/.package-lock.json" ]; then
		mkdir -p "$kept"
		cp "$1"/package{,-lock}.json "$kept"
		npm ci --prefix "$kept" --ignore-scripts --no-audit --no-fund --loglevel error
	fi
	ln -sfn "$kept/node_modules" "$scratch/tree/$1/node_modules"
}

# maven_install DIRECTORY: gives the copy of a directory its jars, in lib. They are kept between runs too.
maven_install() {
	local kept
	kept=$tools/maven-$(sha256sum <"$1/pom.xml" | cut -c1-16)
	if [ ! -e "$kept/complete" ]; then
		mvn -q -B -f "$scratch/tree/$1" org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies \
			-DoutputDirectory="$kept/lib"
		touch "$kept/complete"
	fi
	ln -sfn "$kept/lib" "$scratch/tree/$1/lib"
}
