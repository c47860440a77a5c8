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

export interface SwarmErrorOptions extends ErrorOptions {
  leader?: string;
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

  /** Restores an error from its wire format. Otherwise, use `swarmError`. */
  constructor(code: ErrorCode, message: string, options: SwarmErrorOptions = {}) {
    super(message, options);
    this.code = code;
    this.leader = options.leader;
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

/** Returns the message of any thrown value. */
export function getErrorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
