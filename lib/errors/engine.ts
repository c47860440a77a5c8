import { row } from './row.js';

/** Errors about the Docker Engine. */
export const engineErrors = {
  ENGINE_UNREACHABLE: row('cannot reach the container engine at {addr}: {detail}', 'UNAVAILABLE', true),
  IMAGE_NOT_FOUND: row('No such image: {image}: {detail}', 'NOT_FOUND'),
  IMAGE_AWAITED: row(
    'image {image} was removed from this node, and the managers have not sent it again yet',
    'UNAVAILABLE',
    true,
  ),
  IMAGE_COPY_AWAITED: row('waiting for a copy of the image from another node: {detail}', 'UNAVAILABLE', true),
  IMAGE_NOT_RUNNABLE: row(
    'cannot run {image}: {why}. Build it for that platform too, install an emulator there, or name the other nodes with --node',
    'FAILED_PRECONDITION',
  ),
  ENGINE_REFUSED: row('{action}: {detail}', 'FAILED_PRECONDITION'),
  // The engine's own text comes first, because people search for it, and tables show only the beginning.
  BIND_SOURCE_MISSING: row(
    'bind source path does not exist: {path}. If another node has its data, pin the service there with a constraint. Create the path only if the service should start without any files',
    'FAILED_PRECONDITION',
  ),
  NOT_ALLOWED: row('this node does not allow {what}: its swarmd runs without --allow {what}', 'FAILED_PRECONDITION'),
  ENGINE_TOO_OLD: row(
    '{field} needs an engine with API {since} or later, but this node has {version} (API {api})',
    'FAILED_PRECONDITION',
  ),
  ADDRESS_STILL_USED: row(
    "{action}: the container's IP address is still used by another container on this node",
    'FAILED_PRECONDITION',
    true,
  ),
  NAME_STILL_USED: row(
    '{action}: the container engine has not finished an earlier request for this container',
    'FAILED_PRECONDITION',
    true,
  ),
  CONTAINER_NOT_FOUND: row('No such container: {id}', 'NOT_FOUND'),
};
