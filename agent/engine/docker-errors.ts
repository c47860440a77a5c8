/** Converts errors of engine calls to rows of the error table. */
import { messageOf, swarmError, SwarmError } from '../../lib/errors.js';
import { EngineFailure, EngineSilence } from '../../engine/client.js';

export interface CallContext {
  addr: string;
  /** Start of the message, such as "starting container failed". */
  action: string;
  /** Container that the call is about, if any. */
  container?: string;
  /** Image that the call needs, if any. */
  image?: string;
}

export function engineError(error: unknown, { addr, action, container, image }: CallContext): SwarmError {
  if (error instanceof SwarmError) return error;
  // Without an HTTP status, there was no answer.
  if (!(error instanceof EngineFailure) || isAway(error)) {
    const detail = error instanceof EngineSilence ? `${action}: ${error.message}` : messageOf(error);
    return swarmError('ENGINE_UNREACHABLE', { addr, detail }, { cause: error });
  }
  const detail = error.message;
  if (error.statusCode === 404 && image !== undefined && /no such image/i.test(detail)) {
    return swarmError('IMAGE_NOT_FOUND', { image, detail: 'it is not on this node' }, { cause: error });
  }
  // containerd keeps the name of an image whose layers it lacks.
  if (image !== undefined && /content digest \S+ not found/.test(detail)) return imageMissing(image, detail, error);
  // A 404 may also concern something that the container needs to start, such as a network or a folder in a volume.
  if (error.statusCode === 404 && container !== undefined && /no such container/i.test(detail)) {
    return swarmError('CONTAINER_NOT_FOUND', { id: container }, { cause: error });
  }
  // This is about the container's address. For a host port in use, the system writes "address already in use".
  if (/Address already in use$/.test(detail)) return swarmError('ADDRESS_STILL_USED', { action }, { cause: error });
  const path = /bind source path does not exist: (.+)/.exec(detail)?.[1];
  if (path !== undefined) return swarmError('BIND_SOURCE_MISSING', { path }, { cause: error });
  return swarmError('ENGINE_REFUSED', { action, detail }, { cause: error });
}

/**
 * Whether the engine is starting or stopping, or its containerd is, as during an upgrade. Old engines then answer 500,
 * and the message ends with the kind of error. The containerd store reports an unavailable registry in the same ways.
 */
const isAway = ({ statusCode, message }: EngineFailure): boolean =>
  !message.includes('error from registry: ') &&
  (statusCode === 503 || (statusCode === 500 && /: unavailable$/.test(message)));

/**
 * Creates the error from the engine's message about the registry. Removes the engine's own port, which differs for each
 * connection: otherwise the same cause would look like a new error each time, and be stored and shown again.
 */
export const imageMissing = (image: string, detail: string, cause?: unknown): SwarmError =>
  swarmError('IMAGE_NOT_FOUND', { image, detail: detail.replace(/:\d+->/g, '->') }, { cause });

/** The cause of IMAGE_NOT_FOUND if the agent has stopped waiting for the registry. */
export class RegistrySilence extends Error {}

/** An engine reserves the name when it starts to create a container, but reports the container only after that. */
const NAME_TAKEN = /^creating container failed: .*container name \S+ is already in use/;
export const isNameTaken = (error: unknown): boolean => NAME_TAKEN.test(messageOf(error));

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
