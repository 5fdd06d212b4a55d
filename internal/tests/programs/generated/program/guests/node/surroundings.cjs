// Nothing in this file decides who works, and its errors are ignored.

exports.Surroundings = class {
  /**
   * @param {import('ioredis').Redis} db
   * @param {Set<string>} words
   * @param {string} machine
   * @param {number} ttl
   */
  constructor(db, words, machine, ttl) {
    this.db = db;
    this.words = words;
    this.machine = machine;
    this.ttl = ttl;
  }

  /**
   * @param {string} word
   * @param {string} command
   * @param {(string | number)[]} args
   */
  async send(word, command, ...args) {
    return this.words.has(word) && (await this.db.call(command, ...args).catch(() => false));
  }

  async beforeLock() {
    await this.send('metrics', 'INCR', 'stats:calls');
    if ((await this.send('cache', 'GET', 'cache:rates')) === null) {
      await this.send('cache', 'SET', 'cache:rates', '1.08', 'PX', this.ttl);
    }
  }

  async refused() {
    await this.send('metrics', 'INCR', 'stats:skipped');
    await this.send('alert', 'SET', 'alerted:busy', this.machine, 'PX', this.ttl, 'NX');
  }

  async afterAcquire(/** @type {string} */ key) {
    await this.send('info', 'SET', `${key}:holder`, this.machine, 'PX', this.ttl);
  }

  async beforeRelease(/** @type {string} */ key) {
    await this.send('info', 'DEL', `${key}:holder`);
  }

  async afterRelease() {
    await this.send('metrics', 'INCR', 'stats:done');
    await this.send('lastrun', 'SET', 'lastrun:billing', Date.now(), 'EX', 86_400);
  }
};
