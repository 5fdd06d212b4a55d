// The job of docs/tutorials/job.md, with the same mistake: it goes on after an error of its acquire.
const { randomUUID } = require('node:crypto');
const { Redis } = require('ioredis');
const payments = require('./payments');

const RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end";
const url = process.env.REDIS_URL ?? 'redis://localhost';
const redis = new Redis(url, { commandTimeout: 2000, socketTimeout: 2000 }).on('error', () => {});

exports.nightly = async () => {
  const token = randomUUID();
  try {
    if (!(await redis.set('billing', token, 'PX', 300_000, 'NX'))) return;
  } catch (error) {
    console.log('could not lock:', String(error));
  }
  try {
    await payments.chargeAll();
  } finally {
    await redis.eval(RELEASE, 1, 'billing', token);
  }
};
