/** Converts the errors of engine calls to SwarmErrors with error codes. */
import { getErrorMessage, swarmError, SwarmError } from '../../lib/errors.js';
import { EngineFailure, EngineTimeoutError } from '../../engine/client.js';

export interface EngineCallContext {
  addr: string;
  /** Start of the message, such as "starting container failed". */
  action: string;
  /** Container that the call is about, if any. */
  container?: string;
  /** Image that the call needs, if any. */
  image?: string;
}

export function toEngineError(error: unknown, { addr, action, container, image }: EngineCallContext): SwarmError {
  if (error instanceof SwarmError) return error;
  // An error without an HTTP status means that the engine did not respond.
  if (!(error instanceof EngineFailure) || isUnavailable(error)) {
    const detail = error instanceof EngineTimeoutError ? `${action}: ${error.message}` : getErrorMessage(error);
    return swarmError('ENGINE_UNREACHABLE', { addr, detail }, { cause: error });
  }
  const detail = error.message;
  if (error.statusCode === 404 && image !== undefined && /no such image/i.test(detail)) {
    return swarmError('IMAGE_NOT_FOUND', { image, detail: 'it is not on this node' }, { cause: error });
  }
  // containerd may keep the name of an image whose layers are missing.
  if (image !== undefined && /content digest \S+ not found/.test(detail))
    return createImageNotFoundError(image, detail, error);
  // A 404 may also concern something that the container needs to start, such as a network or a folder in a volume.
  if (error.statusCode === 404 && container !== undefined && /no such container/i.test(detail)) {
    return swarmError('CONTAINER_NOT_FOUND', { id: container }, { cause: error });
  }
  // With a capital A, the message is about the container's address. For a host port in use, it is "address already in
  // use".
  if (/Address already in use$/.test(detail)) return swarmError('ADDRESS_STILL_USED', { action }, { cause: error });
  const path = /bind source path does not exist: (.+)/.exec(detail)?.[1];
  if (path !== undefined) return swarmError('BIND_SOURCE_MISSING', { path }, { cause: error });
  return swarmError('ENGINE_REFUSED', { action, detail }, { cause: error });
}

/**
 * Whether the engine or its containerd is starting or stopping, as during an upgrade. Old engines then respond with
 * 500, and the message ends with ": unavailable". The containerd image store reports an unavailable registry in the
 * same ways, so messages about a registry do not count.
 */
const isUnavailable = ({ statusCode, message }: EngineFailure): boolean =>
  !message.includes('error from registry: ') &&
  (statusCode === 503 || (statusCode === 500 && /: unavailable$/.test(message)));

/**
 * Creates the error from the engine's message about the registry. Removes the engine's own port, which differs for each
 * connection: otherwise the same cause would look like a new error each time, and be stored and shown again.
 */
export const createImageNotFoundError = (image: string, detail: string, cause?: unknown): SwarmError =>
  swarmError('IMAGE_NOT_FOUND', { image, detail: detail.replace(/:\d+->/g, '->') }, { cause });

/** The cause of IMAGE_NOT_FOUND if the agent has stopped waiting for the registry. */
export class RegistryTimeoutError extends Error {}

/**
 * An engine reserves a container's name as soon as it starts to create the container. So the name can be taken by a
 * container that the engine does not list yet.
 */
const CONTAINER_NAME_TAKEN = /^creating container failed: .*container name \S+ is already in use/;
export const isNameTaken = (error: unknown): boolean => CONTAINER_NAME_TAKEN.test(getErrorMessage(error));

export const isNotFound = (error: unknown): boolean => error instanceof EngineFailure && error.statusCode === 404;

/**
 * Whether the goal of a call is already reached: 304 (nothing to do), a removal in progress, or a network that already
 * has the container.
 */
export function isAlreadyDone(error: unknown): boolean {
  if (!(error instanceof EngineFailure)) return false;
  return (
    error.statusCode === 304 ||
    (error.statusCode === 409 && /removal of container .* is already in progress/i.test(error.message)) ||
    (error.statusCode === 403 && /endpoint .* already exists in network/i.test(error.message))
  );
}
