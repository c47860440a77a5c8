/** Responses and errors in the format of the Docker Engine API. */
import { ServerResponse, type IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { ERROR_CODE_HEADER, type ErrorCode, type SwarmError } from '../../lib/errors.js';
import { rewriteCommandsForDocker } from './docker-commands.js';

export interface ApiResponse {
  status: number;
  /** Sent as JSON; undefined: no body. */
  body?: unknown;
  /** The error code. It is sent as a header, from which our CLI recognizes some errors. */
  code?: ErrorCode;
}

export const createOkResponse = (body?: unknown): ApiResponse => ({ status: 200, body });

export function sendResponse(response: ServerResponse, { status, body, code }: ApiResponse): void {
  if (code !== undefined) response.setHeader(ERROR_CODE_HEADER, code);
  if (body === undefined) {
    response.writeHead(status, { 'Content-Length': 0 }).end();
    return;
  }
  const text = `${JSON.stringify(body)}\n`;
  response
    .writeHead(status, { 'Content-Type': 'application/json', 'Content-Length': Buffer.byteLength(text) })
    .end(text);
}

/** Creates the HTTP response to an upgrade request that is declined. The connection serves no further requests. */
export function createResponseOnStream(stream: Duplex, request: IncomingMessage): ServerResponse {
  const response = new ServerResponse(request);
  response.shouldKeepAlive = false;
  response.assignSocket(stream as never);
  response.on('finish', () => stream.end());
  return response;
}

/** gRPC statuses whose messages start with "rpc error" in Docker Swarm. Scripts match on that prefix. */
const RPC_PREFIXED_STATUSES = new Set(['INVALID_ARGUMENT', 'ALREADY_EXISTS', 'FAILED_PRECONDITION']);
/** Errors that this API finds before it calls a manager. */
const API_LAYER_ERRORS: ReadonlySet<string> = new Set<ErrorCode>([
  'BODY_UNREADABLE',
  'BODY_TOO_LARGE',
  'REQUEST_UNFIT',
  'BASE64_UNFIT',
  'VERSION_REFUSED',
]);
const GRPC_STATUS_NAMES: Readonly<Record<string, string>> = {
  INVALID_ARGUMENT: 'InvalidArgument',
  ALREADY_EXISTS: 'AlreadyExists',
  FAILED_PRECONDITION: 'FailedPrecondition',
};

/** Docker's messages about secrets and configs are shorter, and clients compare the whole text. */
const shortenSecretOrConfigError = (message: string): string =>
  message
    .replace(/^name conflicts with an existing object: (?=secret |config )/, '')
    .replace(/^(only updates to Labels are allowed): .*/s, '$1');

/** Returns the error in Docker's format. `isFromManager`: the cluster rejected the request, not this host. */
export function toErrorResponse(error: SwarmError, isFromManager: boolean): ApiResponse {
  const { grpcStatus, httpStatus: status, message, code } = error;
  // This is Docker's message for an update that is based on an outdated object version. Clients match on its end, and
  // retry.
  if (code === 'OUT_OF_DATE')
    return { status, code, body: { message: 'rpc error: code = Unknown desc = update out of sequence' } };
  const isPrefixed =
    isFromManager && !API_LAYER_ERRORS.has(code) && RPC_PREFIXED_STATUSES.has(grpcStatus) && status !== 503;
  const text = isPrefixed
    ? `rpc error: code = ${GRPC_STATUS_NAMES[grpcStatus]} desc = ${shortenSecretOrConfigError(message)}`
    : message;
  return { status, code, body: { message: rewriteCommandsForDocker(text) } };
}
