// Carries the call and the source lines of a command that ioredis queues while it connects, or sends again.
import { machine, patch, purpose } from './machine.mjs';
import { site } from './stacks.mjs';

const CLIENT = /\/node_modules\/(ioredis|iovalkey)\/built\/index\.js$/;

/** @type {WeakMap<object, {call: number, site: string}>} */
const origins = new WeakMap();

/**
 * Returns the exports of a shared module, and changes them only if it is that client.
 * @param {string} file
 * @param {any} exports
 */
export function followCommands(file, exports) {
  const send = CLIENT.test(file) && exports.prototype?.sendCommand;
  if (!send) return exports;
  patch(exports.prototype, {
    sendCommand(/** @type {object} */ command, /** @type {unknown[]} */ ...rest) {
      const origin = origins.get(command);
      if (origin) {
        machine.site = origin.site;
        return purpose.run(origin.call, () => send.call(this, command, ...rest));
      }
      origins.set(command, { call: purpose.getStore() ?? 0, site: machine.traced ? site() : '' });
      return send.call(this, command, ...rest);
    },
  });
  return exports;
}
