/** The type of all expected errors, and the functions that create and recognize them. */
import type { GrpcStatusName } from './errors/row.js';
import { errorTable } from './errors/table.js';

export type { GrpcStatusName } from './errors/row.js';

export type ErrorCode = keyof typeof errorTable;
/** The HTTP response header that carries the code of an error. */
export const ERROR_CODE_HEADER = 'swarm-error';

type Placeholders<M extends string> = M extends `${string}{${infer Name}}${infer Rest}`
  ? Name | Placeholders<Rest>
  : never;
/** The parameters of an error's message: `{ref}` needs `ref`. */
export type ErrorParams<C extends ErrorCode> = Record<Placeholders<(typeof errorTable)[C]['message']>, string | number>;

/** The same as the message `Question` of proto/, which this folder cannot import. */
interface AskedQuestion {
  code: string;
  objects: string[];
  text: string;
  consents: string[];
}

export interface SwarmErrorOptions extends ErrorOptions {
  leader?: string;
  questions?: readonly AskedQuestion[];
}

/**
 * An expected error. The row of its code in the table of all errors has a message template and a gRPC status, and says
 * whether a retry may help.
 */
export class SwarmError extends Error {
  override readonly name = 'SwarmError';
  readonly code: ErrorCode;
  /** For RAFT_NOT_LEADER: host:port of the leader, if known. It is sent with the error. */
  readonly leader: string | undefined;
  /** What a user must answer (model/questions/). They are sent with the error, and stay if it is reworded. */
  readonly questions: readonly AskedQuestion[];

  /** Restores an error from its wire format. Otherwise, use `swarmError`. */
  constructor(code: ErrorCode, message: string, options: SwarmErrorOptions = {}) {
    super(message, options);
    this.code = code;
    const { leader, questions, cause } = options;
    this.leader = leader;
    this.questions = questions ?? (cause instanceof SwarmError && cause.code === code ? cause.questions : []);
  }
  get retryable(): boolean {
    return errorTable[this.code].retryable;
  }
  get grpcStatus(): GrpcStatusName {
    return errorTable[this.code].grpcStatus;
  }
  /** Status code in the Docker API. */
  get httpStatus(): number {
    return errorTable[this.code].httpStatus;
  }
}

/**
 * Creates the error `code`. The message contains `params`, and ends with `suggestion`, a hint such as the name that the
 * user probably meant.
 */
export function swarmError<C extends ErrorCode>(
  code: C,
  params: ErrorParams<C>,
  { suggestion = '', ...options }: SwarmErrorOptions & { suggestion?: string } = {},
): SwarmError {
  const values: Record<string, string | number> = params;
  const message = errorTable[code].message.replace(/\{(\w+)\}/g, (_, name: string) => String(values[name]));
  return new SwarmError(code, message + suggestion, options);
}

export function isErrorCode(text: string): text is ErrorCode {
  return Object.hasOwn(errorTable, text);
}

export function hasCode(error: unknown, code: ErrorCode): boolean {
  return error instanceof SwarmError && error.code === code;
}

/** An error handler that ignores a SwarmError. It rethrows all other errors, which are bugs. */
export function ignoreSwarmError(error: unknown): undefined {
  if (!(error instanceof SwarmError)) throw error;
}

/** Returns an error handler that ignores errors with these codes, and rethrows all others. */
export function ignoreCodes(...codes: ErrorCode[]): (error: unknown) => undefined {
  return (error) => {
    if (!codes.some((code) => hasCode(error, code))) throw error;
  };
}

/** Returns the result of a synchronous `call`, or undefined if it throws an error that `ignore` does not rethrow. */
export function tryCall<Result>(call: () => Result, ignore = ignoreSwarmError): Result | undefined {
  try {
    return call();
  } catch (error) {
    return ignore(error);
  }
}

/** Returns the SwarmError that a synchronous `call` throws, or undefined if it succeeds. */
export function findSwarmError(call: () => unknown): SwarmError | undefined {
  try {
    call();
    return undefined;
  } catch (error) {
    if (error instanceof SwarmError) return error;
    throw error;
  }
}

/** Returns the message of any thrown value. */
export function getErrorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
