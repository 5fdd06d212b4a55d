// The types of what a file exports for picklock, and of what picklock passes to it. Times are in milliseconds.

export interface Address {
  host: string;
  port: number;
}

/** What the acquire of the present hold has asked for. */
export interface Request {
  key: string;
  keys: string[];
  lease: number;
  permits: number;
}

/** The argument of an exported lock. */
/** `host` and `port` are those of `server`. */
export interface Machine extends Request, Address {
  name: string;
  url: string;
  /** One for each Redis server. */
  urls: string[];
  server: Address;
  servers: Address[];
  timeServer: Address;
  directory: string;
  request: Request;
  /** A number that a sweep varies, or else the fallback. Times are in milliseconds. Read it in the constructor. */
  parameter(name: string, fallback: number): number;
  /** Gives the machine other exports for a module, and returns them. They are inert if none are given. */
  replace(specifier: string, exports?: unknown): any;
}

/** Stands in for a job's database. It has JSON values, is common to all machines, starts empty and never fails. */
export interface Store {
  get(key: string, fallback?: unknown): Promise<any>;
  /** Reads the value that a key had lag milliseconds ago, as a replica would return it. */
  getLagging(key: string, lag: number, fallback?: unknown): Promise<any>;
  put(key: string, value: unknown): Promise<void>;
  /** Changes a key atomically, and returns its new value. change runs again if a write came in between. */
  update<T = any>(key: string, change: (old: T) => T, fallback?: T): Promise<T>;
}

/** The argument of an exported job or leader loop. */
export interface JobMachine extends Machine {
  store: Store;
  /** Declares, before the first call, which keys or nodes are the lock. In a pattern, * matches any text. */
  lockKeys(...patterns: string[]): void;
  /** Stands in for the protected work, and may reject. With stops, it rejects once a signal in its arguments aborts. */
  work(...args: unknown[]): Promise<void>;
  /** Stands in for what only the leader may do. It is done at once. */
  duty(...args: unknown[]): Promise<void>;
}

/** The argument of a lock's methods. */
export interface Call {
  readonly signal: AbortSignal;
  /** Infinity when there is no limit. */
  readonly wait: number;
  lost(): void;
  until(deadline: number | Date): void;
  token(token: number | bigint | string): void;
}

export interface Defect {
  name: string;
  seeds: number;
  reason: string;
  signatures?: string;
  needs?: string;
}

interface Options {
  /** The TTL or session timeout that the application uses. */
  lease: number;
  zookeeper?: boolean;
  /** The application uses Redis Cluster. */
  cluster?: boolean;
  /** The number of independent Redis servers. */
  servers?: number;
  /** Such as "redis 7.2". */
  serverVersion?: string;
  /** The kernel refuses writes to real files, and real connections. The default is true. */
  confined?: boolean;
  /** The real paths that native code may write to all the same. */
  writable?: string | string[];
  strict?: string;
  known?: Defect[];
}

export interface JobOptions extends Options {
  /** How long one piece of work can take. */
  longest: number;
  /** How often a machine calls the job. */
  every?: number;
  /** The application ends its work when it may have lost the lock. */
  stops?: boolean;
  /** The application works without the lock, on purpose, when the server fails. */
  failsOpen?: boolean;
  recovery?: number;
  /** Calls of one process may overlap. */
  concurrent?: boolean;
  /** The name of an entry point and its inputs, for each way to call the job. */
  calls?: readonly (readonly (string | number)[])[];
  /** Throws or returns false if the data is wrong when all calls have ended. application is what the job returned. */
  invariant?: (m: JobMachine, application: any) => boolean | void | Promise<boolean | void>;
  /** The invariant also holds when a fault costs a call its lease. */
  fenced?: boolean;
}

export interface LeaderOptions extends Options {
  /** How long the duty may go undone when no fault is left. */
  within: number;
  /** A supervisor starts a new process this long after the loop has ended. */
  restarts?: number;
}

/** Calls the application. The signal aborts when a job is cancelled or a leader loop is stopped. */
export type Run = (call: { signal: AbortSignal }) => unknown;

export type Job = ((m: JobMachine) => Run | Promise<Run>) & Partial<JobOptions>;
/** A job with calls. It returns an object with the entry points, which get their inputs and then `{ signal }`. */
export type Handler = ((m: JobMachine) => object) & Partial<JobOptions>;
export type Leader = ((m: JobMachine) => Run | Promise<Run>) & Partial<LeaderOptions>;
