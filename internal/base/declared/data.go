package declared

// DataSink is a StandIn that is told where an application in another language keeps its data.
type DataSink interface {
	// Constructed is called once for each process.
	Constructed(Application)
	// Evaluated is called after each evaluation of the invariant. It reports whether that has read data of the calls,
	// and ends the run without a verdict if another machine has changed a private file that it has read.
	Evaluated(Evaluation) (readsData bool)
}

// Application is the job or the loop of one process.
type Application struct {
	// Changes lists what the process has done to its private files since it was constructed, sorted by path.
	Changes func() []FileChange
	// IgnoredInvariant says why a member with the name invariant was not taken as the option.
	IgnoredInvariant string
	// LoopTimedOnce reports whether the process has had work in a loop that takes time for only one item.
	LoopTimedOnce func() bool
	// HasStubs reports whether the process runs the application as a draft does, with stubs.
	HasStubs func() bool
}

// FileChange is a change of one private file.
type FileChange struct {
	Path string
	// Entry says that the file was created or removed.
	Entry    bool
	Database bool
}

// Evaluation is what one evaluation of an invariant has read.
type Evaluation struct {
	// Shared says that it has used the store or a server.
	Shared bool
	Files  []FileRead
}

// FileRead is one use of a private file or directory.
type FileRead struct {
	Path string
	Kind ReadKind
}

// ReadKind says how much of a file was read.
type ReadKind string

// The kinds of reads.
const (
	ReadEntry    ReadKind = "entry"    // whether it exists
	ReadContents ReadKind = "contents" // its bytes, or the names in a directory
	ReadOpen     ReadKind = "open"     // it was open, and native code may have read it unseen
)
