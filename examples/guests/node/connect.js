const Redis = require('ioredis');

// Without socketTimeout, ioredis waits for hours on a connection that has died silently.
module.exports = (server) => new Redis({ ...server, socketTimeout: 2000 }).on('error', () => {});
