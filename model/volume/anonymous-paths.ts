/** Decides what the program and the path of an anonymous volume say about its content, whatever its files are. Pure. */
import type { ContainerSpec } from '../../proto/types.js';
import { isStorePath } from '../directories/stores.js';
import type { AnonymousContent } from './anonymous-content.js';
import { findShadowedMount } from './shadows.js';
import { findMemoryStore } from './write-gaps.js';

/** Whether this is Redis, and its command does not turn on the append-only file. */
export const mayHaveOnlySnapshot = (container: ContainerSpec, target: string): boolean =>
  findMemoryStore(container, target)?.isRedis === true;

/** Whether any write makes the volume a store. */
export const isAlwaysStore = (container: ContainerSpec, target: string): boolean =>
  isStorePath(container, target) && !mayHaveOnlySnapshot(container, target);

/**
 * Applies the specification to what a node has found in a written volume. Files below the mount of a named volume are
 * what the user has named as data.
 */
export function resolveContent(container: ContainerSpec, target: string, found: AnonymousContent): AnonymousContent {
  if (isAlwaysStore(container, target)) return 'store';
  return found === 'files' && findShadowedMount(container.mounts, target) ? 'store' : found;
}
