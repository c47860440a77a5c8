/** Pulls an image through a Docker Engine. The engine has no timeout for a pull that stalls, so this file adds one. */
import type { IncomingMessage } from 'node:http';
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import type { EngineClient, EngineCallOptions } from '../../engine/client.js';
import { createImageNotFoundError, RegistryTimeoutError } from './docker-errors.js';
import { readJsonLines } from '../../engine/streams/lines.js';

export interface PullOptions {
  client: EngineClient;
  /** The engine's address, for error messages. */
  addr: string;
  clock: Clock;
  /** Timeout for a pull that makes no progress. */
  idleTimeout: Millis;
}

/**
 * Resolves when the engine has the image. `onManifest` is called for each progress message, which shows that the
 * registry has delivered the image's manifest. Errors of the engine's client are passed on unchanged.
 */
export async function runPull(
  options: PullOptions,
  image: string,
  registryAuth: string,
  onManifest?: () => void,
): Promise<void> {
  const request = { query: buildImageQuery(image), headers: buildAuthHeader(registryAuth) };
  const stream = await beginPull(options, image, request);
  for await (const line of readJsonLines(readWithIdleTimeout(options, stream))) {
    const { errorDetail, error } = line as { errorDetail?: { message?: string }; error?: string };
    const detail = errorDetail?.message ?? error; // Podman sends only `error`; Docker deprecates it
    if (detail !== undefined) throw createImageNotFoundError(image, detail);
    onManifest?.(); // engines send nothing before they have the manifest
  }
}

/**
 * Requests the pull, with a timeout. The engine sends no response until the registry has answered, and would wait for
 * the registry indefinitely.
 */
async function beginPull(
  { client, clock, idleTimeout }: PullOptions,
  image: string,
  request: EngineCallOptions,
): Promise<IncomingMessage> {
  const timeoutController = new AbortController();
  const cancel = clock.after(idleTimeout, () => timeoutController.abort());
  try {
    return await client.stream('POST', '/images/create', { ...request, signal: timeoutController.signal });
  } catch (error) {
    if (!timeoutController.signal.aborted) throw error;
    const detail = `no answer from its registry for ${idleTimeout / 1000} s`;
    throw createImageNotFoundError(image, detail, new RegistryTimeoutError('', { cause: error }));
  } finally {
    cancel();
  }
}

/** Yields the stream's data. Throws if no data arrives for `idleTimeout`. */
async function* readWithIdleTimeout(
  { addr, clock, idleTimeout }: PullOptions,
  stream: IncomingMessage,
): AsyncGenerator<Buffer> {
  const startTimer = (): Cancel =>
    clock.after(idleTimeout, () => {
      const detail = `pulling image failed: no progress for ${idleTimeout / 1000} s`;
      stream.destroy(swarmError('ENGINE_UNREACHABLE', { addr, detail }));
    });
  let cancel = startTimer();
  try {
    for await (const chunk of stream) {
      cancel();
      yield chunk as Buffer;
      cancel = startTimer();
    }
  } finally {
    cancel();
  }
}

/**
 * Returns the header with the registry credentials, if there are any. Pads the base64url text, because an engine
 * silently ignores it otherwise.
 */
export function buildAuthHeader(registryAuth: string): Record<string, string> {
  if (registryAuth === '') return {};
  return { 'X-Registry-Auth': registryAuth.padEnd(4 * Math.ceil(registryAuth.length / 4), '=') };
}

/**
 * Splits an image reference into name and tag (or digest). The tag defaults to "latest", because an engine would
 * otherwise pull all tags.
 */
function buildImageQuery(image: string): { fromImage: string; tag: string } {
  const separator = image.includes('@') ? image.indexOf('@') : image.lastIndexOf(':');
  const tag = separator < 0 ? '' : image.slice(separator + 1);
  // If a slash follows the colon, the colon belongs to a port.
  return tag === '' || tag.includes('/')
    ? { fromImage: image, tag: 'latest' }
    : { fromImage: image.slice(0, separator), tag };
}
