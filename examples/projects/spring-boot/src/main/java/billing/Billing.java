package billing;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.core.script.RedisScript;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Service;

/** Charges the invoices on whichever machine gets the lock. */
@Service
public class Billing {
    private static final Duration LEASE = Duration.ofSeconds(60);
    private static final RedisScript<Long> RELEASE = RedisScript.of(
            "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0", Long.class);

    private final StringRedisTemplate redis;
    private final Invoices invoices;

    public Billing(StringRedisTemplate redis, Invoices invoices) {
        this.redis = redis;
        this.invoices = invoices;
    }

    @Scheduled(cron = "${billing.cron}")
    public void nightly() {
        String token = UUID.randomUUID().toString();
        if (!redis.opsForValue().setIfAbsent("billing", token)) {
            return;
        }
        try {
            invoices.charge();
        } finally {
            redis.execute(RELEASE, List.of("billing"), token);
        }
    }
}
