package guest

import (
	"maps"
	"slices"
	"strings"
)

// frameworks are the Python packages that cost more to import than a run does. See frameworks.py in the shim.
var frameworks = []string{"celery", "django", "fastapi", "flask", "pydantic", "sqlalchemy", "starlette"}

// companions are imported late by the frameworks.
const companions = "amqp,anyio,asgiref,billiard,click,django_redis,dotenv,jinja2,kombu,pydantic_settings," +
	"rest_framework,sqlparse,werkzeug"

const frameworksVariable = "PICKLOCK_FRAMEWORKS="

// WithLoadedFrameworks returns a launch whose machines borrow loaded copies of the frameworks among some sources, if
// that leaves a sample as it is. Otherwise it returns this launch, in which each machine imports them.
func (l Launch) WithLoadedFrameworks(sources []string, sampleOf func(Launch) Sample) Launch {
	isFramework := func(path string) bool {
		return slices.ContainsFunc(frameworks, func(name string) bool {
			return strings.HasSuffix(path, "/"+name+"/__init__.py")
		})
	}
	if !slices.ContainsFunc(sources, isFramework) {
		return l
	}
	recorded, reusing := sampleOf(l.withFrameworks("record")), l.withFrameworks("reuse")
	if len(recorded) == 0 || !maps.Equal(recorded, sampleOf(reusing)) {
		return l
	}
	return reusing
}

func (l Launch) withFrameworks(mode string) Launch {
	l.Env = append(slices.Clone(l.Env), frameworksVariable+mode+":"+strings.Join(frameworks, ",")+","+companions)
	return l
}

func (l Launch) reusesFrameworks() bool {
	return slices.ContainsFunc(l.Env, func(v string) bool { return strings.HasPrefix(v, frameworksVariable+"reuse") })
}
