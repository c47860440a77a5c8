/** Responses and errors in the format of the Docker Engine API. */
import { ServerResponse, type IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { CODE_HEADER, type ErrorCode, type SwarmError } from '../../lib/errors.js';
import { inDocker } from './docker-words.js';

export interface Answer {
  status: number;
  /** Sent as JSON; undefined: no body. */
  body?: unknown;
  /** The error code. It is sent as a header, from which our CLI recognizes some errors. */
  code?: ErrorCode;
}

export const ok = (body?: unknown): Answer => ({ status: 200, body });

export function send(response: ServerResponse, { status, body, code }: Answer): void {
  if (code !== undefined) response.setHeader(CODE_HEADER, code);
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
export function responseOn(stream: Duplex, request: IncomingMessage): ServerResponse {
  const response = new ServerResponse(request);
  response.shouldKeepAlive = false;
  response.assignSocket(stream as never);
  response.on('finish', () => stream.end());
  return response;
}

/** gRPC statuses whose messages start with "rpc error" in Docker Swarm. Scripts match on that prefix. */
const SAID_BY_MANAGERS = new Set(['INVALID_ARGUMENT', 'ALREADY_EXISTS', 'FAILED_PRECONDITION']);
/** Errors that this API finds before it calls a manager. */
const SAID_BY_THE_API: ReadonlySet<string> = new Set<ErrorCode>([
  'BODY_UNREADABLE',
  'BODY_TOO_LARGE',
  'REQUEST_UNFIT',
  'BASE64_UNFIT',
  'VERSION_REFUSED',
]);
const GRPC_WORDS: Readonly<Record<string, string>> = {
  INVALID_ARGUMENT: 'InvalidArgument',
  ALREADY_EXISTS: 'AlreadyExists',
  FAILED_PRECONDITION: 'FailedPrecondition',
};

/** Docker's messages about secrets and configs are shorter, and clients compare the whole text. */
const ofPayloads = (message: string): string =>
  message
    .replace(/^name conflicts with an existing object: (?=secret |config )/, '')
    .replace(/^(only updates to Labels are allowed): .*/s, '$1');

/** Returns the error in Docker's format. `isFromManager`: the cluster rejected the request, not this host. */
export function errorAnswer(error: SwarmError, isManagers: boolean): Answer {
  const { grpcStatus, httpStatus: status, message, code } = error;
  // Clients match on the end of this message, and retry.
  if (code === 'OUT_OF_DATE')
    return { status, code, body: { message: 'rpc error: code = Unknown desc = update out of sequence' } };
  const isPrefixed = isManagers && !SAID_BY_THE_API.has(code) && SAID_BY_MANAGERS.has(grpcStatus) && status !== 503;
  const said = isPrefixed ? `rpc error: code = ${GRPC_WORDS[grpcStatus]} desc = ${ofPayloads(message)}` : message;
  return { status, code, body: { message: inDocker(said) } };
}
