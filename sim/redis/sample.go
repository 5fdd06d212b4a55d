package redis

import (
	"math/rand/v2"
	"strconv"
)

// This file has the commands that read at random. They must not use the store's generator: a rollback repeats only the
// writes, and SPOP must then draw as it did before.

// maxSample bounds a sample with repetition, whose size does not depend on the data.
const maxSample = 1 << 20

func (s *server) sampler() *rand.Rand {
	if s.samples == nil {
		s.samples = rand.New(rand.NewPCG(s.config.seed, 0x5a3b1e5))
	}
	return s.samples
}

func randomkey(c *conn, _ []string) {
	if keys := c.database().Keys(); len(keys) > 0 {
		c.writeBulk(keys[c.server.sampler().IntN(len(keys))])
		return
	}
	c.writeNull()
}

// sample draws so many distinct members, or with a negative count so many independent ones.
func (s *server) sample(members []Member, count int64) (drawn []Member) {
	random := s.sampler()
	if count >= 0 {
		random.Shuffle(len(members), func(i, j int) { members[i], members[j] = members[j], members[i] })
		return members[:min(count, int64(len(members)))]
	}
	for ; count < 0 && len(members) > 0; count++ {
		drawn = append(drawn, members[random.IntN(len(members))])
	}
	return drawn
}

// randomMembers makes SRANDMEMBER, HRANDFIELD and ZRANDMEMBER. The option asks for the members' values.
func randomMembers(kind, option string) handler {
	return parsed(2, func(r *request) {
		count, single := int64(1), len(r.rest) == 0
		if !single {
			count = r.integer()
		}
		withValues := option != "" && r.accept(option)
		r.exists(r.args[1], kind)
		if r.supports(count >= -maxSample, "a sample of more than 1,048,576 members"); !r.valid() {
			return
		}
		drawn := r.server.sample(membersOf(r.database(), r.args[1]), count)
		if !single {
			r.writeLen('*', len(drawn)*either(withValues && !r.resp3, 2, 1))
		} else if len(drawn) == 0 {
			r.writeNull()
		}
		for _, m := range drawn {
			if withValues && r.resp3 {
				r.writeLen('*', 2)
			}
			if r.writeBulk(m.Name); withValues && kind == "hash" {
				r.writeBulk(m.Value)
			} else if withValues {
				score, _ := strconv.ParseFloat(m.Value, 64)
				r.writeScore(score)
			}
		}
	})
}
