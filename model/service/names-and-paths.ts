/**
 * Validates DNS names, and the values in a container's specification that may be templates: the host name, and the
 * sources and targets of mounts. Managers validate the unexpanded text, and agents the expanded values. Otherwise the
 * engine would reject an invalid value on every attempt to start a task.
 */
import { swarmError, type SwarmError } from '../../lib/errors.js';
import type { Mount } from '../../proto/types.js';
import { findFirstTemplateIndex } from '../template/template.js';

const HOSTNAME_BYTES_MAX = 64; // sethostname(2) on Linux

/** `hasTemplates`: the values may contain unexpanded templates, whose results are unknown until the task has a node. */
interface ValidationOptions {
  hasTemplates: boolean;
}

/** Throws INVALID_FIELD. */
export function validateHostname(hostname: string, { hasTemplates }: ValidationOptions): void {
  if (hasTemplates && findFirstTemplateIndex(hostname) >= 0) return;
  if (Buffer.byteLength(hostname) <= HOSTNAME_BYTES_MAX) return;
  const expected = `${HOSTNAME_BYTES_MAX} characters or fewer`;
  throw swarmError('INVALID_FIELD', { field: 'hostname', value: hostname, expected });
}

/** Throws INVALID_SPEC, with the same messages as swarmkit (agent/exec) and the engine. */
export function validateMountPaths(mounts: readonly Mount[], { hasTemplates }: ValidationOptions): void {
  const isAbsolute = (path: string): boolean =>
    path.startsWith('/') || (hasTemplates && findFirstTemplateIndex(path) === 0);
  const targets = new Set<string>();
  for (const { type, source, target } of mounts) {
    if (target === '') throw createSpecError('invalid mount target, must be an absolute path: none is given');
    if (!isAbsolute(target)) throw createSpecError(`invalid mount target, must be an absolute path: ${target}`);
    if (/^\/+$/.test(target))
      throw createSpecError(`invalid mount config for type "${type}": invalid specification: destination can't be '/'`);
    if (targets.has(target)) throw createSpecError(`ContainerSpec: duplicate mount point: ${target}`);
    targets.add(target);
    if (type === 'bind' && !isAbsolute(source))
      throw createSpecError(`invalid bind mount source, must be an absolute path: ${source}`);
    if (type === 'volume' && source.startsWith('/'))
      throw createSpecError(`invalid volume mount source, must not be an absolute path: ${source}`);
    if (type === 'tmpfs' && source !== '')
      throw createSpecError(`invalid tmpfs source, source must be empty: ${source}`);
  }
}

/** A DNS name with one or more labels (RFC 1123). Underscores are allowed too, as in Docker. */
const ALIAS =
  /^(?:[a-zA-Z0-9_](?:[a-zA-Z0-9_-]{0,61}[a-zA-Z0-9_])?\.)*[a-zA-Z0-9_](?:[a-zA-Z0-9_-]{0,61}[a-zA-Z0-9_])?$/;
const ALIAS_LENGTH_MAX = 253;
export const isValidAlias = (name: string): boolean => name.length <= ALIAS_LENGTH_MAX && ALIAS.test(name);

const createSpecError = (text: string): SwarmError => swarmError('INVALID_SPEC', { problem: text });
