// Prints the request of each call.
export const options = { queries: true, readWrite: true, downgrades: true, leasePerCall: true, keyPerCall: true };

export function lock({ request }) {
  const say = (method, result) => () => {
    console.log([method, request.key, request.lease, request.permits].join(' '));
    return result;
  };
  return {
    lock: say('lock'),
    unlock: say('unlock'),
    rlock: say('rlock'),
    runlock: say('runlock'),
    isHeld: say('held', true),
    isLocked: say('locked', false),
  };
}
