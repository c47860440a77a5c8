/**
 * Sends a SwarmError over gRPC. Its status and message use gRPC's own fields. Its code, the leader's
 * address and its questions are in the trailing metadata.
 */
import { Metadata, type StatusObject } from '@grpc/grpc-js';
import { truncateToBytes } from '../../lib/truncate.js';
import { getErrorMessage, SwarmError, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { GRPC_STATUS } from './status.js';
import { CODE_KEY, encodeQuestions, LEADER_KEY, QUESTIONS_KEY } from './wire-error.js';

/** Converts anything that was thrown to a SwarmError. Unexpected errors become INTERNAL. */
export function asSwarmError(error: unknown): SwarmError {
  return error instanceof SwarmError
    ? error
    : swarmError('INTERNAL', { detail: getErrorMessage(error) }, { cause: error });
}

/**
 * Returns the status with which to end a call. gRPC can send neither a lone surrogate, which may remain where a text
 * was truncated, nor a message that is too long for its headers. In both cases, the call would never end.
 */
export function toStatus(error: SwarmError): StatusObject {
  const metadata = new Metadata();
  metadata.set(CODE_KEY, error.code);
  if (error.leader !== undefined) metadata.set(LEADER_KEY, error.leader);
  if (error.questions.length > 0) metadata.set(QUESTIONS_KEY, encodeQuestions(error.questions));
  return {
    code: GRPC_STATUS[error.grpcStatus],
    details: Buffer.from(truncateToBytes(error.message, limits.error_bytes_max)).toString(),
    metadata,
  };
}
