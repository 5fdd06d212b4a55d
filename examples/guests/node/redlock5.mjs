// redlock 5 on three servers.
import Redlock, { ExecutionError } from 'redlock5';
import connect from './connect.js';

export const options = { servers: 3 };

export function lock(m) {
  const redlock = new Redlock(m.servers.map(connect));
  let hold;
  return {
    async lock({ until }) {
      try {
        hold = await redlock.acquire([m.key], m.lease);
      } catch (error) {
        if (error instanceof ExecutionError) return false;
        throw error;
      }
      until(hold.expiration);
      return true;
    },
    unlock: () => hold.release(),
  };
}
