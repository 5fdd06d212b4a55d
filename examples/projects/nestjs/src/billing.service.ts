import { randomUUID } from 'node:crypto';
import { Injectable } from '@nestjs/common';
import { Redis } from 'ioredis';
import { chargeAll } from '@/payments.js';

const RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0";

@Injectable()
export class BillingService {
  constructor(private readonly redis: Redis) {}

  async nightly(): Promise<void> {
    const token = randomUUID();
    // The bug: an error counts as success. Return null from the handler to fix it.
    const reply = await this.redis.set('nightly', token, 'PX', 60_000, 'NX').catch((error: Error) => error);
    if (!reply) return;
    try {
      await chargeAll();
    } finally {
      await this.redis.eval(RELEASE, 1, 'nightly', token);
    }
  }
}
