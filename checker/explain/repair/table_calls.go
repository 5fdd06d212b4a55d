package repair

// callRepairs are about calls that fail or answer wrongly.
var callRepairs = []Repair{
	{
		"errors/handle/*",
		append([]step{
			given(neverSent, "No call of this handle has sent a request. If the client library rejects an argument, "+
				"such as a path, correct that. If a setup or a connection has failed, try it again in the next call."),
		}, byActivity(reconnectOrReset,
			otherwise("Reset the handle's state on every path out of a hold or an acquire."),
			also(onZooKeeper, "Allow for a node that has ended with its session."),
		)...),
		"A handle that keeps a hold which is over, or a connection that has failed, refuses all later calls.",
	},
	{
		"query/answered/locally",
		only("Ask the server in each query, and compare the owner token."),
		"The client is not told when its key expires or is taken over.",
	},
	{
		"query/answered/misread",
		only("Derive the answer from the reply: locked if any holder is there, and held only if the token is yours."),
		"A key that exists can be another's.",
	},
	{
		"query/answered/after-error",
		only("Return the error of a failed query, and no answer."),
		"A request that fails says nothing about the lock.",
	},
	{
		"errors/needless/acquire",
		byActivity(reconnectOrReset,
			given(existingParent, "The acquire fails because a parent node exists. Treat that reply as success when you "+
				"create the path."),
			on(sentNothing, "The acquire fails without a request. Correct what its error names: an argument that the "+
				"client library rejects, such as a path, or state of the handle that refuses a free lock."),
			on(errorReply, "Correct the request that gets the error, or handle that error and try again."),
			on(onRedis|keptConnection, dropTheConnection),
			on(requestFailed, "The request fails or gets no reply. Connect again after a failure, and repeat the request."),
			on(wasRefused, retryAfterRival),
			otherwise("Wait or fail only while another holder has the lock, and check how the reply is read."),
		),
		"Callers rely on getting a lock that is free, whatever has happened to earlier attempts.",
	},
	{
		"contended-error",
		only(retryAfterRival),
		"An aborted transaction, or a key that has just gone, is normal under contention.",
	},
	{
		"errors/needless/release errors/needless/extend",
		byActivity(reconnectOrReset,
			on(sentNothing, "The call fails without a request. Find what stops it in its process, such as missing state or "+
				"a context that has ended."),
			on(otherToken, matchTheToken),
			on(onRedis|keptConnection, dropTheConnection),
			on(requestFailed, "The request fails or gets no reply. Correct it, or handle that failure and try again."),
			otherwise("Use the [key] and the token of this very hold, and check how the reply is compared."),
		),
		"A valid holder is refused if another attempt has replaced its token, or if a success is misread.",
	},
	{
		"errors/needless/query",
		only("Return an error only if a request has failed. A missing [key], or that of another holder, is an answer."),
		"A free lock often has no data on the server.",
	},
	{
		"errors/needless/loss-signal",
		only("Signal a loss only after a refused renewal or at the deadline, and stop the timers of earlier holds."),
		"A holder that is told of a loss gives up its work.",
	},
	{
		"code/panic/* code/failed/exit",
		[]step{
			given(faultlessPanic, "Correct the code at the cited line, which fails without any fault. Catching the "+
				"error would only hide the mistake, unless it is an expected result such as a refusal."),
			otherwise("Handle the error at the cited line, also in timers and background tasks, and return it to the " +
				"caller."),
		},
		"Any request can fail or find its key gone, and an error that nothing handles ends the process.",
	},
	{
		"code/failed/assertion",
		only("Correct the code that the assertion checks, or let the assertion allow for a hold that a fault has " +
			"ended."),
		"Assertions also run under faults, which can end any hold early.",
	},
	{
		"code/failed/data-race",
		only("Guard the variable in the report with a mutex, or keep it for each hold."),
		"Renewals, timers and callers run on different threads.",
	},
	{
		"code/spin-loop/no-wait",
		only("Sleep or block in each round of the loop, also after an error."),
		"A loop that never waits uses a whole processor, and floods the server if it sends requests.",
	},
	{
		"code/leaked/goroutines leaked-goroutines",
		only("End each goroutine at the release, or when its context ends."),
		"A goroutine that waits for something that cannot come any more is never freed.",
	},
	{
		"code/failed/process",
		only("Remove what ends or blocks the process according to its last output, such as endless recursion or a " +
			"call into native code."),
		"The process left no history, so its output is the only evidence.",
	},
}
