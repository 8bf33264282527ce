// The contracts between the worker and its language hosts.

/** The argument of the worker's `start` method. */
export interface Setup {
  language: 'python' | 'javascript';
  /** The WebAssembly module of the search. */
  search: ArrayBuffer;
  /** Pyodide's files. */
  files: Record<string, ArrayBuffer>;
  hashSeed: number;
}

/** The time limits of a program, in seconds. */
export interface Limits {
  reply: number;
  load: number;
}

/** A program that records a saga. */
export interface SagaJob {
  source: string;
  /** The kit, as `sagaKits` in `files.js` describes it. */
  kit: string;
  /** The bundle of `typescript.js`, unless the program is in Python. */
  parser?: string;
  bounds: { stepFailures: number; compensationFailures: number };
  /** The time limit. */
  seconds: number;
}

/** Replies to one line of the wire protocol. */
export type Respond = (request: string) => string;

/** Runs programs in one language. */
export interface Host {
  /** Runs a program's top level, and returns what it passed to `serve`, if anything. */
  load(source: string, limits: Limits): Promise<Respond | undefined>;
  /** Runs a program, and returns the output that has its recording, unless it made none. A host may post that result itself. */
  record(job: SagaJob): Promise<string | undefined>;
  /** Returns the size of the host's WebAssembly memory. */
  memoryBytes(): number;
}
