// Connects picklock to the application, which runs as it is.
import { NestFactory } from '@nestjs/core';
import type { Job, JobOptions } from 'picklock';

export const options: JobOptions = { lease: 60_000, longest: 20_000 };

export const job: Job = async (m) => {
  process.env.REDIS_URL = m.url;
  m.replace('@/payments.js', { chargeAll: m.work });
  const { AppModule } = await import('@/app.module.js');
  const { BillingService } = await import('@/billing.service.js');
  const app = await NestFactory.createApplicationContext(AppModule, { abortOnError: false, logger: ['error'] });
  return () => app.get(BillingService).nightly();
};
