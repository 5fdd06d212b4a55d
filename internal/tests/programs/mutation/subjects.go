package main

// subject is code of package forms to mutate, and the correct lock that runs it.
type subject struct {
	form, file string
	// only lists the functions and scripts to mutate, with spaces; "" = all of the file but those of except.
	only, except string
}

// kindSubjects are measured apart from the mutexes, with -kinds.
var kindSubjects = []subject{
	{form: "read-write", file: "kinds.go", only: "enterMode newReadWrite"},
	{form: "semaphore", file: "kinds.go", only: "takePermit newSemaphore"},
	{form: "keys", file: "kinds.go", only: "takeKey freeKeys newKeys"},
	{form: "extend", file: "kinds.go", only: "extendKey newExtend"},
	{form: "zk-read-write", file: "zkkinds.go", only: "rivals"},
	{form: "zk-semaphore", file: "zkkinds.go", only: "enter"},
}

// Code that only a lock without a safeguard runs is left out.
var subjects = []subject{
	{form: "string", file: "client.go", except: "newClient running"},
	{form: "string", file: "string.go", only: "deleteString"},
	{form: "hash", file: "hash.go"},
	{form: "hash-channel", file: "hashchannel.go", only: "lock enter enterHash leaveHash unlock"},
	{form: "hash-renewing", file: "hashchannel.go", only: "newHashRenewing renewHash"},
	{form: "alarm", file: "keeper.go", only: "keep extend"},
	{form: "renewing", file: "renewing.go", only: "newRenewing extendString"},
	{form: "watchdog", file: "renewing.go", only: "newWatchdog renew"},
	{form: "deadline", file: "deadline.go", only: "setDeadline deleteDeadline"},
	{form: "transaction", file: "transaction.go"},
	{form: "fenced", file: "fenced.go"},
	{form: "queue", file: "queue.go"},
	{form: "redlock3", file: "redlock.go", only: "lock tryLock unlock majority"},
	{form: "zk-queue", file: "zkqueue.go", only: "lock find before watch unlock leave remove"},
	{form: "zk-nested", file: "zknested.go"},
}
