// Preloaded into one server, this sets its wall clock an hour ahead once its directory has a file named "ahead".
#include <errno.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

int gettimeofday(struct timeval *restrict now, void *restrict zone) {
	int result = syscall(SYS_gettimeofday, now, zone);
	int saved = errno;
	if (access("ahead", F_OK) == 0) {
		now->tv_sec += 3600;
	}
	errno = saved;
	return result;
}
