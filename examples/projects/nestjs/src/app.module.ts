import { Module } from '@nestjs/common';
import { Redis } from 'ioredis';
import { BillingService } from '@/billing.service.js';

function connect(): Redis {
  const url = process.env.REDIS_URL ?? 'redis://localhost';
  return new Redis(url, { tls: {}, commandTimeout: 2000, socketTimeout: 2000 }).on('error', () => {});
}

@Module({ providers: [BillingService, { provide: Redis, useFactory: connect }] })
export class AppModule {}
