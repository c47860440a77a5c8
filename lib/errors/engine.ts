import { defineError } from './row.js';

/** Errors about the Docker Engine. */
export const engineErrors = {
  ENGINE_UNREACHABLE: defineError('cannot reach the container engine at {addr}: {detail}', 'UNAVAILABLE', {
    retryable: true,
  }),
  IMAGE_NOT_FOUND: defineError('No such image: {image}: {detail}', 'NOT_FOUND'),
  IMAGE_AWAITED: defineError(
    'image {image} was removed from this node, and the managers have not sent it again yet',
    'UNAVAILABLE',
    { retryable: true },
  ),
  IMAGE_COPY_AWAITED: defineError('waiting for a copy of the image from another node: {detail}', 'UNAVAILABLE', {
    retryable: true,
  }),
  IMAGE_NOT_RUNNABLE: defineError(
    'cannot run {image}: {why}. Build it for that platform too, install an emulator there, or name the other nodes with --node',
    'FAILED_PRECONDITION',
  ),
  ENGINE_REFUSED: defineError('{action}: {detail}', 'FAILED_PRECONDITION'),
  // The engine's own text comes first, because people search for it, and tables show only the beginning.
  BIND_SOURCE_MISSING: defineError(
    'bind source path does not exist: {path}. If another node has its data, pin the service there with a constraint. Create the path only if the service should start without any files',
    'FAILED_PRECONDITION',
  ),
  NOT_ALLOWED: defineError(
    'this node does not allow {what}: its swarmd runs without --allow {what}',
    'FAILED_PRECONDITION',
  ),
  ENGINE_TOO_OLD: defineError(
    '{field} needs an engine with API {since} or later, but this node has {version} (API {api})',
    'FAILED_PRECONDITION',
  ),
  ADDRESS_STILL_USED: defineError(
    "{action}: the container's IP address is still used by another container on this node",
    'FAILED_PRECONDITION',
    { retryable: true },
  ),
  NAME_STILL_USED: defineError(
    '{action}: the container engine has not finished an earlier request for this container',
    'FAILED_PRECONDITION',
    { retryable: true },
  ),
  CONTAINER_NOT_FOUND: defineError('No such container: {id}', 'NOT_FOUND'),
};
