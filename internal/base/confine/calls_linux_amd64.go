package confine

import "golang.org/x/sys/unix"

const architecture = unix.AUDIT_ARCH_X86_64

// legacyCalls are those that newer architectures lack.
var legacyCalls = map[uint32]rule{
	unix.SYS_OPEN:      on(openedWith(cwd, 0)).onlyIf(1, writeFlags),
	unix.SYS_CREAT:     on(created(cwd, 0)),
	unix.SYS_MKDIR:     on(newEntry(cwd, 0)),
	unix.SYS_MKNOD:     on(newEntry(cwd, 0)),
	unix.SYS_SYMLINK:   on(newEntry(cwd, 1)),
	unix.SYS_LINK:      on(entry(cwd, 0), newEntry(cwd, 1)),
	unix.SYS_UNLINK:    on(entry(cwd, 0)),
	unix.SYS_RMDIR:     on(entry(cwd, 0)),
	unix.SYS_RENAME:    on(entry(cwd, 0), replaced(cwd, 0, cwd, 1)),
	unix.SYS_CHMOD:     on(file(cwd, 0)),
	unix.SYS_CHOWN:     on(file(cwd, 0)),
	unix.SYS_LCHOWN:    on(entry(cwd, 0)),
	unix.SYS_UTIME:     on(file(cwd, 0)),
	unix.SYS_UTIMES:    on(file(cwd, 0)),
	unix.SYS_FUTIMESAT: on(file(0, 1)),
}
