package runner

import "context"

// DoReportingResend lets package redislock see a resent request on the direct transport, as it does with go-redis.
func (d directRedis) DoReportingResend(ctx context.Context, args ...any) (reply any, resent bool, err error) {
	sends := 0
	reply, err = resend(ctx, d.retries, func() (any, error) {
		sends++
		return d.client.Do(ctx, args...)
	})
	return reply, sends > 1, asRefusal(err)
}
