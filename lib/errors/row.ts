/** The definition of one error, which is a row of the error table (table.ts). */

/** Names of the gRPC status codes that we use (grpc/grpc, doc/statuscodes.md). */
export type GrpcStatusName =
  | 'INVALID_ARGUMENT'
  | 'NOT_FOUND'
  | 'ALREADY_EXISTS'
  | 'PERMISSION_DENIED'
  | 'UNAUTHENTICATED'
  | 'RESOURCE_EXHAUSTED'
  | 'FAILED_PRECONDITION'
  | 'ABORTED'
  | 'UNAVAILABLE'
  | 'DEADLINE_EXCEEDED'
  | 'CANCELLED'
  | 'UNIMPLEMENTED'
  | 'INTERNAL';

export interface ErrorDefinition {
  /**
   * What happened, to what, and what to do. Each `{name}` is replaced by a parameter. Messages copied from Docker must
   * not change, since scripts match them.
   */
  message: string;
  grpcStatus: GrpcStatusName;
  /** Whether the same call may succeed later, because the cause can disappear. */
  retryable: boolean;
  /** Status code in the Docker API. */
  httpStatus: number;
}

/**
 * HTTP status of each gRPC status in the Docker API. A row may override it if clients rely on Docker's status there.
 */
const HTTP_STATUS: Readonly<Record<GrpcStatusName, number>> = {
  INVALID_ARGUMENT: 400,
  NOT_FOUND: 404,
  ALREADY_EXISTS: 409,
  PERMISSION_DENIED: 403,
  UNAUTHENTICATED: 401,
  RESOURCE_EXHAUSTED: 429,
  FAILED_PRECONDITION: 400,
  ABORTED: 500,
  UNAVAILABLE: 503,
  DEADLINE_EXCEEDED: 503,
  CANCELLED: 500,
  UNIMPLEMENTED: 501,
  INTERNAL: 500,
};

export const defineError = <const M extends string>(
  message: M,
  grpcStatus: GrpcStatusName,
  {
    retryable = false,
    httpStatus = HTTP_STATUS[grpcStatus],
  }: Partial<Pick<ErrorDefinition, 'retryable' | 'httpStatus'>> = {},
) => ({ message, grpcStatus, retryable, httpStatus });
